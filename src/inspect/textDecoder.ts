/** Chooses the decoder for a user's file. */

import { findMarkedEncoding } from '../core/base/byteOrderMark.ts';

/** UTF-8, unless the file starts with another byte order mark. */
export const decoderFor = (start: Uint8Array, { fatal = false } = {}): TextDecoder =>
  new TextDecoder(findMarkedEncoding(start) ?? 'utf-8', { fatal });
