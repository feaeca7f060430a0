/** How far the messages between clients and servers have come. Pure. */

import type { ClientMessage } from './clientMessageLog.ts';

/** The range of positions, from 0 to 1. Keeps messages off both ends. */
const FIRST = 0.15;
const LAST = 0.85;
/** Distance between messages that wait at their end, one behind the other. */
const QUEUE_STEP = 0.2;

export interface LetterSpot {
  readonly letter: ClientMessage;
  /** The part of its way that it has behind it. */
  readonly fraction: number;
}

/** One that should have arrived waits before its end, as at a frozen server. There is room for few. */
export function letterSpots(
  letters: readonly ClientMessage[],
  nowMs: number,
): readonly LetterSpot[] {
  const waitingCounts = new Map<string, number>();
  return letters.flatMap((letter) => {
    const { client, toServer, sent, dueMs } = letter;
    if (nowMs < dueMs) {
      const flown = Math.max(0, (nowMs - sent.timeMs) / (dueMs - sent.timeMs));
      return [{ letter, fraction: FIRST + (LAST - FIRST) * flown }];
    }
    const way = `${client} ${toServer}`;
    const aheadCount = waitingCounts.get(way) ?? 0;
    waitingCounts.set(way, aheadCount + 1);
    const fraction = LAST - aheadCount * QUEUE_STEP;
    return fraction < FIRST ? [] : [{ letter, fraction }];
  });
}
