/** What `diagnose` makes of the logs that simulated servers write. */

import { describe, expect, test } from 'vitest';
import { jsonReport } from '../../../../../src/extras/diagnose/node/diagnoseReport.ts';
import { CreateMode } from '../../../../../src/core/wire/createModes.ts';
import { type Sid, sid as sidOf } from '../../../../../src/core/wire/ids.ts';
import type { CauseKind, Finding } from '../../../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../../../src/extras/diagnose/incidentHost.ts';
import { SimRandom } from '../../../../../src/platform/sim/simRandom.ts';
import {
  ALONE,
  ensembleSizeFor,
  makeMistake,
  MISTAKES,
  STANDALONE,
  stopAll,
  writeZnodes,
} from '../../../../sim/operatorMistakes.ts';
import { SimKeptFolders } from '../../../../sim/keptFolders.ts';
import { LoggedEnsemble } from './loggedEnsemble.ts';

const alarmsIn = ({ causes }: Finding): readonly string[] =>
  causes.flatMap(({ kind }) => (kind === 'lostData' || kind === 'splitEnsemble' ? kind : []));

async function healthy(participantCount = 3, seed = 1): Promise<LoggedEnsemble> {
  const ensemble = new LoggedEnsemble(participantCount, seed);
  ensemble.startAll();
  await writeZnodes(ensemble, 'first', 2);
  return ensemble;
}

describe.each(MISTAKES)('after %s', (mistake) => {
  test.each([1, 2])(
    'and %i elections, the loss is reported with the kept folder',
    async (electionCount) => {
      const ensemble = new LoggedEnsemble(ensembleSizeFor(mistake));
      await makeMistake(ensemble, mistake, { writeCount: electionCount, electionCount });
      ensemble.start(1);
      await ensemble.untilServing();
      const folder = mistake === 'growing a standalone server' ? 'replaced-1' : 'superseded-1';
      for (const sids of [undefined, [1]]) {
        const finding = await ensemble.finding(sids);
        const loss = finding.causes.find(({ remedy }) =>
          remedy.includes(`Server 1 kept the old files in /data/${folder}.`),
        );
        expect(loss, finding.summary).toMatchObject({ kind: 'lostData', certainty: 'certain' });
        expect(loss?.remedy).toMatch(/If they still exist, restore only those, on a voter\./);
        expect(loss?.remedy).toContain('In a room, ');
        expect(alarmsIn(finding)).not.toContain('splitEnsemble');
      }
    },
  );
});

test('a loss is likely if the old servers were killed, but a quorum had logged the writes', async () => {
  const ensemble = new LoggedEnsemble(7);
  ensemble.stop = async (sid) => ensemble.crash(sid);
  await makeMistake(ensemble, 'growing from three to seven', { writeCount: 1, electionCount: 2 });
  ensemble.start(1, 2, 3);
  await ensemble.untilServing();
  const { causes } = await ensemble.finding();
  expect(causes[0]).toMatchObject({ kind: 'lostData', certainty: 'likely', servers: [1, 2, 3] });
});

test('restoring every server from a recent backup is a loss', async () => {
  const ensemble = await healthy();
  const backups = ensemble.sids.map(
    (sid) => [sid, ensemble.machine(sid).disk.durableFiles()] as const,
  );
  await writeZnodes(ensemble, 'late', 1);
  await stopAll(ensemble);
  for (const [sid, files] of backups) {
    ensemble.machine(sid).disk.wipe();
    for (const [name, bytes] of files) ensemble.machine(sid).disk.put(name, bytes);
  }
  ensemble.startAll();
  await ensemble.untilServing();
  expect((await ensemble.finding()).summary).toBe(
    'Servers 1, 2 and 3 started with older data, and no leader had the rest.',
  );
});

