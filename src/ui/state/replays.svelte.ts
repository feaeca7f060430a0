/** Which narrated replay is open, and which ones the page offers. The player itself loads on demand (`src/ui/replay`). */

import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import type { ServerState } from '../../core/wire/serverStates.ts';
import { type Entry, MIN_EVENT_GAP_MS } from '../../events/timeline/causalOrder.ts';
import {
  findElectionSpans,
  findJoinSpans,
  type JoinSpan,
} from '../../events/timeline/elections.ts';
import type { ReplaySubject } from '../../events/replay/replay.ts';
import { findIndexAtTime } from '../../events/timeline/rows.ts';

export interface ReplayRequest {
  readonly subject: ReplaySubject;
  /** The page opened it, so it takes no focus and closes at its end. */
  readonly isAutomatic: boolean;
}

interface Source {
  /** The timeline's explained entries. Reactive. */
  explained(): readonly Entry[];
  shownMs(): number;
  stateOf(sid: number): ServerState | null;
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
  readonly #established = $derived.by(() => {
    const last = this.#findLast(['established']);
    return last !== null && this.#source.stateOf(Number(last.record.sid)) === 'LEADING'
      ? last
      : null;
  });
  readonly #synced = $derived.by(() => this.#findLast(['established', 'upToDate']));
  readonly #finished = $derived.by(() => {
    const end = this.#synced;
    const explained = untrack(() => this.#source.explained());
    const past = end === null ? [] : explained.slice(0, explained.lastIndexOf(end) + 1);
    return { elections: findElectionSpans(past), joins: findJoinSpans(past) };
  });

  /** The election of the shown moment's leader, until it has been watched. */
  readonly election = $derived.by(() => {
    const span = this.#findUnwatched(this.#established, findElectionSpans);
    return span && ({ kind: 'election', fromMs: span.fromMs } as const);
  });
  /** The same for the last server that has joined since. */
  readonly join = $derived.by(() => {
    if (this.#established === null) return null;
    const span = this.#findUnwatched(this.#synced, findJoinSpans);
    return this.#offerJoin(span);
  });
  /** The later of the two, which is the join. One that came before the first write has nothing to show. */
  readonly offer = $derived.by(() => {
    const { election, join } = this;
    if (election === null || join === null) return election ?? join;
    return this.#source.hasWriteBefore(join.fromMs) ? join : election;
  });

  /** The last election, catch-up and write up to the shown moment, watched or not. */
  readonly lastElection = $derived.by(() => {
    const span = this.#finished.elections.findLast(({ untilMs }) => untilMs !== null);
    return span === undefined ? null : ({ kind: 'election', fromMs: span.fromMs } as const);
  });
  readonly lastJoin = $derived.by(() => this.#offerJoin(this.#finished.joins.at(-1) ?? null));
  readonly lastWrite = $derived.by(() => {
    const zxid = this.#source.lastWrite();
    return zxid === null ? null : ({ kind: 'write', zxid, atMs: this.#source.shownMs() } as const);
  });

  constructor(source: Source) {
    this.#source = source;
  }

  open(subject: ReplaySubject, isAutomatic = false): void {
    this.request = { subject, isAutomatic };
    if (subject.kind === 'write') return;
    const end = this.#source.explained().find(({ atMs, record: { sid, event } }) => {
      if (atMs < subject.fromMs) return false;
      if (subject.kind === 'election') return event.type === 'established';
      return event.type === 'upToDate' && Number(sid) === subject.sid;
    });
    if (end !== undefined) this.#watched.add(end.record);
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

  #findUnwatched<Span extends { readonly untilMs: number | null }>(
    end: Entry | null,
    findSpans: (explained: readonly Entry[]) => readonly Span[],
  ): Span | null {
    if (end === null || this.#watched.has(end.record)) return null;
    const spans = findSpans(untrack(() => this.#source.explained()));
    return spans.find(({ untilMs }) => untilMs === end.atMs) ?? null;
  }
}
