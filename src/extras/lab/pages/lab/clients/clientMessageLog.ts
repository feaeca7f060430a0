/** Records the messages between clients and servers, and finds those in flight at any position of the run. */

import { countLeading } from '../../../../../core/base/binarySearch.ts';
import type { SegmentEvent } from '../../../clientSegments.ts';
import type { LabSegmentRecord } from '../../../labMessages.ts';
import type { RunPosition } from '../../../playback.ts';
import { hasReached } from '../runPosition.ts';

export interface ClientMessage extends Extract<SegmentEvent, { type: 'left' }> {
  readonly sent: RunPosition;
  /** Null if the message is still in flight at the end of the recording. */
  delivered: RunPosition | null;
}

interface Entry {
  readonly message: ClientMessage;
  /** Index of the oldest message that was in flight when this one was sent. */
  readonly oldest: number;
}

const isDelivered = (position: RunPosition, { delivered }: ClientMessage): boolean =>
  delivered !== null && hasReached(position, delivered);

export class ClientMessageLog {
  /** In the order of sending. */
  readonly #entries: Entry[] = [];
  readonly #inFlight = new Map<number, ClientMessage>();
  #oldest = 0;

  add(segments: readonly LabSegmentRecord[]): void {
    for (const { event, ...position } of segments) {
      if (event.type === 'left') this.#append({ ...event, sent: position, delivered: null });
      else {
        const message = this.#inFlight.get(event.id);
        if (message !== undefined) message.delivered = position;
        this.#inFlight.delete(event.id);
      }
    }
  }

  /** Forgets everything after `position`. */
  cut(position: RunPosition): void {
    const count = this.#countSent(position);
    // The messages before `#oldest` had all been delivered by `position`, so only the later ones need to be checked.
    this.#oldest = this.#entries[count - 1]?.oldest ?? 0;
    const recent = this.#entries.splice(this.#oldest).slice(0, count - this.#oldest);
    this.#inFlight.clear();
    for (const { message, oldest } of recent) {
      const kept = isDelivered(position, message) ? message : { ...message, delivered: null };
      this.#entries.push({ message: kept, oldest });
      if (kept.delivered === null) this.#inFlight.set(kept.id, kept);
    }
  }

  /** The messages in flight at `position`, oldest first. */
  at(position: RunPosition): readonly ClientMessage[] {
    const count = this.#countSent(position);
    return this.#entries
      .slice(this.#entries[count - 1]?.oldest ?? 0, count)
      .map(({ message }) => message)
      .filter((message) => !isDelivered(position, message));
  }

  #countSent(position: RunPosition): number {
    return countLeading(this.#entries, ({ message }) => hasReached(position, message.sent));
  }

  #append(message: ClientMessage): void {
    for (;;) {
      const oldest = this.#entries[this.#oldest];
      if (oldest === undefined || !isDelivered(message.sent, oldest.message)) break;
      this.#oldest++;
    }
    this.#entries.push({ message, oldest: this.#oldest });
    this.#inFlight.set(message.id, message);
  }
}
