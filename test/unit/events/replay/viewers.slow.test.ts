/** Whichever tab shows a replay, and whenever it opened, its cause, duration and winner are those of the real run. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { sid as toSid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { buildReplay } from '../../../../src/events/narration/replay/buildReplay.ts';
import { isRare } from '../../../../src/events/recording/thinning.ts';
import {
  findLastElection,
  listElections,
} from '../../../../src/events/model/elections/elections.ts';
import type { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { sampleSize } from '../../seed.ts';
import { recordRun } from '../labRun.ts';
import { deliver } from './tabFilms.ts';

const SERVERS = [1, 2, 3];
/** Longer than the lab's timeouts, so that each election is due to the command just before it. */
const INTERVAL_MS = 2_500;

const record = (commands: readonly string[], seed = 7): readonly ProbeRecord[] =>
  recordRun(
    commands.map((command, at) => `@${(at + 1) * INTERVAL_MS} ${command}`),
    { seed, untilMs: (commands.length + 3) * INTERVAL_MS },
  );

/** The run as the last tab of server `self` knows it. A crash closes a tab, whose events no later tab gets. */
function view(
  run: readonly ProbeRecord[],
  self: number,
  delaysMs: readonly number[] = [],
): Timeline {
  const timesOf = (verb: string, sid: bigint): readonly number[] =>
    run
      .filter(
        ({ event }) => event.type === 'presence' && event.byHand === verb && event.peer === sid,
      )
      .map(({ timeMs }) => timeMs);
  const lastMs = (verb: string, sid: bigint, byMs: number): number =>
    timesOf(verb, sid).findLast((atMs) => atMs <= byMs) ?? -1;
  const openedMs = lastMs('start', toSid(self), Infinity);
  const lostMs = SERVERS.map((sid) => lastMs('crash', toSid(sid), openedMs));
  const records = run
    // Tabs of one machine share its wall clock.
    .map((each) => ({ ...each, wallTimeMs: each.timeMs }))
    .flatMap((each): readonly ProbeRecord[] => {
      const { event, timeMs } = each;
      if (event.type === 'deed')
        return event.parsed?.verb === 'start' || event.parsed?.verb === 'crash'
          ? []
          : [{ ...each, sid: toSid(self), event: { ...event, faults: [], by: self } }];
      if (event.type !== 'presence') return event.topic !== 'room' && isRare(event) ? [each] : [];
      // A frozen server's tab stays open, and the room knows of the fault from its command.
      if (event.byHand === 'freeze' || event.byHand === 'thaw') return [];
      const state = event.byHand === 'start' ? 'here' : 'closed';
      return SERVERS.map((sid) => toSid(sid))
        .filter(
          (sid) =>
            sid !== event.peer && lastMs('start', sid, timeMs) > lastMs('crash', sid, timeMs),
        )
        .map((sid) => ({
          ...each,
          sid,
          event: { topic: 'room', type: 'presence', peer: event.peer, state },
        }));
    })
    .filter(
      ({ sid, timeMs, event }) => event.type === 'deed' || timeMs > (lostMs[Number(sid) - 1] ?? -1),
    );
  return deliver({ self, membership: Membership.ofCount(3), records }, { delaysMs });
}

const lastReplay = (timeline: Timeline) =>
  buildReplay(timeline, {
    kind: 'election',
    fromMs: findLastElection(listElections(timeline.explained), timeline.explained)?.fromMs ?? NaN,
  });

async function randomCommands(seed: number): Promise<readonly string[]> {
  const closed = new Set<number>();
  const frozen = new Set<number>();
  let isSplit = false;
  const choices = await fc.sample(fc.noBias(fc.tuple(fc.constantFrom(...SERVERS), fc.nat(3))), {
    seed,
    numRuns: 8,
  });
  const commands = choices.map(([sid, kind]) => {
    if (kind === 0) {
      isSplit = !isSplit;
      return isSplit
        ? `partition ${sid} | ${SERVERS.filter((other) => other !== sid).join(' ')}`
        : 'heal';
    }
    if (closed.delete(sid)) return `start ${sid}`;
    if (frozen.delete(sid)) return `thaw ${sid}`;
    if (kind === 3) {
      frozen.add(sid);
      return `freeze ${sid}`;
    }
    closed.add(sid);
    return `crash ${sid}`;
  });
  return [
    ...commands,
    ...[...frozen].map((sid) => `thaw ${sid}`),
    ...[...closed].map((sid) => `start ${sid}`),
    'heal',
  ];
}

