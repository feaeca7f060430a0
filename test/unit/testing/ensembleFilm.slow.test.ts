/** An ensemble records its events, to show why a test failed. */

import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Film, readFilm } from '../../../src/events/recording/film/film.ts';
import { Ensemble, type RunningTest } from '../../../src/testing/ensemble.ts';
import { EnsembleFilm } from '../../../src/testing/ensembleFilm.ts';
import { ArmedLosses } from '../../../src/testing/shared/armedLosses.ts';
import type { TapWorld } from '../../../src/testing/shared/clientTap.ts';
import { ClientLog } from '../../../src/testing/shared/clientLog.ts';
import { SessionLabels } from '../../../src/testing/shared/sessionLabels.ts';
import { connect } from '../../../src/platform/node/client.ts';
import { filmCommand } from '../../../src/platform/node/filmCommand.ts';
import { sid, zxid } from '../../../src/core/wire/ids.ts';
import { PacketType } from '../../../src/core/wire/quorumPackets.ts';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'film-'));
});
afterEach(() => rm(folder, { recursive: true }));

const filmIn = async (file: string): Promise<Film> =>
  readFilm(gunzipSync(await readFile(file)).toString());

const listEvents = ({ records }: Film): readonly unknown[] =>
  records.flatMap(({ event }) => {
    if (event.type === 'note') return [event.text];
    if (event.type === 'deed') return [event.command];
    return event.type === 'presence' ? [`${event.byHand} ${event.peer}`] : [];
  });

test('a film shows the steps of the test, its faults and the servers’ events', async () => {
  const ensemble = await Ensemble.start({ servers: 3 });
  ensemble.step('one is lost');
  await ensemble.kill(1);
  ensemble.hold(2, 3, { oneWay: true });
  ensemble.heal();
  const file = join(folder, 'a.film.gz');
  await ensemble.saveFilm(file, 'one of three');
  await ensemble.close();

  const film = await filmIn(file);
  expect(film).toMatchObject({ title: 'one of three', voterCount: 3, unreadCount: 0 });
  expect(listEvents(film)).toEqual([
    'start 1',
    'start 2',
    'start 3',
    'one is lost',
    'crash 1',
    'hold 2 > 3',
    'heal',
  ]);
  const states = film.records.flatMap(({ event }) => (event.type === 'state' ? event.state : []));
  expect(states).toContain('LEADING');
});

test.each([
  [true, 'asked for'],
  [false, 'not asked for'],
])('a film contains the data of nodes: %s, if %s', async (filmData) => {
  const ensemble = await Ensemble.start({ servers: 3, topics: ['packet'], filmData });
  const client = await ensemble.connect();
  await client.create('/lock', 'a secret');
  const file = join(folder, 'a.film.gz');
  await ensemble.saveFilm(file);
  await ensemble.close();

  const { records } = await filmIn(file);
  const payloads = records.flatMap(({ event }) => (event.topic === 'packet' ? [event.data] : []));
  const hasSecret = payloads.some((data) => Buffer.from(data ?? []).includes('a secret'));
  expect(payloads.length).toBeGreaterThan(0);
  expect(hasSecret).toBe(filmData);
});

test('a film has at most 10 MB, and keeps the newest events', async () => {
  const film = new EnsembleFilm(3, true, noTaps(), new SessionLabels());
  const lastMs = 60_000;
  for (let timeMs = 0; timeMs <= lastMs; timeMs++) {
    const data = randomBytes(256);
    const packet = { topic: 'packet', type: 'sent', packetType: PacketType.PROPOSAL } as const;
    const way = { connection: 1, peer: sid(2), offsetBytes: 0, zxid: zxid(1n) };
    const event = { ...packet, ...way, data, dataBytes: data.length };
    film.add({ sid: sid(1), timeMs, wallTimeMs: timeMs, sequence: timeMs, event });
  }
  const file = join(folder, 'a.film.gz');
  await film.save(file, 'a flood');
  expect((await stat(file)).size).toBeLessThan(10 * 1024 * 1024);
  const { records, missedCount } = await filmIn(file);
  expect(missedCount).toBeGreaterThan(lastMs / 2);
  expect(records.at(-1)?.sequence).toBe(lastMs);
});