describe('a founding member that comes back alone', () => {
  async function split(forMs: number): Promise<LoggedEnsemble> {
    const ensemble = new LoggedEnsemble();
    ensemble.start(1, 3);
    await ensemble.untilServing();
    ensemble.start(2);
    await writeZnodes(ensemble, 'first', 1);
    await ensemble.stop(1);
    ensemble.configure(1, ALONE);
    ensemble.start(1);
    await ensemble.simulation.sleep(forMs);
    return ensemble;
  }

  test('is a second leader, although both established their epochs with it', async () => {
    const ensemble = await split(35_000);
    const summary = 'Servers 1 and 3 led separate ensembles.';
    for (const sids of [undefined, [1, 3]])
      expect((await ensemble.finding(sids)).summary).toBe(summary);
    await stopAll(ensemble);
    expect((await ensemble.finding()).causes[0]).toMatchObject({
      kind: 'splitEnsemble',
      certainty: 'certain',
    });
  });

  test('is not, if it stops within syncLimit', async () => {
    const ensemble = await split(5_000);
    await ensemble.stop(1);
    expect(alarmsIn(await ensemble.finding())).toEqual([]);
  });

  test.each(['stop', 'crash'] as const)('is not, after a %s of the whole ensemble', async (how) => {
    const ensemble = await healthy();
    for (const sid of ensemble.sids)
      await (how === 'stop' ? ensemble.stop(sid) : ensemble.crash(sid));
    ensemble.configure(1, ALONE);
    ensemble.start(1);
    await ensemble.simulation.sleep(35_000);
    expect(alarmsIn(await ensemble.finding())).toEqual([]);
  });

  test('is named by its whole id from 2^53 on', async () => {
    const ensemble = await split(35_000);
    const large = (id: string): string => String(2n ** 53n + BigInt(id) - 1n);
    const incident = await ensemble.analyse(undefined, (text) =>
      text.replace(/(?<=myid:|[sS]ervers? (?:\d, )*)\d\b/g, large),
    );
    expect(incident.finding.summary).toBe(
      `Servers ${large('1')} and ${large('3')} led separate ensembles.`,
    );
    expect(JSON.parse(jsonReport(incident)).servers).toMatchObject(
      ['1', '2', '3'].map((id) => ({ myid: large(id), name: `Server ${large(id)}` })),
    );
  });
});

describe.each([3, 5])('in an ensemble of %i', (count) => {
  const FAULTS: Record<string, (ensemble: LoggedEnsemble, leader: Sid) => () => void> = {
    partition: (ensemble, leader) => {
      const minority = [leader, ...ensemble.sids.filter((sid) => sid !== leader)].slice(
        0,
        count >> 1,
      );
      ensemble.partition(
        minority,
        ensemble.sids.filter((sid) => !minority.includes(sid)),
      );
      return () => ensemble.heal();
    },
    freeze: (ensemble, leader) => {
      ensemble.machine(leader).freeze();
      return () => ensemble.machine(leader).thaw();
    },
    'silent crash': (ensemble, leader) => {
      ensemble.crash(leader, 'silent');
      return () => ensemble.start(leader);
    },
  };

  test.each(Object.entries(FAULTS))(
    'a %s of the leader is no loss and no split, whichever logs there are',
    async (_name, inject) => {
      const ensemble = await healthy(count);
      const leader = await ensemble.untilQuorum();
      const client = await ensemble.connect(leader);
      const repair = inject(ensemble, leader);
      client.create('/unacknowledged', new Uint8Array(0)).catch(() => {});
      await ensemble.simulation.sleep(60_000);
      const successor = ensemble.running.find(
        (sid) => sid !== leader && ensemble.status(sid)?.state === 'LEADING',
      );
      const choices = [undefined, [Number(leader)], [Number(leader), Number(successor)]];
      for (const sids of choices) expect(alarmsIn(await ensemble.finding(sids))).toEqual([]);
      repair();
      await writeZnodes(ensemble, 'after', 1, Number(successor));
      await stopAll(ensemble);
      for (const sids of choices) expect(alarmsIn(await ensemble.finding(sids))).toEqual([]);
    },
  );
});

