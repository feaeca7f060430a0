/** The state of the sequence: the filtered rows, their spacing and the chosen one. The events come from the cluster. */

import type { TimelineRow } from '../../events/rows.ts';
import { MESSAGE_KINDS, type MessageKind } from '../../events/messages.ts';
import { frameBudget } from '../scheduling/frameBudget.ts';
import type { ClusterState } from '../state/clusterState.svelte.ts';
import { filterRows, type SequenceFilter, setOf, toggled } from './sequenceFilter.ts';
import type { Spacing } from './sequenceLayout.ts';

/** Shortest pause between two runs of the filter over all rows, in beats of the frame budget. */
const REFILTER_BEAT_COUNT = 2.5;
/** Largest part of the time that filtering may take. */
const REFILTER_FRACTION = 1 / 50;

export class SequenceState {
  readonly cluster: ClusterState;
  rows: readonly TimelineRow[] = $state.raw([]);
  /** The number of rows before filtering. */
  keptCount = $state(0);
  /** Every server that occurs in the events. */
  sids: readonly number[] = $state.raw([]);

  spacing: Spacing = $state('order');
  /** For the spacing to scale: the logarithm to base 2 of the pixels for each millisecond. */
  zoom = $state(2);
  session = $state('');
  path = $state('');
  /** Whether events inside the servers are shown. */
  marks = $state(true);
  details = $state(false);
  /** Whether messages have ZooKeeper's names instead of everyday words. */
  names = $state(false);
  hiddenKinds: ReadonlySet<MessageKind> = $state.raw(setOf<MessageKind>(['ping']));
  hiddenSids: ReadonlySet<number> = $state.raw(setOf<number>([]));

  readonly shownSids = $derived(this.sids.filter((sid) => !this.hiddenSids.has(sid)));
  /** The index of the chosen row; -1 if there is none or it is filtered out. */
  readonly chosenAt = $derived.by(() => {
    const { chosen } = this;
    return chosen === null ? -1 : this.rows.findIndex(({ id }) => id === chosen.id);
  });
  readonly filter: SequenceFilter = $derived({
    kinds: setOf(MESSAGE_KINDS.filter((kind) => !this.hiddenKinds.has(kind))),
    marks: this.marks,
    details: this.details,
    sids: setOf(this.shownSids),
    session: this.session.trim(),
    path: this.path.trim(),
  });

  #nextMs = -Infinity;

  constructor(cluster: ClusterState) {
    this.cluster = cluster;
  }

  get chosen(): TimelineRow | null {
    return this.cluster.chosen;
  }

  /** Chooses a row, and moves the whole cluster to its moment. */
  choose(row: TimelineRow): void {
    this.cluster.chosen = row;
    this.cluster.playhead.show(row.atMs);
  }

  /** Filters the rows again. Without `now`, this can be left to a later call to save time. */
  refresh(now: boolean): void {
    const nowMs = performance.now();
    if (!now && nowMs < this.#nextMs) return;
    const known = this.cluster.timeline.sids.filter((sid) => sid > 0);
    if (known.length !== this.sids.length) this.sids = known;
    this.rows = filterRows(this.cluster.timeline, this.filter);
    this.keptCount = this.cluster.timeline.rows.length;
    const doneMs = performance.now();
    this.#nextMs = Math.max(
      nowMs + REFILTER_BEAT_COUNT * frameBudget.allowance.beatMs,
      doneMs + (doneMs - nowMs) / REFILTER_FRACTION,
    );
  }

  toggleKind(kind: MessageKind): void {
    this.hiddenKinds = toggled(this.hiddenKinds, kind);
  }

  toggleSid(sid: number): void {
    this.hiddenSids = toggled(this.hiddenSids, sid);
  }
}
