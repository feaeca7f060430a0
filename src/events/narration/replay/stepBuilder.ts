/**
 * Turns the key events of a recording into a replay's steps. Pure.
 *
 * Similar events share a step, such as the first votes of three servers. They are split only if
 * another key event lies causally between them, so the steps do not depend on how fast each server
 * ran. A step shows everything that happened before its first event, plus the step's other events
 * and their causes.
 */

import type { Entry } from '../../model/timeline/causalOrder.ts';
import type { EnsemblePicture } from '../../model/servers/ensemblePicture.ts';
import type { Membership } from '../../recording/membership.ts';
import { findIndexAtTime, type MessageRow } from '../../model/timeline/rows.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { describeRule } from '../sentences/rules.ts';
import type { TxnLogs } from '../../model/writes/txnLogs.ts';
import { CausalCut } from '../../model/timeline/causalCut.ts';
import type { Outages } from '../../model/servers/outages.ts';
import type { ReplayServer, ReplayStep, StepKind, StepText } from './replay.ts';
import { ReplayState } from './replayState.ts';
import { sidOf } from '../../model/timeline/select.ts';

/** The part of a recording that a replay covers. */
export interface Excerpt {
  readonly timeline: Timeline;
  readonly entries: readonly Entry[];
  readonly outages: Outages;
  readonly membership: Membership;
  /** The servers that are drawn. */
  readonly sids: readonly number[];
}

/** An event that the replay narrates. */
export interface KeyEvent {
  readonly entry: Entry;
  readonly kind: StepKind;
  /** The server that the event is about, if that is not the server that reported it. */
  readonly sid?: number;
  /** Events of the same kind can share a step only if their variants are equal too. */
  readonly variant?: string;
  /** Called on a step's first event, after all the step's events have been applied. Return null to omit the step. */
  describe(step: StepContext): StepText | null;
}

export interface StepContext {
  readonly entries: readonly Entry[];
  readonly sids: readonly number[];
  readonly logs: TxnLogs;
  server(sid: number): ReplayServer;
  hasHappened(entry: Entry): boolean;
  /** Applies these events in this step too, except those that belong to a later step. */
  include(entries: readonly Entry[]): void;
  /** Applies these send or receive events and draws their messages, at most one for each direction of a link. */
  draw(entries: readonly Entry[]): void;
  /**
   * Delivers the messages drawn in earlier steps, except those that make the receiver change its vote or round, or
   * decide.
   */
  deliver(): void;
  wasDrawn(entry: Entry): boolean;
}

/** A step of these kinds is a barrier: no earlier step may show an event that happened after it. */
const BARRIERS: ReadonlySet<StepKind> = new Set(['fault', 'noQuorum']);
/** Steps of these kinds show the state before any election decision, so they must not include a decision. */
const BEFORE_DECISIONS: ReadonlySet<StepKind> = new Set(['lost', 'load', 'vote', 'round']);
const DECISIONS: ReadonlySet<string> = new Set([
  'voteChanged',
  'roundAdopted',
  'quorumOfVotes',
  'decided',
]);

const isDecision = (entry: Entry | undefined): boolean =>
  DECISIONS.has(entry?.record.event.type ?? '');

