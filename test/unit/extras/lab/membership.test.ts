/** Membership commands in a run: their outcomes, and replaying, sharing and asking "what if" across a change. */

import { describe, expect, it } from 'vitest';
import { simulateContinuations } from '../../../../src/extras/lab/continuations.ts';
import { formatRun } from '../../../../src/inspect/runs/formatRun.ts';
import type { LabListener } from '../../../../src/extras/lab/labWorld.ts';
import { describeChange } from '../../../../src/extras/lab/membership/changeStatus.ts';
import { Playback, resolvePositions } from '../../../../src/extras/lab/playback.ts';
import { buildRuleExampleRun, getRunEndMs, RULES } from '../../../../src/extras/lab/rules/rules.ts';
import { parseRun } from '../../../../src/extras/lab/runText.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { servingLeader } from '../../../../src/extras/lab/servingLeader.ts';
import { formatSharedRun, parseSharedRun } from '../../../../src/extras/lab/sharedRun.ts';
import { measureWriteTimings } from '../../../../src/extras/lab/writeTimings.ts';
import { readZnodeText } from '../../../../src/extras/lab/znodeText.ts';
import { serverList } from '../../../../src/events/narration/words/sentence.ts';
import { sid } from '../../../../src/core/wire/ids.ts';

const SETTLE_MS = 5_000;

const runOf = (ensemble: string, ...lines: readonly string[]): Run =>
  parseRun(['tabkeeper run 1', `ensemble ${ensemble}`, ...lines].join('\n'));

const three = (...lines: readonly string[]): Run => runOf('3 seed=7', '@0 start 1 2 3', ...lines);

function play(run: Run) {
  const statuses: string[] = [];
  const broken: string[] = [];
  const playback = new Playback(run, {
    topics: [],
    record: () => {},
    client: () => {},
    membership: (status) => statuses.push(describeChange(status)),
    broken: (message) => broken.push(message),
  });
  playback.playUntil((run.commands.at(-1)?.timeMs ?? 0) + SETTLE_MS);
  const { ensemble } = playback.world;
  const serving = ensemble.sids.filter((each) => ensemble.serving(each)).map(Number);
  const voters = serverList([...playback.world.members.votingMembers.keys()]);
  return { playback, ensemble, voters, statuses, outcome: statuses.at(-1), serving, broken };
}

describe('a change', () => {
  it('starts a new server, lets it sync, and then makes it a voter', () => {
    const { statuses, voters, ensemble, broken } = play(
      three('@300 client Alice 1', '@350 create Alice /x 42', '@400 add 4'),
    );
    expect(statuses).toEqual([
      'Waiting for server 4 to sync with the leader…',
      'The reconfig request was sent…',
      'The change is committed.',
    ]);
    expect(voters).toBe('servers 1, 2, 3 and 4');
    expect(readZnodeText(ensemble, sid(4), '/x')).toBe('42');
    expect(broken).toEqual([]);
  });

  it.each([
    [['remove 1'], 'servers 2 and 3', [2, 3]],
    [['remove 3'], 'servers 1 and 2', [1, 2]],
    [['demote 3'], 'servers 1 and 2', [1, 2, 3]],
    [['demote 1', 'promote 1'], 'servers 1, 2 and 3', [1, 2, 3]],
    [['crash 2', 'replace 2 4'], 'servers 1, 3 and 4', [1, 3, 4]],
    [['add 4 5', 'remove 1 2 3'], 'servers 4 and 5', [4, 5]],
    [['remove 3', 'add 3'], 'servers 1, 2 and 3', [1, 2, 3]],
  ])('%j leaves %s as the voters', (commands, voters, serving) => {
    expect(play(three(...commands.map((command) => `@400 ${command}`)))).toMatchObject({
      outcome: 'The change is committed.',
      voters,
      serving,
      broken: [],
    });
  });

  it('grows a single server', () => {
    expect(play(runOf('1', '@0 start 1', '@0 add 2 3')).serving).toEqual([1, 2, 3]);
  });

  it.each(['pace=real', 'sasl=on', 'readonly=on'])('works with %s', (setting) => {
    const run = runOf(`3 ${setting}`, '@0 start 1 2 3', '@1000 replace 3 4');
    expect(play(run).serving).toEqual([1, 2, 4]);
  });

  it.each([
    [['crash 1', 'remove 2'], 'NewConfigNoQuorum'],
    [['crash 1 2', 'wipe 3', 'remove 1 2'], 'there is no leader'],
    [['promote 1'], 'server 1 is not an observer.'],
    [['remove 1 2 3'], 'needs at least one voter'],
    [['add 4', 'crash 4'], 'server 4 could not sync'],
    [['add 4 5 6 7 8 9 10'], 'at most 9 voters'],
    [['freeze 3', 'remove 3'], 'The change is committed'],
  ])('%j says "%s"', (commands, text) => {
    const lines = commands.map((command, index) => `@${400 + index} ${command}`);
    expect(play(three(...lines)).outcome).toContain(text);
  });

  it('survives a wipe, because the configuration is not in the data directory', () => {
    const run = three('@400 add 4 5', '@900 crash 3 4 5', '@900 wipe 1 2', '@910 start 1 2');
    expect(play(run).serving).toEqual([]);
  });

  it('starts from the run’s own members on data imported from a reconfigured ensemble', () => {
    // Server 1 lacks both reconfigurations, and gets them in a DIFF.
    const source = three('@300 client Alice 1', '@390 crash 1', '@400 add 4', '@400 remove 4');
    const disks = play(source).playback.world.durableDisks([sid(1), sid(2), sid(3)]);
    expect(play({ ...three('@900 replace 3 4'), disks })).toMatchObject({
      voters: 'servers 1, 2 and 4',
      serving: [1, 2, 4],
    });
  });

  it('lets an earlier client move to a new server', () => {
    const run = three(
      '@300 client Alice 1',
      '@400 add 4 5',
      '@900 remove 1 2 3',
      '@2000 create Alice /x 42',
    );
    expect(readZnodeText(play(run).ensemble, sid(4), '/x')).toBe('42');
  });
});

