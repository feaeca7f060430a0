/** Reports a server's events to a Playwright test, apart from those that the page asks for. */

import type { Clock } from '../../../core/ports/clock.ts';
import type { Probe, ProbeEvent, ProbeTopic } from '../../../core/ports/probe.ts';
import { sid as sidOf } from '../../../core/wire/ids.ts';
import { BatchingProbe } from '../../../room/session/batchingProbe.ts';
import type { TestNotification } from './workerMessages.ts';

/** A film shows every write of an ordinary test, and a sample under load. */
const FILM_EVENTS_PER_SECOND_COUNT = 200;

export class TestProbe implements Probe {
  /** For `events()`, which is never sampled. */
  readonly #events: BatchingProbe;
  readonly #writes: BatchingProbe;

  constructor(
    sid: number,
    topics: readonly ProbeTopic[],
    clock: Clock,
    notify: (notification: TestNotification) => void,
  ) {
    this.#events = new BatchingProbe(sidOf(sid), clock, (batch, missedCount) => {
      const records = batch.map(({ event, ...head }) => ({
        ...head,
        event: event.topic === 'packet' ? { ...event, data: null } : event,
      }));
      notify({ kind: 'testEvents', records, missedCount });
    });
    this.#events.watch(topics, Infinity);
    this.#writes = new BatchingProbe(sidOf(sid), clock, (records) =>
      notify({ kind: 'filmEvents', records }),
    );
    this.#writes.watch(['txn'], FILM_EVENTS_PER_SECOND_COUNT);
  }

  watches(topic: ProbeTopic): boolean {
    return topic === 'txn' || this.#events.watches(topic);
  }

  emit(event: ProbeEvent): void {
    if (event.topic === 'txn') this.#writes.emit(event);
    if (this.#events.watches(event.topic)) this.#events.emit(event);
  }

  flush(): void {
    this.#events.flush();
    this.#writes.flush();
  }
}