export function buildSteps(excerpt: Excerpt, keys: readonly KeyEvent[]): readonly ReplayStep[] {
  const { timeline, entries, outages } = excerpt;
  const [fromMs, untilMs] = [entries[0]?.atMs ?? 0, entries.at(-1)?.atMs ?? 0];
  const cut = new CausalCut(entries);
  const state = new ReplayState(timeline, outages, fromMs);
  const pending = new Set(keys.toSorted((one, other) => one.entry.atMs - other.entry.atMs));
  const keyEntries = new Set(keys.map(({ entry }) => entry));
  const drawn = new Set<Entry['row']>();
  const steps: ReplayStep[] = [];

  function add(entry: Entry, stopsAtDecisions: boolean): boolean {
    const added = cut.add(
      entry,
      (cause) => keyEntries.has(cause) || (stopsAtDecisions && isDecision(cause)),
    );
    for (const each of added ?? []) state.read(each);
    return added !== null;
  }

  let pastCount = 0;
  for (const first of pending) {
    const count = findIndexAtTime(entries, first.entry.atMs);
    for (const entry of entries.slice(pastCount, count)) add(entry, false);
    pastCount = count;
    const { kind, variant } = first;
    const group: KeyEvent[] = [];
    let barrierMs = Infinity;
    for (const key of pending) {
      if (key.kind === kind && key.variant === variant) {
        if (add(key.entry, key !== first && BEFORE_DECISIONS.has(kind))) group.push(key);
      } else if (BARRIERS.has(key.kind)) {
        barrierMs = key.entry.atMs;
        break;
      }
    }
    for (const key of group) pending.delete(key);

    const include = (entry: Entry, stopsAtDecisions: boolean): boolean =>
      cut.has(entry.record) ||
      (entry.atMs < barrierMs && !keyEntries.has(entry) && add(entry, stopsAtDecisions));
    const picture = pictureAfter(timeline, first.entry);
    const rows = new Map<string, MessageRow>();
    const text = first.describe({
      entries: group.map(({ entry }) => entry),
      sids: [...new Set(group.map(({ sid, entry }) => sid ?? sidOf(entry)))],
      logs: state.logs,
      hasHappened: ({ record }) => cut.has(record),
      server: (sid) => state.server(sid),
      include: (more) => more.forEach((entry) => include(entry, false)),
      draw(ends) {
        for (const entry of ends) {
          const { row } = entry;
          if (row?.type !== 'message' || rows.has(`${row.from}>${row.to}`)) continue;
          if (!excerpt.sids.includes(row.from) || !excerpt.sids.includes(row.to)) continue;
          if (
            row.kind === 'vote' &&
            entry.end === 'sent' &&
            picture.links.cable(row.from, row.to) === 'held'
          )
            continue;
          if (include(entry, row.kind === 'vote')) rows.set(`${row.from}>${row.to}`, row);
        }
      },
      deliver() {
        for (const entry of entries) {
          const isArrival = entry.end === 'received' && drawn.has(entry.row);
          if (isArrival && !isDecision(cut.after(entry))) include(entry, true);
        }
      },
      wasDrawn: ({ row }) => drawn.has(row),
    });
    if (text === null) continue;
    const connections = state.connections(excerpt.sids);
    const shown = [...rows.values()].filter((row) => !isQueued(row, connections));
    for (const row of shown) drawn.add(row);
    steps.push({
      method: kind === 'fault' ? undefined : describeRule(first.entry.record.event, '').source,
      ...text,
      kind,
      atMs: first.entry.atMs,
      servers: excerpt.sids.map((sid) => state.server(sid)),
      messages: shown.map((row) => ({
        row,
        isDelivered:
          row.received !== null && (row.receivedMs ?? Infinity) <= untilMs && cut.has(row.received),
      })),
      cutLinks: findCutLinks(picture, excerpt.sids),
      connections,
      logs: state.logs.copy(),
    });
  }
  return steps;
}

/** A vote waits in its sender's queue until the pair has an election connection. */
function isQueued({ kind, from, to }: MessageRow, connections: ReplayStep['connections']): boolean {
  const open = connections.get(`${Math.min(from, to)},${Math.max(from, to)}`);
  return kind === 'vote' && open?.every(({ port }) => port !== 'election') === true;
}

function pictureAfter(timeline: Timeline, entry: Entry): EnsemblePicture {
  // Include the `cable` events after the entry. A command is followed by one such event for each
  // link that it changes.
  let count = timeline.countAt(entry.atMs);
  while (timeline.entries[count]?.record.event.type === 'cable') count++;
  return timeline.pictureAt(timeline.entries[count - 1]?.atMs ?? entry.atMs);
}

export function findCutLinks(
  picture: EnsemblePicture,
  sids: readonly number[],
): ReplayStep['cutLinks'] {
  return sids.flatMap((low) =>
    sids
      .filter(
        (high) =>
          low < high &&
          [picture.links.cable(low, high), picture.links.cable(high, low)].includes('held'),
      )
      .map((high) => [low, high] as const),
  );
}
