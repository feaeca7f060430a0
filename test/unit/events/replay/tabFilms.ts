/**
 * Films of three real tabs, made by `recordings/record.mjs`. The leader's tab closes and reopens, and then a leader
 * crashes, freezes and is partitioned. `survivor` saw it all; `reopened` is the tab that was closed.
 */

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { type Film, readFilm } from '../../../../src/events/recording/film/film.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';

export const readTabFilm = (name: 'survivor' | 'reopened'): Film =>
  readFilm(
    gunzipSync(readFileSync(new URL(`recordings/${name}.jsonl.gz`, import.meta.url))).toString(),
  );

interface Delivery {
  /** By server id, starting at 1. The viewer's own events are neither late nor skewed. */
  readonly delaysMs?: readonly number[];
  readonly skewsMs?: readonly number[];
  readonly onReport?: (timeline: Timeline) => void;
}

/** Reports the events one by one to a room's timeline. */
export function deliver(
  { self, membership, records }: Pick<Film, 'self' | 'membership' | 'records'>,
  { delaysMs = [], skewsMs = [], onReport }: Delivery = {},
): Timeline {
  const timeline = new Timeline({ self, membership });
  const of = (values: readonly number[], { sid }: ProbeRecord): number =>
    Number(sid) === self ? 0 : (values[Number(sid) - 1] ?? 0);
  const arrivalMs = (record: ProbeRecord): number => record.timeMs + of(delaysMs, record);
  for (const record of records.toSorted((one, other) => arrivalMs(one) - arrivalMs(other))) {
    const skewed = { ...record, timeMs: record.timeMs + of(skewsMs, record) };
    timeline.add({ sid: record.sid, records: [skewed], missedCount: 0 });
    onReport?.(timeline);
  }
  return timeline;
}