test('a film drops its oldest rare events if they alone exceed 10 MB', async () => {
  const film = new EnsembleFilm(3, false, noTaps(), new SessionLabels());
  for (let count = 0; count < 7_200; count++) film.note(randomBytes(1_500).toString('base64'));
  film.note('the newest');
  const file = join(folder, 'a.film.gz');
  await film.save(file, 'many notes');
  expect((await stat(file)).size).toBeLessThan(10 * 1024 * 1024);
  const saved = await filmIn(file);
  expect(saved.records.length + saved.missedCount).toBe(7_201);
  expect(listEvents(saved).at(-1)).toBe('the newest');
});

interface Runner {
  readonly context: RunningTest;
  /** What the runner does before it runs the test's cleanup. */
  fail(): void;
}

/** How each runner reports a failed test. It calls `hooks` after the test's cleanup. */
const RUNNERS = {
  Vitest(hooks: (() => Promise<void>)[]): Runner {
    const errors: Error[] = [];
    const task = { name: 'no/such: lock', result: { errors } };
    return {
      context: { task, onTestFailed: (listener) => hooks.push(listener) },
      fail: () => errors.push(new Error('nobody has it')),
    };
  },
  'node:test'(hooks: (() => Promise<void>)[]): Runner {
    const context: RunningTest = {
      name: 'no/such: lock',
      passed: false,
      after: (listener) => hooks.push(async () => listener()),
    };
    return { context, fail: () => Object.assign(context, { error: new Error('nobody has it') }) };
  },
};

test.each(Object.entries(RUNNERS))(
  'a failed test in %s leaves a film with its name, and its cleanup below the failure',
  async (_, createRunner) => {
    vi.spyOn(process, 'cwd').mockReturnValue(folder);
    const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const hooks: (() => Promise<void>)[] = [];
    const runner = createRunner(hooks);
    const ensemble = await Ensemble.start({ test: runner.context });
    const zk = await ensemble.connect({ name: 'app' });
    runner.fail();
    await zk.close();
    await ensemble.close();
    for (const listener of hooks) await listener();

    const names = (await readdir(join(folder, 'tabkeeper-films'))).sort();
    const [file = '', text = ''] = names.map((name) => join(folder, 'tabkeeper-films', name));
    expect(names.join()).toMatch(/^(no-such-lock-[\w-]+)\.film\.gz,\1\.txt$/);
    const report = await readFile(text, 'utf8');
    expect(report.replaceAll(/^ +[\d.]+ s +/gm, '').split('\n')).toEqual([
      'What happened:',
      '--   start 1',
      'app  opened a session',
      '--   The test failed',
      'app  closed its session',
      '',
    ]);
    expect(said).toHaveBeenCalledWith(
      `${report}All steps: ${text}\nTo replay the ensemble's events: ${filmCommand(file)}\n`,
    );
    expect(listEvents(await filmIn(file))).toEqual([
      'start 1',
      'app: opened a session',
      'nobody has it',
      'app: closed its session',
    ]);
  },
);

test.each(['localhost', 'LOCALHOST', '127.0.0.1'])(
  'an error in a watcher of a client of %s fails the ensemble’s test',
  async (host) => {
    const hooks: (() => void)[] = [];
    const context = {
      onTestFailed: () => {},
      onTestFinished: (hook: () => void) => hooks.push(hook),
    };
    await using ensemble = await Ensemble.start({ test: context });
    const zk = await connect(ensemble.connectString.replace('127.0.0.1', host));
    await zk.exists('/a', () => expect.unreachable('in the watcher'));
    await zk.create('/a');
    await zk.close();
    expect(hooks[0]).toThrow('in the watcher');
  },
);

test('starting an ensemble fails if its test option is not a test’s context, and the error says what to do', async () => {
  await expect(Ensemble.start({ test: {} })).rejects.toThrow('ensemble.saveFilm(file)');
});

function noTaps(): TapWorld {
  const losses = new ArmedLosses({
    until: () => expect.unreachable(),
    labels: new SessionLabels(),
  });
  return { losses, clients: new ClientLog(() => 0) };
}