/** The title of the last command. A server that resumes may instead notice any fault since it froze. */
function listCauses(commands: readonly string[]): readonly string[] {
  const from = commands.lastIndexOf(commands.at(-1)?.replace('thaw', 'freeze') ?? '');
  return commands.slice(from).flatMap((command) => {
    const [verb, sid] = command.split(' ');
    if (verb === 'crash') return `Server ${sid} closes`;
    if (verb === 'freeze') return `Server ${sid} freezes`;
    return verb === 'partition' ? 'The network splits' : [];
  });
}

/**
 * Rare cases that always run. 43 and 135: a resumed server reads votes that are sent again later. 52: the tabs of a whole
 * quorum have closed. 166: a leader drops a follower shortly before its tab closes.
 */
const RARE_SEEDS = [43, 52, 135, 166];
const SEEDS = Array.from({ length: sampleSize(12, 200) }, (_, at) => at + 1);

it.each([...new Set([...SEEDS, ...RARE_SEEDS])])(
  'every tab tells the elections of run %i truthfully',
  async (seed) => {
    const commands = await randomCommands(seed);
    const run = record(commands, seed);
    const established = run.findLast(({ event }) => event.type === 'established');
    // A leader has really served while a follower answered it and no fault had happened since.
    const servedMs = run
      .filter(
        ({ event, timeMs }) =>
          event.type === 'pingCheck' && event.synced.length > 1 && timeMs % INTERVAL_MS > 2_000,
      )
      .map(({ timeMs }) => timeMs);
    for (const self of SERVERS) {
      const about = `server ${self} after ${commands.join(', ')}`;
      const timeline = view(
        run,
        self,
        SERVERS.map((sid) => (seed * sid * 137) % 400),
      );
      expect(
        findLastElection(listElections(timeline.explained), timeline.explained)?.untilMs,
        about,
      ).toBeCloseTo(established?.timeMs ?? NaN, -1);
      for (const { fromMs, untilMs } of listElections(timeline.explained).elections) {
        const {
          steps: [first],
          summary,
        } = buildReplay(timeline, { kind: 'election', fromMs });
        if (/\d m?s/.test(summary))
          expect(
            servedMs.filter((atMs) => atMs > fromMs && atMs < (untilMs ?? Infinity)),
            about,
          ).toEqual([]);
        if (first?.kind !== 'fault') continue;
        const causes = listCauses(commands.slice(0, Math.floor((fromMs + 5) / INTERVAL_MS)));
        expect(causes, `${about}, at ${fromMs}`).toContain(first.title);
      }
    }
  },
);

it.each(SERVERS)(
  'tab %i blames the departure that ended the quorum, also a server’s second one',
  (self) => {
    const run = record(['crash 1', 'start 1', 'crash 2', 'crash 1', 'start 1', 'start 2']);
    expect(lastReplay(view(run, self)).steps[0]?.title).toBe('Server 1 closes');
  },
);

it('names no cause if the one that ended the quorum is not recorded', () => {
  const run = record(['crash 2', 'partition 1 | 2 3', 'heal']).filter(
    ({ event }) => event.type !== 'deed',
  );
  expect(lastReplay(view(run, 3)).steps.map(({ kind }) => kind)).not.toContain('fault');
});

it.each([1, 2])(
  'in tab %i, a cut-off follower starts no election while the leader serves',
  (self) => {
    const commands = ['partition 1 | 2 3', 'crash 3', 'heal'];
    expect(
      listElections(view(record(commands.slice(0, 1)), self).explained).elections,
    ).toHaveLength(1);
    expect(lastReplay(view(record(commands), self)).steps[0]?.title).toBe('Server 3 closes');
  },
);

it('an older election is not the last one when the leader’s events are missing', () => {
  const run = record(['crash 3']).filter(({ sid }) => sid !== 2n);
  const { explained } = view(run, 1);
  expect(findLastElection(listElections(explained), explained)).toBeNull();
  expect(listElections(explained).joins).toEqual([]);
});

it.each(SERVERS)(
  'tab %i knows that a reopened server has returned, without seeing any write',
  (self) => {
    const { explained } = view(record(['crash 3', 'start 3']), self);
    expect(listElections(explained).joins.at(-1)).toMatchObject({ sid: 3, isReturn: true });
  },
);
