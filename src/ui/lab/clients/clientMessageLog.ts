/** The messages between clients and servers of a run, and which of them are on their way at a moment. Pure. */

import type { SegmentEvent } from '../../../lab/clientSegments.ts';
import type { LabSegmentRecord } from '../../../lab/labMessages.ts';
import type { RunPosition } from '../../../lab/playback.ts';
import { hasReached } from '../runPosition.ts';

type Left = Extract<SegmentEvent, { type: 'left' }>;

export interface ClientMessage extends Left {
  readonly sent: RunPosition;
  /** Null: it is under way at the end of what is recorded. */
  delivered: RunPosition | null;
}

interface Entry {
  readonly message: ClientMessage;
  /** The oldest message that was under way when this one sent, by its position. */
  readonly oldest: number;
}

export class ClientMessageLog {
  /** In the order in which they sent. */
  #entries: Entry[] = [];
  readonly #underWay = new Map<number, ClientMessage>();
  #oldest = 0;

  add(mail: readonly LabSegmentRecord[]): void {
    for (const { event: news, eventCount, commandCount, timeMs } of mail) {
      const position = { eventCount, commandCount, timeMs };
      if (news.type === 'left') this.#leave({ ...news, sent: position, delivered: null });
      else {
        const message = this.#underWay.get(news.id);
        if (message !== undefined) message.delivered = position;
        this.#underWay.delete(news.id);
      }
    }
  }

  /** Forgets everything after that place. */
  cut(position: RunPosition): void {
    const kept = this.#entries.filter(({ message }) => hasReached(position, message.sent));
    this.#entries = [];
    this.#underWay.clear();
    this.#oldest = 0;
    for (const { message } of kept) {
      const delivered =
        message.delivered !== null && hasReached(position, message.delivered)
          ? message.delivered
          : null;
      this.#leave({ ...message, delivered });
    }
  }

  /** Those that are on their way at that place, oldest first. */
  at(position: RunPosition): readonly ClientMessage[] {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const sent = this.#entries[middle]?.message.sent;
      if (sent !== undefined && hasReached(position, sent)) low = middle + 1;
      else high = middle;
    }
    return this.#entries
      .slice(this.#entries[low - 1]?.oldest ?? 0, low)
      .map(({ message }) => message)
      .filter(({ delivered }) => delivered === null || !hasReached(position, delivered));
  }

  #leave(message: ClientMessage): void {
    for (;;) {
      const delivered = this.#entries[this.#oldest]?.message.delivered ?? null;
      if (delivered === null || !hasReached(message.sent, delivered)) break;
      this.#oldest++;
    }
    this.#entries.push({ message, oldest: this.#oldest });
    if (message.delivered === null) this.#underWay.set(message.id, message);
  }
}
