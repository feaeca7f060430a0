/** `tabkeeper explore` as its users run it, on the small programs of scenarios.mjs. */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readFilm } from '../../../src/events/recording/film/film.ts';
import { reservePorts } from '../frame/ports.ts';
import { exploreJson, ExploreProcess } from './exploreProcess.ts';

const SCENARIOS = fileURLToPath(new URL('scenarios.mjs', import.meta.url));
const scenario = (...args: string[]): string[] => [process.execPath, SCENARIOS, ...args];

async function logOfPass(name: string, ...options: string[]): Promise<string[]> {
  const explore = new ExploreProcess(scenario(name), ...options);
  const { status, stdout, stderr } = await explore.ended;
  expect(status, stdout + stderr).toBe(0);
  return explore.log;
}

describe('a failure', () => {
  test('is reported once, with its account, output, replay value and film', async () => {
    const explore = new ExploreProcess(scenario('counter'), '--runs', '5');
    const { status, stdout, stderr } = await explore.ended;
    const [film = ''] = /\S+\.film\.gz/.exec(stdout) ?? [];
    expect(stdout.replace(film, 'FILM')).toMatchInlineSnapshot(`
      "Run 2 failed, and the failure repeated in 2 of 2 reruns.

        1. Client 1 sets \`/n\` to \`"1"\`.
        2. Client 1's connection breaks before the reply arrives. The write is committed, but the call fails with \`ConnectionLoss\`.
        3. Client 1 reads \`"1"\` from \`/n\`.
        4. Client 1 tries again and sets \`/n\` to \`"2"\`.
        5. The program reads \`"3"\` from \`/n\`.
        6. The command exits with status 3.

      Last output:
        two increments give 3

      To repeat this run, add --replay "v1 lostReply 1:setData#1 /n"
      To watch it: npx --no-install tabkeeper show FILM

      1 other fault caused the same failure as run 2:
        --replay "v1 lostReply 1:setData#2 /n"

      1 distinct failure in 5 runs. Injected 4 of 8 possible faults: 2 lostReply, 2 lostRequest.
      To try them all, add --runs 9
      "
    `);
    expect(status).toBe(1);
    expect(stderr).toContain('Run 3 of 5: lostRequest at setData /n\n');
    const { records } = readFilm(String(gunzipSync(readFileSync(join(explore.folder, film)))));
    const events = records.map(({ event }) => (event.type === 'note' ? event.text : event.type));
    expect(events.join()).toMatch(/committed.*Client 1's connection breaks.*committed.*status 3/);
  });

  test('that is a hang says what each session waits for, and who owns it', async () => {
    const { failures } = await exploreJson(scenario('deadlock'), '--runs', '2');
    expect(failures).toMatchObject([{ exit: 'timeout', repeated: 2 }]);
    expect(failures[0]?.account.slice(-2)).toEqual([
      'Client 1 waits for `/lock/n-0000000000`, which is its own znode.',
      'Client 2 waits for `/lock/n-0000000001`, which belongs to Client 1.',
    ]);
  });

  test('repeats although sessions swap places and paths contain UUIDs', async () => {
    const { failures } = await exploreJson(scenario('swapping'), '--faults', 'lostReply');
    expect(failures).toMatchObject([
      { repeated: 2, replay: 'v1 lostReply 1:exists#1 /careless-*', sameFailure: [] },
    ]);
  });

  test('that does not repeat says so', async () => {
    const { stdout } = await new ExploreProcess(scenario('failsOnce'), '--runs', '2').ended;
    expect(stdout).toContain('repeated in 0 of 2 reruns.\nIt depends on timing');
  });

  test('is grouped across parallel jobs', async () => {
    const report = await exploreJson(scenario('counter'), '--jobs', '2', '--faults', 'lostReply');
    expect(report.faults).toMatchObject({ possible: 4, injected: 4 });
    expect(report.failures).toMatchObject([{ repeated: 2, sameFailure: [expect.any(String)] }]);
  });
});

describe('faults', () => {
  test('reach a random path, and count only if they were injected', async () => {
    const { status, stdout } = await new ExploreProcess(
      scenario('varying'),
      '--faults',
      'lostReply',
    ).ended;
    expect(stdout).toContain(
      'No failure in 3 runs. Injected 1 of 2 possible faults: 1 lostReply.\nMissed 1 fault',
    );
    expect(status).toBe(0);
  });

  test.for([
    ['lostRequest', 'a,zookeeper'],
    ['lostReply', 'a,b,zookeeper'],
  ])('%s hits exactly its request in a pipeline', async ([kind, created]) => {
    const log = await logOfPass('pipelined', '--replay', `v1 ${kind} 1:create#1 /b`);
    expect(log[1]).toBe(`fulfilled,rejected,rejected ${created}`);
  });

  test('expire cuts the client off before its znodes are deleted', async () => {
    expect(await logOfPass('expiry', '--faults', 'expire', '--runs', '2')).toEqual([
      'disconnected',
      'deleted',
      'expired',
    ]);
  });

  test('crashLeader causes an election that admin sessions do not notice', async () => {
    expect(await logOfPass('busyAdmin', '--faults', 'crashLeader')).toEqual(['epoch 1', 'epoch 2']);
  });
});

describe('a waiting client', () => {
  const options = ['--faults', 'disconnect'];

  test('passes if it restores its watch, and the report names the kinds that were off', async () => {
    const { stdout } = await new ExploreProcess(scenario('oneTimeWatch'), ...options).ended;
    expect(stdout).toContain(
      'No failure in 3 runs. Injected 2 of 2 possible faults: 2 disconnect.\nNot tried: lostReply, lostRequest, crashLeader, expire. To try every kind, add --faults all',
    );
  });

  test('with a persistent watch misses only a change during the outage', async () => {
    const { failures } = await exploreJson(scenario('persistentWatch'), ...options);
    expect(failures).toMatchObject([
      { replay: 'v1 disconnect:during 1:addWatch#1 /config', repeated: 2, sameFailure: [] },
    ]);
    expect(failures[0]?.account.join()).not.toContain('never set again');
  });

  test('that loses its watch is shown with it, and closing with xid 0 is not an expiry', async () => {
    const { failures } = await exploreJson(
      scenario('forgetsWatch'),
      '--replay',
      'v1 disconnect:after 1:exists#1 /a',
    );
    expect(failures[0]?.account).toEqual([
      'Client 1 finds that `/a` does not exist.',
      "Client 1's connection breaks while it watches `/a`.",
      "Client 1's watch on `/a` ends with that connection, and is never set again.",
      'The program creates `/a`.',
      'The command exits with status 1.',
    ]);
  });
});

test('an account includes the NoAuth of a new session', async () => {
  const { failures } = await exploreJson(
    scenario('forgetsCredentials'),
    '--replay',
    'v1 lostReply 1:getData#1',
  );
  expect(failures[0]?.account).toContain(
    'Client 2 calls `getData /secret`, which fails with `NoAuth`.',
  );
});

describe('addresses', () => {
  const options = ['--runs', '1', '--set', 'maxSessionTimeout=12345'];

  test('{hosts} and /zookeeper/config name the proxy, which passes on four-letter words', async () => {
    expect(await exploreJson(scenario('addresses', '{hosts}', '--help'), ...options)).toMatchObject(
      { outcome: 'passed', error: null },
    );
  });

  test('--port serves a hard-coded address in every run', async () => {
    const block = await reservePorts();
    onTestFinished(() => block.release());
    const port = String(block.ports[0]);
    const report = await exploreJson(
      scenario('pipelined', `127.0.0.1:${port}`),
      '--port',
      port,
      '--runs',
      '2',
    );
    expect(report).toMatchObject({ outcome: 'passed', error: null, faults: { injected: 1 } });
  });

  test('a port that is in use is an error', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const { error } = await exploreJson(['true'], '--port', String(port));
    expect(error).toContain(`Cannot listen on port ${port}`);
  });
});

