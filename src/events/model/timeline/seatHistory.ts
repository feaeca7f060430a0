/**
 * Tracks, for every moment, the number of viewers, whether slow motion was on, and in an older recording which seats were spectators. This history is stored
 * separately from the entries, because old `seat` events are evicted long before the elections that they describe.
 * Pure.
 */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { VIEWER_ID } from '../../recording/index.ts';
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
  hasHadSpectators = false;
  /** `change` is the number of viewers that came, or negative if they left. */
  viewerChanges: readonly {
    readonly atMs: number;
    readonly change: number;
    readonly record: ProbeRecord;
  }[] = [];
  /** Each serving server reports the viewers that it is linked to. The highest number is the room's. */
  readonly #viewerCounts = new Map<number, number>();
  #viewerCount = 0;
  readonly #self: number;
  /**
   * When each seat was held by a spectator. This can change, because another kind of observer can take the seat after a
   * spectator leaves.
   */
  readonly #spectating = new Map<number, readonly Change[]>();
  #slowMotion: readonly Change[] = [];

  constructor(self: number) {
    this.#self = self;
  }

  read(record: ProbeRecord): void {
    const { event, sid, timeMs } = record;
    const witness = witnessOf(record, this.#self);
    if (event.type !== 'seat' || event.seat === null || Number(sid) !== witness) return;
    const atMs = timeMs + (originOf(record)?.offsetMs ?? 0);
    const { isWatcher: isSpectator = false, isSlowed = false } = event.seat;
    const peer = Number(event.peer);
    this.hasHadSpectators ||= isSpectator;
    this.#spectating.set(
      peer,
      withChange(this.#spectating.get(peer) ?? [], { atMs, isOn: isSpectator }),
    );
    if (peer === witness || witness === VIEWER_ID)
      this.#slowMotion = withChange(this.#slowMotion, { atMs, isOn: isSlowed });
    if (event.seat.serving) this.#viewerCounts.set(peer, event.seat.viewerCount ?? 0);
    else this.#viewerCounts.delete(peer);
    const change = Math.max(...this.#viewerCounts.values()) - this.#viewerCount;
    if (change === 0 || this.#viewerCounts.size === 0) return;
    this.#viewerCount += change;
    this.viewerChanges = [...this.viewerChanges, { atMs, change, record }].slice(-MAX_CHANGE_COUNT);
  }

  isSlowed(atMs: number): boolean {
    return findChange(this.#slowMotion, atMs)?.isOn ?? false;
  }

  /**
   * Whether the seat was held by a spectator at `atMs`. A tab also receives events from before it first saw their server,
   * so a seat's first record applies to earlier times too.
   */
  isSpectator(sid: number, atMs: number): boolean {
    const changes = this.#spectating.get(sid) ?? [];
    return (findChange(changes, atMs) ?? changes[0])?.isOn ?? false;
  }

  /**
   * Whether the event comes from or is about a spectator other than `except`. Always false for a fault, whichever server
   * it targets.
   */
  concernsSpectator(
    { record, atMs }: Pick<Entry, 'record' | 'atMs'>,
    except = witnessOf(record, this.#self),
  ): boolean {
    const { sid, event } = record;
    if (!this.hasHadSpectators || event.type === 'deed') return false;
    const isOther = (id: bigint | undefined): boolean =>
      Number(id) !== except && this.isSpectator(Number(id), atMs);
    // Keep a room event that a spectator merely reports. This page's view of the room is valid even if the page only
    // watches, and a spectator can be the first to see a voter leave.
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
