/** Which narrated replay is open, and which ones the page offers. The player itself loads on demand (`src/ui/replay`). */

import { untrack } from 'svelte';
import { SvelteSet } from 'svelte/reactivity';
import type { ProbeRecord } from '../../core/ports/probe.ts';
import { type Entry, MIN_EVENT_GAP_MS } from '../../events/causalOrder.ts';
import { findElectionSpans, findJoinSpans } from '../../events/elections.ts';
import type { ReplaySubject } from '../../events/replay/replay.ts';
import { findIndexAtTime } from '../../events/rows.ts';

export interface ReplayRequest {
  readonly subject: ReplaySubject;
  /** The page opened it, so it takes no focus and closes at its end. */
  readonly isAutomatic: boolean;
}

interface Source {
  /** The timeline's explained entries. Reactive. */
  explained(): readonly Entry[];
  shownMs(): number;
  isLeading(sid: number): boolean;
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
    return last !== null && this.#source.isLeading(Number(last.record.sid)) ? last : null;
  });
  readonly #synced = $derived.by(() => this.#findLast(['established', 'upToDate']));

  /** The election of the shown moment's leader, until it has been watched. */
  readonly election = $derived.by(() => {
    const span = this.#findUnwatched(this.#established, findElectionSpans);
    return span && ({ kind: 'election', fromMs: span.fromMs } as const);
  });
  /** The same for the last server that has joined since. */
  readonly join = $derived.by(() => {
    const span = this.#findUnwatched(this.#synced, findJoinSpans);
    return span && ({ kind: 'join', sid: span.sid, fromMs: span.fromMs } as const);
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
