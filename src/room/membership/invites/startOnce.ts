/**
 * Marks the link of a room that only its creator may start. The mark is part of the key, so every
 * link to the room has it. The mark is derived from the room's name, which is as secret and as hard
 * to guess as the key. Pure.
 */

import { deriveSecret, utf8 } from './derive.ts';
import type { RoomLink } from './roomLink.ts';

/** One random key in four billion has the mark by chance. */
const MARK_BYTES = 4;

const markOf = (room: string): Uint8Array => deriveSecret(utf8(room), 'starts once', MARK_BYTES);

export const markStartOnce = (link: RoomLink): RoomLink => ({
  ...link,
  key: Uint8Array.of(...markOf(link.room), ...link.key.subarray(MARK_BYTES)),
});

export const startsOnce = ({ room, key }: RoomLink): boolean =>
  markOf(room).every((byte, index) => key[index] === byte);
