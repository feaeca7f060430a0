/** Plays a run of the lab and gives access to each of its moments. */

import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { buildSnapshot } from '../../../src/events/model/snapshot/clusterSnapshot.ts';
import type { PageSnapshot } from '../../../src/ui/snapshot/roomSnapshot.ts';
import type { Scene } from '../../../src/events/model/snapshot/servers.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { Playback } from '../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../src/extras/lab/runText.ts';

interface RunOptions {
  readonly voterCount?: number;
  readonly seed?: number;
  readonly untilMs?: number;
  /** More settings of the `ensemble` line. */
  readonly settings?: string;
}

/** All servers start at time 0. With the default seed, the one with the highest id wins. */
export function recordRun(
  lines: readonly string[],
  { voterCount = 3, seed = 7, untilMs = 10_000, settings = '' }: RunOptions = {},
): readonly ProbeRecord[] {
  const start = `@0 start ${Membership.ofCount(voterCount).voters.join(' ')}`;
  const text = [
    'tabkeeper run 1',
    `ensemble ${voterCount} seed=${seed} ${settings}`,
    start,
    ...lines,
  ];
  const records: ProbeRecord[] = [];
  new Playback(parseRun(text.join('\n')), {
    record: (record) => void records.push(record),
    client: () => undefined,
  }).playUntil(untilMs);
  return records;
}

export function playRun(lines: readonly string[], options: RunOptions = {}): Timeline {
  const membership = Membership.ofCount(options.voterCount ?? 3);
  const timeline = new Timeline({ self: 0, membership, isLab: true });
  timeline.add({ sid: sid(0), records: recordRun(lines, options), missedCount: 0 });
  return timeline;
}

export const momentAt = (timeline: Timeline, atMs: number, scene: Scene = 'lab'): PageSnapshot =>
  buildSnapshot(timeline, { scene, atMs, self: timeline.self });

/** The time of every event that has a sentence. */
export const eventTimes = (timeline: Timeline): readonly number[] =>
  timeline.explained.map(({ atMs }) => atMs);

/** A reproducible schedule of process and network faults, some close together and some far apart. */
export function randomFaults(seed: number, voterCount: number): readonly string[] {
  let state = seed;
  const below = (limit: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % limit;
  };
  const { voters } = Membership.ofCount(voterCount);
  /** The command that undoes each server's fault. */
  const recoveries = new Map<number, string>();
  let atMs = 0;
  return Array.from({ length: 12 }, () => {
    atMs += 1 + below(below(2) === 0 ? 300 : 2_500);
    const server = 1 + below(voterCount);
    const others = voters.filter((other) => other !== server);
    const network = [
      `partition ${server} | ${others.join(' ')}`,
      `break ${server} ${others[below(others.length)]}`,
      'heal',
    ][below(8)];
    if (network !== undefined) return `@${atMs} ${network}`;
    const recovery = recoveries.get(server);
    if (recoveries.delete(server)) return `@${atMs} ${recovery} ${server}`;
    const verb = ['crash', 'powerOff', 'freeze'][below(3)];
    recoveries.set(server, verb === 'freeze' ? 'thaw' : 'start');
    return `@${atMs} ${verb} ${server}`;
  });
}
