/**
 * What a room's `seat` events say about every moment: who only watched, and whether slow motion was in effect. It is kept
 * apart from the entries, because old `seat` events are evicted long before the elections that they describe. Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { Entry } from './causalOrder.ts';
import { isDeparture } from './departures.ts';
import { originOf, witnessOf } from '../../recording/past/witness.ts';

interface Change {
  readonly atMs: number;
  readonly isOn: boolean;
}

const MAX_CHANGE_COUNT = 1_000;

const withChange = (changes: readonly Change[], change: Change): readonly Change[] =>
  changes.at(-1)?.isOn === change.isOn ? changes : [...changes, change].slice(-MAX_CHANGE_COUNT);

const findChange = (changes: readonly Change[], atMs: number): Change | undefined =>
  changes.findLast((change) => change.atMs <= atMs);

export class SeatHistory {
  hasHadWatchers = false;
  readonly #self: number;
  /** By seat. A seat that a watcher has left can go to another kind of observer. */
  readonly #watching = new Map<number, readonly Change[]>();
  #slowMotion: readonly Change[] = [];

  constructor(self: number) {
    this.#self = self;
  }

  read(record: ProbeRecord): void {
    const { event, sid, timeMs } = record;
    const witness = witnessOf(record, this.#self);
    if (event.type !== 'seat' || event.seat === null || Number(sid) !== witness) return;
    const atMs = timeMs + (originOf(record)?.offsetMs ?? 0);
    const { isWatcher = false, isSlowed = false } = event.seat;
    const peer = Number(event.peer);
    this.hasHadWatchers ||= isWatcher;
    this.#watching.set(peer, withChange(this.#watching.get(peer) ?? [], { atMs, isOn: isWatcher }));
    if (peer === witness) this.#slowMotion = withChange(this.#slowMotion, { atMs, isOn: isSlowed });
  }

  isSlowed(atMs: number): boolean {
    return findChange(this.#slowMotion, atMs)?.isOn ?? false;
  }

  /** A tab gets events from before it has met their server, so a seat's first record also holds for earlier times. */
  isWatcher(sid: number, atMs: number): boolean {
    const changes = this.#watching.get(sid) ?? [];
    return (findChange(changes, atMs) ?? changes[0])?.isOn ?? false;
  }

  /** Whether the event comes from or is about a watcher other than `except`. A fault never counts, whoever it is for. */
  concernsWatcher(
    { record, atMs }: Pick<Entry, 'record' | 'atMs'>,
    except = witnessOf(record, this.#self),
  ): boolean {
    const { sid, event } = record;
    if (!this.hasHadWatchers || event.type === 'deed') return false;
    const isOther = (id: bigint | undefined): boolean =>
      Number(id) !== except && this.isWatcher(Number(id), atMs);
    // This page's view of the room holds even if it only watches, and a watcher can be the first to see a voter leave.
    const isOnlyWitness =
      event.topic === 'room' &&
      (Number(sid) === witnessOf(record, this.#self) || isDeparture(event));
    return (
      (!isOnlyWitness && isOther(sid)) ||
      ('peer' in event && isOther(event.peer)) ||
      ('learner' in event && isOther(event.learner))
    );
  }
}
