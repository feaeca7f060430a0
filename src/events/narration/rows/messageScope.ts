/** The messages that belong to one row of the Events tab. Types only. */

import type { Zxid } from '../../../core/wire/ids.ts';

export type MessageScope =
  | { readonly zxids: readonly Zxid[] }
  /** With `sid`, only what concerns that server. */
  | { readonly fromMs: number; readonly untilMs: number; readonly sid?: number };
