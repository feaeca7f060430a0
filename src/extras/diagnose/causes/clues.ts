/** Creates the evidence that a diagnosis shows, and formats the names and durations in its sentences. Pure. */

import type { Clue } from '../incident.ts';
import type { ServerLane } from '../lanes.ts';
import { type MergedLog, type Occurrence, toLineLocation } from './mergedLog.ts';

/** Creates evidence that refers to a log entry. */
export const createLineClue = (text: string, { atMs, lane, fact }: Occurrence): Clue => ({
  text,
  atMs,
  server: lane.server,
  place: toLineLocation(fact),
});

/** Creates evidence that does not refer to a single line. */
export const createGeneralClue = (
  text: string,
  lane: ServerLane | null = null,
  atMs: number | null = null,
): Clue => ({
  text,
  atMs,
  server: lane?.server ?? null,
  place: null,
});

export const formatClueSeconds = (ms: number): string =>
  ms < 10_000 ? `${(ms / 1000).toFixed(1)} s` : `${Math.round(ms / 1000)} s`;

const LIST = new Intl.ListFormat('en-GB');

/** Formats server names for use within a sentence: `server 2`, `servers 1 and 3`. */
export function formatLaneNames(lanes: readonly ServerLane[]): string {
  const myids = lanes.flatMap(({ myid, largeMyid, name }) =>
    myid !== null && name === `Server ${largeMyid ?? myid}` ? (largeMyid ?? myid) : [],
  );
  if (myids.length === lanes.length) return formatIds(myids);
  return LIST.format(lanes.map(({ name }) => name.replace(/^Server/, 'server')));
}

export const formatMyids = (myids: readonly number[], log: MergedLog): string =>
  formatIds(myids.map((myid) => BigInt(log.formatMyid(myid))));

function formatIds(ids: readonly (number | bigint)[]): string {
  const distinct = [...new Set(ids)].sort((a, b) => (a < b ? -1 : 1)).map(String);
  return `${distinct.length === 1 ? 'server' : 'servers'} ${LIST.format(distinct)}`;
}

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
