/** The messages that belong to one row of the Events tab. Types only. */

import type { Zxid } from '../../../core/wire/ids.ts';

export type MessageScope =
  | { readonly zxids: readonly Zxid[] }
  /** A time range. If `sid` is set, only the messages that concern that server. */
  | { readonly fromMs: number; readonly untilMs: number; readonly sid?: number };
