/** The parts of `tabkeeper explore` that start no command. test/interop/explore runs the rest. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { failureKey } from '../../../../../../src/extras/simulate/node/explore/failureKey.ts';
import { readOptions } from '../../../../../../src/extras/simulate/node/explore/options.ts';
import { FaultProxy } from '../../../../../../src/extras/simulate/node/explore/proxy.ts';
import { findDeadlineMs } from '../../../../../../src/extras/simulate/node/explore/run.ts';
import { RunFilm } from '../../../../../../src/extras/simulate/node/explore/runFilm.ts';
import { RunLog } from '../../../../../../src/extras/simulate/node/explore/runLog.ts';
import {
  formatReplay,
  parseReplay,
  planFaults,
  RequestCounter,
} from '../../../../../../src/extras/simulate/node/explore/targets.ts';
import { describeWaits } from '../../../../../../src/extras/simulate/node/explore/waits.ts';
import { Watches } from '../../../../../../src/extras/simulate/node/explore/watches.ts';
import {
  connect,
  CreateMode,
  Op,
  type ZooKeeper,
} from '../../../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../../../src/testing/ensemble.ts';
import { CommandProcess } from '../../../../../../src/extras/simulate/node/explore/commandProcess.ts';

test.for([
  ['pytest', 'needs a command after --'],
  ['--jobs 0 -- x', '--jobs is "0"'],
  ['--runs 1e3 -- x', '--runs is "1e3"'],
  ['--timeout 5ms -- x', 'a number of seconds'],
  ['--port 65535 -- x', '--port is "65535"'],
  ['--port 2181 --jobs 2 -- x', '--port needs --jobs 1'],
  ['--faults expire,pause -- x', '--faults has no "pause"'],
  ['--set snapCount -- x', 'key=value'],
  ['--set colour=red -- x', 'no such setting'],
  ['--replay v1\tdisconnect\t1:exists#1 -- x', 'cannot be read'],
  ['--replay v2 -- x', 'cannot be read'],
] as const)('refuses %s', ([line, message]) => {
  expect(() => readOptions(line.split(' '), {})).toThrow(message);
});

test('options after -- belong to the command, and expiry and crashes are opt-in', () => {
  const command = ['make', '--jobs', '4', '--', 'x'];
  expect(readOptions(['--', ...command], {})).toMatchObject({
    command,
    jobs: 1,
    faults: ['lostReply', 'lostRequest'],
  });
});

test('writes are tried first, and each session has its own targets', () => {
  const counter = new RequestCounter();
  const requests = [
    ['A', 'exists'],
    ['A', 'create'],
    ['A', 'create'],
    ['B', 'create'],
  ].map(([client = '', method = '']) => ({
    ...counter.next(client, method, `/n-${crypto.randomUUID()}`),
    isWrite: method === 'create',
  }));
  expect(
    planFaults(requests, ['expire']).map(({ kind, request }) =>
      formatReplay({ kind, target: request.byPath }),
    ),
  ).toEqual([
    'v1 expire 1:create#1 /n-*',
    'v1 expire 2:create#1 /n-*',
    'v1 expire 1:create#2 /n-*',
    'v1 expire 1:exists#1 /n-*',
  ]);
});

test('a replay value is safe in double quotes, and reads back', () => {
  const { byPath: target } = new RequestCounter().next('A', 'create', '/é "$(x)`!%\\');
  const fault = { kind: 'lostReply', target } as const;
  expect(formatReplay(fault)).toBe('v1 lostReply 1:create#1 /é*x*');
  expect(parseReplay(formatReplay(fault))).toEqual(fault);
});

test('failures are equal if they differ only in timings, ids and client logs', () => {
  const key = (...output: string[]): string => failureKey({ exit: 1, output, waits: [] });
  const twice = key('assert 3 == 2 on port 40123', '1 failed in 0.31s');
  expect(key('WARNING socket error', 'assert 3 == 2 on port 51234', '1 failed in 1.20s')).toBe(
    twice,
  );
  expect(key('assert 1 == 2 on port 40123', '1 failed in 0.31s')).not.toBe(twice);
});

test('a derived timeout waits for a disconnected session to expire, and --timeout does not', () => {
  const log = new RunLog(parseReplay('v1 lostReply 1:sync#1'));
  const session = log.findOrAddSession(1n, 30_000, false);
  log.addCall(session, { method: 'sync', subject: '/' });
  log.injected('');
  const deadlineMs = (...flags: string[]): number =>
    findDeadlineMs(0, log, { options: readOptions([...flags, '--', 'x'], {}), timeoutMs: 5_000 });
  expect(deadlineMs()).toBe(70_000);
  expect(deadlineMs('--timeout', '5')).toBe(5_000);
  session.watches = new Watches();
  expect(deadlineMs()).toBe(5_000);
  log.lastExpiryMs = 30_000;
  expect(deadlineMs()).toBe(35_000);
});

test('waits cover restored watches, watches on children, and sessions that poll', async () => {
  const ensemble = await Ensemble.start();
  const log = new RunLog(parseReplay('v1 lostReply 1:multi#1'));
  const proxy = new FaultProxy(ensemble, log, new RunFilm());
  onTestFinished(() => proxy.close().then(() => ensemble.close()));
  await proxy.start(0);
  const open = async (): Promise<ZooKeeper> => {
    const zk = await connect(proxy.hosts, { maxReconnectPauseMs: 10 });
    onTestFinished(() => zk.close());
    return zk;
  };
  const [poller, member, waiter] = [await open(), await open(), await open()];
  await poller.exists('/group', () => {});
  await member.create('/group');
  await member.create('/group/a', '', { mode: CreateMode.EPHEMERAL });
  await member.getChildren('/group', () => {});
  await poller.exists('/group/a');
  await waiter.exists('/ready', () => {});
  await expect(waiter.multi([Op.delete('/missing')])).rejects.toThrow('ConnectionLoss');
  await waiter.sync();

  expect(log.targetCall?.lostReply?.ok).toBe(false);
  expect(await describeWaits(log, ensemble)).toEqual([
    'Client 3 waits for `/ready`, which does not exist.',
    'Client 1 has no watch, and last called `exists` for `/group/a`, which belongs to Client 2.',
    'Client 2 waits for the children of `/group`, of which `a` is its own znode.',
  ]);
});

test('on Windows, a batch file is refused with the command that runs it', () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  expect(() => new CommandProcess(['mvnw.cmd', 'test'], {})).toThrow('cmd /c mvnw.cmd');
});
