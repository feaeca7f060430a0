/** Which narrated replay is open, and which ones the page offers. The player itself loads on demand (`src/ui/views/replay`). */

import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import type { ServerState } from '../../core/wire/serverStates.ts';
import {
  type Entry,
  findIndexAtTime,
  findLastElection,
  type JoinSpan,
  listElections,
  MIN_EVENT_GAP_MS,
} from '../../events/model/index.ts';
import { isSameEvent } from '../../events/recording/index.ts';
import type { Replay, ReplaySubject } from '../../events/narration/index.ts';

/** Where the host is in the replay that it shows to its guests. */
export interface HostsStep {
  readonly replay: Replay;
  readonly index: number;
  /** False if this tab lacks the host's step, so that `index` is an earlier one. */
  readonly isExact: boolean;
}

export interface ReplayRequest {
  readonly subject: ReplaySubject;
  /**
   * True if the page opened the replay, not the user. Such a replay closes when it ends, and does
   * not take the focus from a text field.
   */
  readonly isAutomatic: boolean;
  /** Set if the replay follows the host. Reactive. */
  readonly readHostsStep?: (() => HostsStep) | undefined;
}

interface Source {
  /** The timeline's explained entries. Reactive. */
  explained(): readonly Entry[];
  shownMs(): number;
  stateOf(sid: number): ServerState | null;
  /** The leader of the latest epoch, if there is one. */
  leader(): number | null;
  /** The last write that was not just a session's start or end. */
  lastWrite(): Zxid | null;
  hasWriteBefore(atMs: number): boolean;
}

export class Replays {
  request: ReplayRequest | null = $state.raw(null);
  /** The text of the shown step, which replaces the headline. */
  narration: { readonly title: string; readonly detail: string } | null = $state.raw(null);

  readonly #source: Source;
  /** The last events of the elections and joins that have been opened. */
  readonly #watched = new SvelteSet<ProbeRecord>();
  readonly #synced = $derived.by(() => this.#findLast(['established', 'upToDate']));
  /**
   * Servers report separately, so an event can arrive after events that happened later. This key
   * changes when `#synced` moves or an earlier event is inserted, which recomputes `#finished`.
   */
  readonly #syncedKey = $derived.by(() => {
    const atMs = this.#synced?.atMs ?? -Infinity;
    return `${findIndexAtTime(this.#source.explained(), atMs)} ${atMs}`;
  });
  readonly #finished = $derived.by(() => {
    void this.#syncedKey;
    const end = this.#synced;
    const explained = untrack(() => this.#source.explained());
    const past = end === null ? [] : explained.slice(0, explained.lastIndexOf(end) + 1);
    const list = listElections(past);
    return { election: findLastElection(list, past), joins: list.joins };
  });
  /**
   * The start time of the election whose replay has not been watched. It is a number, so it
   * compares by value. `election` therefore stays the same object when later events arrive.
   */
  readonly #unwatchedElectionMs = $derived.by(() => {
    const { election } = this.#finished;
    const isLeading = this.#source.stateOf(election?.leader ?? NaN) === 'LEADING';
    return election !== null && isLeading && !this.#isWatched(election) ? election.fromMs : null;
  });

  /** The election of the shown moment's leader, until it has been watched. */
  readonly election = $derived.by(() => {
    const fromMs = this.#unwatchedElectionMs;
    return fromMs === null ? null : ({ kind: 'election', fromMs } as const);
  });
  /** The latest join of a server since that election, until its replay has been watched. */
  readonly join = $derived.by(() => {
    const span = this.#finished.joins.at(-1);
    const event = this.#synced?.record.event;
    if (event?.type !== 'upToDate' || span === undefined || span.untilMs !== this.#synced?.atMs)
      return null;
    const isCurrent =
      this.#source.stateOf(Number(event.leader)) === 'LEADING' &&
      this.#source.stateOf(span.sid) !== 'LOOKING';
    return isCurrent && !this.#isWatched(span) ? this.#offerJoin(span) : null;
  });
  /**
   * The replay to offer. The join is preferred, because it is more recent than the election. But
   * the join of a new server before the first write has nothing to show, so the election is offered
   * then.
   */
  readonly offer = $derived.by(() => {
    const { election, join } = this;
    if (election === null || join === null) return election ?? join;
    return this.#finished.joins.at(-1)?.isReturn || this.#source.hasWriteBefore(join.fromMs)
      ? join
      : election;
  });

  /**
   * The replay of how a server came back: its join, or else the election. Null if the comeback is
   * not the latest event or has been watched.
   */
  readonly comeback = $derived.by(() => {
    const { election, joins } = this.#finished;
    const last = joins.at(-1);
    if (last === undefined) return this.election;
    if (last.untilMs === this.#synced?.atMs) return last.isReturn ? this.join : null;
    // A server also synchronizes when its role changes. If that happened after the election, the
    // election is no longer the latest event and is not offered.
    return last.fromMs > (election?.untilMs ?? Infinity) ? null : this.election;
  });

  /** The last election, catch-up and write up to the shown moment, watched or not. */
  readonly lastElection = $derived.by(() => {
    const { election } = this.#finished;
    // Offer nothing if the recorded election is not the current leader's. A tab that is cut off
    // learns of a new leader from the room's reports, but gets none of its events.
    if (election === null || (this.#source.leader() ?? election.leader) !== election.leader)
      return null;
    return { kind: 'election', fromMs: election.fromMs } as const;
  });
  readonly lastJoin = $derived.by(() => this.#offerJoin(this.#finished.joins.at(-1) ?? null));
  readonly lastWrite = $derived.by(() => {
    const zxid = this.#source.lastWrite();
    return zxid === null ? null : ({ kind: 'write', zxid, atMs: this.#source.shownMs() } as const);
  });

  constructor(source: Source) {
    this.#source = source;
  }

  open(subject: ReplaySubject, isAutomatic = false, readHostsStep?: () => HostsStep): void {
    this.request = { subject, isAutomatic, readHostsStep };
    if (subject.kind === 'write') return;
    const end = this.#source.explained().find(({ atMs, record: { sid, event } }) => {
      if (atMs < subject.fromMs) return false;
      if (subject.kind === 'election') return event.type === 'established';
      return event.type === 'upToDate' && Number(sid) === subject.sid;
    });
    if (end !== undefined) this.#watched.add(end.record);
  }

  /** Call when the timeline's events have been replaced by copies. */
  findWatchedAgain(): void {
    const watched = [...this.#watched];
    for (const { record } of this.#source.explained())
      if (watched.some((each) => isSameEvent(record, each))) this.#watched.add(record);
  }

  #offerJoin(span: JoinSpan | null): Extract<ReplaySubject, { kind: 'join' }> | null {
    if (span === null || this.#source.stateOf(span.sid) === null) return null;
    return { kind: 'join', sid: span.sid, fromMs: span.fromMs };
  }

  #findLast(types: readonly string[]): Entry | null {
    const explained = this.#source.explained();
    const count = findIndexAtTime(explained, this.#source.shownMs() + MIN_EVENT_GAP_MS / 2);
    return (
      explained.findLast(({ record }, at) => at < count && types.includes(record.event.type)) ??
      null
    );
  }

  #isWatched({ untilMs }: { readonly untilMs: number | null }): boolean {
    const explained = this.#source.explained();
    const end = explained[findIndexAtTime(explained, untilMs ?? Infinity)];
    return end !== undefined && this.#watched.has(end.record);
  }
}