it('recover restarts the survivors as an ensemble of their own, which can grow again', () => {
  const run = three('@400 add 4 5', '@900 powerOff 3 4 5', '@950 recover 1 2', '@960 add 6');
  const { voters, serving, ensemble } = play(run);
  expect(voters).toBe('servers 1, 2 and 6');
  expect(serving).toEqual([1, 2, 6]);
  expect(servingLeader(ensemble)).not.toBeNull();
});

describe('the text of a run', () => {
  it('gets reconfig=on only if it changes the members', () => {
    expect(formatRun(three('@400 add 4', '@500 crash 4'))).toContain('seed=7 reconfig=on\n');
    expect(formatRun(three('@400 crash 3'))).toContain('seed=7\n');
  });

  it.each([
    ['add 5', 'Line 4: the next new server must have the id 4, not 5.'],
    ['remove 4', 'Line 4: there is no server 4.'],
    ['recover 4', 'Line 4: there is no server 4.'],
    ['replace 4 5', 'Line 4: there is no server 4.'],
    ['join', 'Write it as: join 4 5'],
    [`join ${Array.from({ length: 16 }, (_, at) => at + 4).join(' ')}`, 'at most 18 servers'],
  ])('is refused with "%s"', (command, message) => {
    expect(() => three(`@400 ${command}`)).toThrow(message);
  });

  it('can be shared from a moment after a change', () => {
    const run = resolvePositions(three('@400 replace 3 4', '@900 crash 4'));
    const { position } = play(run).playback;
    expect(parseSharedRun(formatSharedRun(run, position))).toEqual({
      run,
      position,
      isAsWritten: true,
    });
  });
});

it.each(RULES.filter(({ reconfig }) => reconfig !== true))(
  'reconfig=on does not change the course of the example run for "$name"',
  (rule) => {
    const run = buildRuleExampleRun(rule, true);
    const [without, withIt] = [false, true].map((reconfig) => {
      const log: string[] = [];
      const listener: LabListener = {
        // Some packets are a few bytes longer, and so are split differently.
        topics: ['peer', 'election', 'zab', 'txn', 'session'],
        record: ({ sid: server, timeMs, event }) => log.push(`${timeMs} ${server} ${event.type}`),
        client: () => {},
      };
      const playback = new Playback({ ...run, setup: { ...run.setup, reconfig } }, listener);
      playback.playUntil(getRunEndMs(run));
      return { log, position: playback.position };
    });
    expect(withIt).toEqual(without);
  },
);

describe('"What if?" after a change', () => {
  const run = resolvePositions(
    three('@400 add 4 5', '@400 remove 1 2', '@900 client Alice 4', '@950 create Alice /x 42'),
  );

  it('restarts majorities of the new voters after a power cut', () => {
    const { position } = play(run).playback;
    const query = { run, position, fault: 'powerCut', count: 3 } as const;
    const results = [...simulateContinuations(query)].filter((each) => each !== null);
    expect(results).toMatchObject([4, 5, 5].map((leader) => ({ leader, hasWrite: true })));
  });

  it('finds that a write is safe before it is acknowledged', () => {
    const timings = [...measureWriteTimings({ run, at: 4, count: 3 })].filter(
      (each) => each !== null,
    );
    expect(timings).toHaveLength(3);
    for (const { safeAfterMs, answeredAfterMs } of timings) {
      expect(safeAfterMs).toBeLessThan(answeredAfterMs ?? 0);
    }
  });
});
