/**
 * Relays the links between a room's phones and its servers. A phone's end travels on its signalling connection, and all
 * ends of one server on a second one, its hub. They therefore take none of the stream relay's links, which servers need.
 */

import {
  decodeRecords,
  encodeRecords,
  type SharedRecord,
} from '../room/transport/sharedRecords.ts';

/** Under load, records are collected for this long, because each message costs a server's page a task. */
const BATCH_MS = 5;

function createBatchTimer(): (flush: () => void) => void {
  let flushedAtMs = -Infinity;
  return (flush) => {
    const run = (): void => {
      flush();
      flushedAtMs = performance.now();
    };
    if (performance.now() - flushedAtMs < BATCH_MS) setTimeout(run, BATCH_MS);
    else setImmediate(run);
  };
}

export interface SharedEnd {
  /** How many links it may have, including those that wait for their other end. */
  readonly maxLinkCount: number;
  sendBytes(message: Uint8Array): void;
}

export class SharedRelay {
  readonly #defer: (flush: () => void) => void;
  readonly #ends = new Map<string, readonly SharedEnd[]>();
  readonly #links = new Map<SharedEnd, Set<string>>();
  readonly #outgoing = new Map<SharedEnd, SharedRecord[]>();

  constructor(defer = createBatchTimer()) {
    this.#defer = defer;
  }

  /** Returns false if the message is malformed. */
  received(from: SharedEnd, message: Uint8Array): boolean {
    const records = decodeRecords(message);
    for (const record of records ?? []) {
      const ends = this.#ends.get(record.link) ?? [];
      if (!ends.includes(from)) {
        if (record.kind === 'open') this.#open(from, record.link, ends);
      } else if (record.kind === 'close') this.#close(from, record.link);
      else if (record.kind !== 'open') {
        for (const end of ends) if (end !== from) this.#send(end, record);
      }
    }
    return records !== null;
  }

  left(end: SharedEnd): void {
    for (const link of this.#links.get(end) ?? []) this.#close(end, link);
    this.#links.delete(end);
  }

  #open(from: SharedEnd, link: string, others: readonly SharedEnd[]): void {
    const own = this.#links.get(from) ?? new Set();
    if (others.length === 2 || own.size >= from.maxLinkCount)
      return this.#send(from, { kind: 'close', link });
    const ends = [...others, from];
    this.#links.set(from, own.add(link));
    this.#ends.set(link, ends);
    if (ends.length === 2) for (const end of ends) this.#send(end, { kind: 'open', link });
  }

  #close(by: SharedEnd, link: string): void {
    for (const end of this.#ends.get(link) ?? []) {
      this.#links.get(end)?.delete(link);
      if (end !== by) this.#send(end, { kind: 'close', link });
    }
    this.#ends.delete(link);
  }

  #send(to: SharedEnd, record: SharedRecord): void {
    if (this.#outgoing.size === 0) this.#defer(() => this.#flush());
    const records = this.#outgoing.get(to) ?? [];
    records.push(record);
    this.#outgoing.set(to, records);
  }

  #flush(): void {
    for (const [to, records] of this.#outgoing) {
      for (const message of encodeRecords(records)) to.sendBytes(message);
    }
    this.#outgoing.clear();
  }
}
