/** Cuts the part of a recording that a replay narrates. Pure. */

import type { Entry } from '../../model/timeline/causalOrder.ts';
import { serverList } from '../words/sentence.ts';
import type { ReplayStep } from './replay.ts';
import { selectStarts } from './startSteps.ts';
import type { Excerpt, KeyEvent } from './stepBuilder.ts';
import { sidOf } from '../../model/timeline/select.ts';

const MAX_OBSERVER_COUNT = 2;

export type Recording = Pick<Excerpt, 'timeline' | 'entries' | 'outages'>;

export const nearest = <Span extends { readonly fromMs: number }>(
  spans: readonly Span[],
  fromMs: number,
): Span | undefined =>
  spans.toSorted(
    (one, other) => Math.abs(one.fromMs - fromMs) - Math.abs(other.fromMs - fromMs),
  )[0];

export const between = (
  entries: readonly Entry[],
  fromMs: number,
  untilMs: number,
): readonly Entry[] => entries.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs);

/**
 * Cuts out the events from `fromMs` to `untilMs`. The excerpt draws the voters at `votersMs`, the `needed` servers, and
 * a few other servers that took part.
 */
export function cutExcerpt(
  recording: Recording,
  fromMs: number,
  untilMs: number,
  votersMs: number,
  needed: readonly number[],
): Excerpt {
  const entries = between(recording.entries, fromMs, untilMs);
  const { membership } = recording.timeline.pictureAt(votersMs);
  const active = entries.filter(({ record }) => record.event.topic !== 'room').map(sidOf);
  const count = Math.max(
    new Set([...membership.allVoters, ...needed]).size,
    membership.allVoters.length + MAX_OBSERVER_COUNT,
  );
  const sids = [...new Set([...membership.allVoters, ...needed, ...active])].slice(0, count);
  return { ...recording, entries, membership, sids: sids.sort((a, b) => a - b) };
}

/** Returns the times at which a server without a majority might gain one: each fault event and each server start. */
export const findChanges = (
  { entries }: Excerpt,
  faults: readonly KeyEvent[],
): readonly number[] => [
  ...faults.map(({ entry }) => entry.atMs),
  ...selectStarts(entries).map(({ atMs }) => atMs),
];

/** Whether part of the time since `lookingMs` was spent waiting for another server or for a repair. */
export const hasWaited = (steps: readonly ReplayStep[], lookingMs: number): boolean =>
  steps.some(
    ({ kind, atMs }) =>
      atMs > lookingMs && (kind === 'noQuorum' || kind === 'fault' || kind === 'load'),
  );

export const describeMissing = (sids: readonly number[]): readonly string[] =>
  sids.length === 0
    ? []
    : [`Some events of ${serverList(sids)} were not recorded here, so steps are missing.`];