const SEED_COUNT = process.env['TEST_FULL'] === '1' ? 200 : 8;

test.each(Array.from({ length: SEED_COUNT }, (_, at) => at + 1))(
  'ordinary faults during writes raise no alarm (seed %i)',
  async (seed) => {
    const random = new SimRandom(seed);
    const ensemble = await healthy(seed % 2 === 0 ? 3 : 5, seed);
    const pick = (): Sid => sidOf(random.integer(1, ensemble.sids.length));
    for (let round = 0; round < 8; round++) {
      const target = random.chance(0.6) ? (ensemble.leader() ?? pick()) : pick();
      const client = ensemble.serving(target)
        ? await ensemble.connect(target).catch(() => null)
        : null;
      const write = (): void =>
        void client?.create(`/n${round}`, new Uint8Array(0)).catch(() => {});
      const others = ensemble.sids.filter((sid) => sid !== target);
      const kind = random.integer(0, 4);
      if (kind <= 1) ensemble.partition([target], others);
      write();
      await ensemble.simulation.sleep(random.between(0, 3));
      if (kind === 1) for (const sid of ensemble.sids) ensemble.crash(sid);
      if (kind === 2) ensemble.crash(target, random.chance(0.5) ? 'silent' : 'reset');
      if (kind === 3) await ensemble.stop(target);
      if (kind === 4) ensemble.machine(target).freeze();
      await ensemble.simulation.sleep(random.between(100, 30_000));
      ensemble.heal();
      if (kind === 4) ensemble.machine(target).thaw();
      for (const sid of [...others, target]) {
        if (!ensemble.running.includes(sid)) ensemble.start(sid);
        await ensemble.simulation.sleep(random.between(0, 1_000));
      }
      if (random.chance(0.7)) await ensemble.untilServing();
    }
    for (const sids of [undefined, [1], [2, 3]]) {
      const { causes } = await ensemble.finding(sids);
      const alarms = causes.filter(({ kind }) => kind === 'lostData' || kind === 'splitEnsemble');
      expect(alarms).toEqual([]);
    }
  },
);

test.each([
  ['a standalone server', STANDALONE],
  ['an ensemble of one', ALONE],
])('growing %s in the manual’s order is no trouble', async (_what, config) => {
  const ensemble = new LoggedEnsemble();
  ensemble.configure(1, config);
  ensemble.start(1);
  await writeZnodes(ensemble, 'first', 2);
  await ensemble.simulation.sleep(60_000);
  await ensemble.stop(1);
  await ensemble.simulation.sleep(5_000);
  ensemble.configure(1, {});
  ensemble.start(1, 2);
  await ensemble.untilServing();
  ensemble.start(3);
  await ensemble.untilServing();
  expect((await ensemble.finding()).summary).toMatch(/^No trouble found: [^.]*\.$/);
  const rotated = (ensemble.logs.get(sidOf(1)) ?? [])
    .join('\n')
    .split(/(?<=Stopped on request\n)/)
    .map((text, at) => ({ path: `zk.log.${2 - at}`, content: new Blob([text]) }));
  const { files } = await new IncidentHost().read(rotated, () => {});
  expect(files.map(({ server }) => server)).toEqual([1, 1]);
});

test.each([
  ['crash', 'found'],
  ['stop', 'nothingWrong'],
] as const)('a %s of two leaders in a row gives %s', async (how, outcome) => {
  const ensemble = await healthy();
  for (let round = 0; round < 2; round++) {
    await ensemble[how](await ensemble.untilQuorum());
    await ensemble.simulation.sleep(2_000);
  }
  expect((await ensemble.finding()).summary).toContain('end with no server serving');
  await stopAll(ensemble);
  expect((await ensemble.finding()).outcome).toBe(outcome);
});