test.for<[string, string[], ...string[]]>([
  ['needs a command', []],
  ['"no-such-command" was not found', ['no-such-command']],
  ['The command never connected', ['true']],
  ['connected only to ZOOKEEPER_ADMIN_HOSTS', scenario('adminOnly')],
  ['connects with TLS', scenario('tls')],
  ['passed at first, but now fails without any fault', scenario('passesOnce')],
  ['No fault could be injected', scenario('cached'), '--runs', '2'],
  ['did not make the request', scenario('counter'), '--replay', 'v1 lostReply 1:delete#1'],
])('exits with 2 and says: %s', async ([message, command, ...options]) => {
  expect(await new ExploreProcess(command, ...options).ended).toEqual({
    status: 2,
    stdout: '',
    stderr: expect.stringContaining(message),
  });
});

test('a command that fails without faults is shown with the end of its output, as plain text', async () => {
  const { status, stderr } = await new ExploreProcess(scenario('noisy')).ended;
  expect(stderr).toMatch(/fails without any fault\. .*\n {2}the end\\u0008\n$/s);
  expect(stderr.length).toBeLessThan(1_000);
  expect(status).toBe(2);
});

describe('no process is left behind', () => {
  /** A killed orphan stays a zombie in a container without an init process. */
  const running = (pids: readonly string[]): string[] =>
    spawnSync('ps', ['-o', 'stat=', '-p', pids.join()], { encoding: 'utf8' }).stdout.match(
      /^\s*[^Z\s]/gm,
    ) ?? [];

  test('by Ctrl+C', async () => {
    const explore = new ExploreProcess(scenario('stubborn'));
    await expect.poll(() => running(explore.log), { timeout: 60_000 }).toHaveLength(3);
    explore.child.kill('SIGINT');
    expect(await explore.ended).toMatchObject({
      status: 130,
      stdout: expect.stringContaining('interrupted'),
    });
    await expect.poll(() => running(explore.log)).toEqual([]);
  });

  test('by a timeout', async () => {
    const explore = new ExploreProcess(
      ['sh', '-c', 'sleep 300 & echo $! > log; wait'],
      '--timeout',
      '1',
    );
    expect((await explore.ended).stderr).toContain('still running after');
    await expect.poll(() => running(explore.log)).toEqual([]);
  });

  test('by a command that exits before its child', async () => {
    const explore = new ExploreProcess(scenario('leavesChild'));
    await explore.ended;
    await expect.poll(() => running(explore.log)).toEqual([]);
  });
});
