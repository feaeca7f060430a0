/**
 * Buffers an ensemble's events until a film is saved. Under heavy load only the newest frequent events are kept.
 * Elections, crashes and test steps have their own buffer, so they last longer. Pure.
 */

import { MAX_ENCODED_PAYLOAD_BYTES } from '../../../core/wire/fieldCodec.ts';
import { copyPacketPayload } from '../ownBytes.ts';
import { isRare } from '../thinning.ts';
import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { type FilmHeader, formatFilmHeader, formatFilmRecord } from './film.ts';

/** An event takes about 300 bytes in a file, or 20 when compressed. */
const MAX_FREQUENT_COUNT = 60_000;
const MAX_RARE_COUNT = 60_000;

/** Packets whose payload describes only servers and sessions. Any other packet may contain client data. */
const WITHOUT_NODE_DATA: ReadonlySet<number> = new Set([
  PacketType.FOLLOWERINFO,
  PacketType.OBSERVERINFO,
  PacketType.LEADERINFO,
  PacketType.ACKEPOCH,
  PacketType.NEWLEADER,
  PacketType.COMMITANDACTIVATE,
  PacketType.PING,
  PacketType.REVALIDATE,
]);

export class FilmRecorder {
  readonly #withData: boolean;
  readonly #frequent = new RecentRecords(MAX_FREQUENT_COUNT);
  readonly #rare = new RecentRecords(MAX_RARE_COUNT);

  /** Set `withData` to also record the first bytes of znode data, which may contain secrets. */
  constructor(withData = false) {
    this.#withData = withData;
  }

  add(record: ProbeRecord): void {
    const event = trimPayload(record.event, this.#withData);
    const isRareHere = isRare(record.event) || record.event.topic === 'room';
    (isRareHere ? this.#rare : this.#frequent).add({ ...record, event: copyPacketPayload(event) });
  }

  /** The records that are still kept, in order of time. */
  get records(): readonly ProbeRecord[] {
    return byTime([...this.#rare.last(1), ...this.#frequent.last(1)]);
  }

  /**
   * Yields the file's lines. `share` and `rareShare` are the fractions of the frequent and rare events to include; the
   * newest are kept.
   */
  *lines(head: Omit<FilmHeader, 'missedCount'>, share = 1, rareShare = 1): Generator<string> {
    const frequent = this.#frequent.last(share);
    const rare = this.#rare.last(rareShare);
    const addedCount = this.#frequent.addedCount + this.#rare.addedCount;
    const missedCount = addedCount - frequent.length - rare.length;
    yield formatFilmHeader({ ...head, missedCount });
    for (const record of byTime([...rare, ...frequent])) {
      const line = formatFilmRecord(record);
      if (line !== null) yield line;
    }
  }
}

const byTime = (records: ProbeRecord[]): readonly ProbeRecord[] =>
  records.sort((one, other) => one.timeMs - other.timeMs);

/** Drops the payload bytes that will not be saved. Large znodes would otherwise fill the memory. */
function trimPayload(event: ProbeEvent, withData: boolean): ProbeEvent {
  if (event.topic !== 'packet' || event.data === null) return event;
  const isKept = withData || WITHOUT_NODE_DATA.has(event.packetType);
  return { ...event, data: isKept ? event.data.subarray(0, MAX_ENCODED_PAYLOAD_BYTES) : null };
}

/** A buffer that keeps the newest `maxCount` records. */
class RecentRecords {
  readonly #maxCount: number;
  #records: ProbeRecord[] = [];
  addedCount = 0;

  constructor(maxCount: number) {
    this.#maxCount = maxCount;
  }

  add(record: ProbeRecord): void {
    this.#records.push(record);
    this.addedCount += 1;
    // Let the buffer grow to twice its limit, and then drop many records at once. That keeps adding
    // cheap.
    if (this.#records.length >= 2 * this.#maxCount) this.#records = this.last(1).slice();
  }

  last(share: number): readonly ProbeRecord[] {
    const count = Math.min(this.#maxCount, this.#records.length);
    return this.#records.slice(this.#records.length - Math.floor(count * share));
  }
}