test.each(MISTAKES)(
  'after %s, writes are not called lost while their files are intact',
  async (mistake) => {
    const ensemble = new LoggedEnsemble(ensembleSizeFor(mistake));
    await makeMistake(ensemble, mistake, { writeCount: 1, electionCount: 1 });
    const kept = new SimKeptFolders(ensemble.machine(1).disk);
    kept.failing = 'create';
    ensemble.start(1);
    await ensemble.simulation.sleep(10_000);
    const before = await ensemble.finding([1]);
    expect(alarmsIn(before)).toEqual([]);
    expect(before.causes.map(({ text }) => text).join()).toContain(
      'still in this server’s version-2',
    );
    kept.failing = null;
    ensemble.crash(1);
    ensemble.start(1);
    await ensemble.untilServing();
    const after = await ensemble.finding([1]);
    expect(alarmsIn(after)).toEqual(['lostData']);
    expect(after.causes.map(({ text }) => text).join()).not.toContain('still in');
  },
);

describe('the logs of our own servers show', () => {
  type Script = (
    ensemble: LoggedEnsemble,
    sleep: (durationMs: number) => Promise<unknown>,
  ) => Promise<void>;
  const pause =
    (sid: number): Script =>
    async (ensemble, sleep) => {
      ensemble.machine(sid).freeze();
      await sleep(30_000);
      ensemble.machine(sid).thaw();
    };
  const cut =
    (sid: number): Script =>
    async (ensemble, sleep) => {
      ensemble.partition(
        [sid],
        [1, 2, 3].filter((other) => other !== sid),
      );
      await sleep(30_000);
      ensemble.heal();
    };

  test.each<[CauseKind, Script]>([
    ['pause', pause(1)],
    ['pause', pause(3)],
    ['cutLink', cut(1)],
    ['cutLink', cut(3)],
    [
      'overlappingRestarts',
      async (ensemble, sleep) => {
        for (const sid of [1, 2]) await ensemble.stop(sid);
        await sleep(20_000);
        ensemble.start(1, 2);
      },
    ],
    [
      'restartLoop',
      async (ensemble, sleep) => {
        for (let count = 0; count < 6; count++) {
          ensemble.crash(1);
          await sleep(5_000);
          ensemble.start(1);
          await sleep(10_000);
        }
      },
    ],
    ['stoppedServer', async (ensemble) => ensemble.crash(1)],
    ['stoppedServer', async (ensemble) => ensemble.crash(3)],
    [
      'noQuorum',
      async (ensemble, sleep) => {
        ensemble.partition([1], [2]);
        ensemble.crash(3);
        await sleep(300_000);
      },
    ],
  ])('the cause %s (%#)', async (kind, script) => {
    const ensemble = await healthy();
    const sleep = (durationMs: number) => ensemble.simulation.sleep(durationMs);
    await sleep(60_000);
    await script(ensemble, sleep);
    await sleep(120_000);
    const { causes, summary } = await ensemble.finding();
    expect(
      causes.map((cause) => cause.kind),
      summary,
    ).toContain(kind);
  });
});

describe('servers that are stopped on request', () => {
  async function findingAfter(stopped: readonly number[], returning: readonly number[]) {
    const ensemble = await healthy();
    for (const sid of stopped) await ensemble.stop(sid);
    await ensemble.simulation.sleep(40_000);
    ensemble.start(...returning);
    await ensemble.simulation.sleep(5_000);
    return ensemble.finding();
  }

  test('are all named, also those that stop after the quorum is lost', async () => {
    const { summary } = await findingAfter([1, 2, 3], [1, 2, 3]);
    expect(summary).toBe('Servers 1, 2 and 3 were restarted at the same time.');
  });

  test('and stay down leave nobody serving, and have to be started', async () => {
    const { summary, causes } = await findingAfter([1, 2], []);
    expect(summary).toBe(
      'The logs end with no server serving clients. Servers 1 and 2 were gone at the same time.',
    );
    expect(causes[0]?.text).toContain('They were stopped on request.');
    expect(causes[0]?.remedy).toMatch(/^Start the servers that are still down/);
  });

  test('are not suspected of a crash', async () => {
    expect((await findingAfter([1], [])).causes).toMatchObject([
      { kind: 'stoppedServer', text: expect.stringContaining('stopped on request') },
    ]);
  });
});

test('our own logs show an expired session, and the two owners of its lock', async () => {
  const ensemble = await healthy();
  const { simulation } = ensemble;
  const [first, second] = [await ensemble.connect(1), await ensemble.connect(2, 40_000)];
  await simulation.settle(first.create('/lock', new Uint8Array(0), CreateMode.EPHEMERAL));
  first.disconnect();
  await simulation.sleep(10_000);
  await simulation.settle(second.create('/lock', new Uint8Array(0), CreateMode.EPHEMERAL));
  await simulation.sleep(5_000);
  await expect(simulation.settle(first.connect(ensemble.clientAddress(1)))).rejects.toThrow(
    /expired/i,
  );
  const data = [...ensemble.machine(1).disk.durableFiles()].map(([path, bytes]) => ({
    path,
    content: new Blob([bytes.slice()]),
  }));
  const { finding } = await ensemble.analyse(undefined, undefined, data);
  expect(finding.causes.map(({ kind }) => kind)).toEqual(['twoOwners', 'expiredSession']);
});

test('an all-clear mentions a truncation, and where the transactions went', async () => {
  const ensemble = await healthy();
  const leader = await ensemble.untilQuorum();
  const client = await ensemble.connect(leader);
  ensemble.partition(
    [leader],
    ensemble.sids.filter((sid) => sid !== leader),
  );
  client.create('/unacknowledged', new Uint8Array(0)).catch(() => {});
  await ensemble.simulation.sleep(100);
  await stopAll(ensemble);
  ensemble.heal();
  ensemble.start(1, 2);
  await ensemble.untilServing();
  ensemble.start(leader);
  await ensemble.untilServing();
  expect((await ensemble.finding()).summary).toMatch(
    /^No trouble found: .* Server 3 truncated transactions .* in \/data\/superseded-1\.$/,
  );
});

describe('the member lines of several zoo.cfg files', () => {
  async function causesWith(...files: readonly string[]) {
    const ensemble = await healthy();
    const logs = [...ensemble.logs].map(([sid, lines]) => ({
      path: `zk${sid}.log`,
      content: new Blob([lines.join('\n')]),
    }));
    const configs = files.map((hosts, at) => ({
      path: `zoo${at + 1}.cfg`,
      content: new Blob(
        hosts
          .split(' ')
          .map((host, id) =>
            host.includes('=')
              ? `${host}\n`
              : `server.${id + 1}=${host.replace(/(:observer)?$/, ':2888:3888$1')}\n`,
          ),
      ),
    }));
    return (await new IncidentHost().read([...logs, ...configs], () => {})).finding.causes;
  }

  test.each([
    ['c b a', 'a:2888:3888 is server 1 in zoo1.cfg, but server 3 in zoo2.cfg.'],
    ['a b', 'The voters are servers 1, 2 and 3 in zoo1.cfg, but servers 1 and 2 in zoo2.cfg.'],
    [
      'a b c:observer',
      'The voters are servers 1, 2 and 3 in zoo1.cfg, but servers 1 and 2 in zoo2.cfg.',
    ],
  ])('contradict each other with %s', async (other, text) => {
    expect(await causesWith('a b c', other)).toMatchObject([
      { kind: 'wrongMembers', evidence: [{ text }] },
    ]);
  });

  test.each([
    ['0.0.0.0 b c', 'a 0.0.0.0 c'],
    ['localhost b c', 'a localhost c'],
    ['a b c', 'A 10.0.0.2 c d:observer'],
    ['a b c', 'a b c d reconfigEnabled=true'],
  ])('agree with %s and %s', async (...files) => {
    expect(await causesWith(...files)).toEqual([]);
  });
});
