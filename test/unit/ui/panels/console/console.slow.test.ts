import { expect, it, vi } from 'vitest';
import { askFourLetterWord } from '../../../../../src/client/fourLetterWord.ts';
import { Op, ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { sessionId } from '../../../../../src/core/wire/ids.ts';
import { ErrorCode, KeeperError } from '../../../../../src/core/wire/errorCodes.ts';
import { SimEnsemble } from '../../../../../src/platform/sim/ensemble.ts';
import type { Reconfigure } from '../../../../../src/ui/panels/console/command.ts';
import { ConsoleSession } from '../../../../../src/ui/panels/console/console.ts';
import { errorText } from '../../../../../src/ui/panels/console/printing.ts';
import type { LongWork } from '../../../../../src/ui/base/scheduling/longWork.ts';

/** A console with three real servers in virtual time, connected to the first. */
async function consoleOf(reconfigure?: Reconfigure) {
  const ensemble = new SimEnsemble({
    seed: 1,
    participantCount: 3,
    config: { fourLetterWordWhitelist: ['srvr', 'ruok'], reconfigEnabled: true },
  });
  const { simulation } = ensemble;
  ensemble.startAll();
  await ensemble.untilServing();
  const machine = ensemble.clientMachine().boot();
  const addresses = [1, 2, 3].map((sid) => ensemble.clientAddress(sid));
  const [home = ''] = addresses;
  const said: string[] = [];
  let quitCount = 0;
  /** Cancels the running command, and receives its progress. */
  let abort = new AbortController();
  const progress = vi.fn<LongWork['progress']>();
  const session = new ConsoleSession(
    {
      home,
      reconfigure,
      connect: (address) =>
        new ZooKeeper(machine, { addresses: [address], sessionTimeoutMs: 4_000 }),
      servers: () => addresses,
      ask: (address, word) => askFourLetterWord(machine, address, word),
    },
    {
      print: (line) => void said.push(line),
      printState: (line) => void said.push(`~ ${line}`),
      printStderr: (line) => void said.push(`! ${line}`),
      fail: (line) => void said.push(`! ${line}`),
      explain: (line) => void said.push(`? ${line}`),
      typed: () => {},
      quit: () => quitCount++,
      work: (_, task) => {
        abort = new AbortController();
        return task({ signal: abort.signal, progress });
      },
    },
  );
  /** Runs a command and returns its output, without empty lines. */
  const run = async (line: string): Promise<readonly string[]> => {
    said.length = 0;
    await simulation.settle(session.run(line));
    return said.filter((each) => each !== '');
  };
  return {
    ensemble,
    simulation,
    session,
    run,
    addresses,
    said,
    progress,
    cancel: () => abort.abort(),
    quits: () => quitCount,
  };
}

const CLOSED = ['~ WatchedEvent state:Closed type:None path:null zxid: -1'];
const NOT_CONNECTED = [
  'Not connected',
  '? This console’s session has ended. Type connect to open a new one.',
];

it('a console has its own session, and its ephemeral nodes are deleted when it closes', async () => {
  const { run } = await consoleOf();
  expect(await run('create -e /mine data')).toContain('! Created /mine');
  expect(await run('close')).toEqual(CLOSED);
  expect(await run('ls /')).toEqual(NOT_CONNECTED);
  await run('connect');
  expect(await run('ls /')).toContain('[zookeeper]');
});

it('a command waits for the one before it', async () => {
  const { session, run, addresses, simulation } = await consoleOf();
  await run('ls /');
  const lines = [`connect ${addresses[1] ?? ''}`, 'create /after', 'get /after -s'];
  await simulation.settle(Promise.all(lines.map((line) => session.run(line))));
  expect(await run('ls /')).toEqual(['[after, zookeeper]']);
});

it('connect moves to another server, and the prompt names the current one', async () => {
  const { run, session, addresses, simulation } = await consoleOf();
  const [first = '', second = ''] = addresses;
  expect(session.prompt).toBe(`[zk: ${first}(CONNECTING) 0]`);
  await run('ls /');
  await run(`connect ${second}`);
  expect(await run('ls /')).toContain('[zookeeper]');
  expect(session.prompt).toBe(`[zk: ${second}(CONNECTED) 3]`);
  await simulation.settle(session.end());
  expect(session.prompt).toBe(`[zk: ${second}(CLOSED) 3]`);
});

it('local commands work without a connection, and then print “Not connected” as zkCli does', async () => {
  const { run } = await consoleOf();
  await run('close');
  expect((await run('history')).slice(-2)).toEqual(NOT_CONNECTED);
  expect(await run('version')).toEqual(NOT_CONNECTED);
  for (const [typed, advice] of [
    ['nothing', 'Type help for a list.'],
    ['x', 'Type help for a list.'],
    ['craete', 'Did you mean create?'],
    ['sl', 'Did you mean ls?'],
    ['getacl', 'Did you mean getAcl?'],
    ['histry', 'Did you mean history?'],
  ])
    expect(await run(`${typed} /a`)).toEqual([`! Command not found: ${typed}. ${advice}`]);
});

it.each(['quit', 'exit'])('%s resets the console to its initial state', async (name) => {
  const { run, quits, session, addresses } = await consoleOf();
  const [first = '', second = ''] = addresses;
  await run(`connect ${second}`);
  await run('create -e /mine');
  expect(await run(name)).toEqual(CLOSED);
  expect(quits()).toBe(1);
  expect(session.prompt).toBe(`[zk: ${first}(CONNECTING) 0]`);
  expect(await run('ls /')).toContain('[zookeeper]');
});

it('a user sends four-letter words to one server, to several, to all, or as with nc', async () => {
  const { run, addresses } = await consoleOf();
  const [first = '', second = '', third = ''] = addresses;
  expect(await run('4lw ruok')).toEqual(['imok']);
  expect(await run('4lw ruok all')).toEqual([
    `${first}:`,
    'imok',
    `${second}:`,
    'imok',
    `${third}:`,
    'imok',
  ]);
  const [host = '', port = ''] = second.split(':');
  expect(await run(`echo srvr | nc ${host} ${port}`)).toContainEqual(
    expect.stringMatching(/^Mode: /),
  );
  for (const pipe of [
    `echo -n "ruok" | nc -q1 ${second.replace(':', ' ')}`,
    `echo 'ruok'|nc ${second.replace(':', ' ')}`,
  ]) {
    expect(await run(pipe)).toEqual(['imok']);
  }
  expect(await run('4lw foob')).toEqual([`! ${first} did not reply to foob`]);
  expect(await run('4lw mntr')).toEqual([
    'mntr is not executed because it is not in the whitelist.',
  ]);
  expect(await run('4lw')).toEqual([expect.stringContaining('! 4lw word')]);
});

it('a rejected login ends the session, and only the connection event reports it', async () => {
  const { run } = await consoleOf();
  const refused = '~ WatchedEvent state:AuthFailed type:None path:null zxid: -1';
  for (const line of ['addauth digest', 'addauth foo bar']) {
    expect((await run(line)).at(-1)).toBe(refused);
    expect(await run('ls /')).toEqual(NOT_CONNECTED);
    await run('connect');
  }
});

it('the console refuses data larger than servers accept, and names both sizes', async () => {
  const { run } = await consoleOf();
  expect((await run(`create /large ${'x'.repeat(0x100000)}`)).at(-1)).toMatch(
    /the request takes \d+ bytes, and servers accept \d+;/,
  );
});

it('the console parses versions and TTLs as Java parses numbers', async () => {
  const { run } = await consoleOf();
  await run('create /a first');
  for (const text of ['""', '0x0', '1e0', '2147483648']) {
    expect((await run(`set -v ${text} /a second`)).at(-1)).toMatch(/^! For input string: /);
  }
  for (const text of ['""', '0x10', '1e3', '99999999999999999999']) {
    expect(await run(`create -t ${text} /b`)).toEqual(['! -t argument must be a long value']);
  }
  expect(await run('get /a')).toEqual(['first']);
  expect(await run('set -v +0 /a second')).toEqual([]);
});

it('the console names a server that does not answer, and shows the answers of the others', async () => {
  const { ensemble, run, addresses } = await consoleOf();
  const [, second = '', third = ''] = addresses;
  ensemble.crash(2);
  expect(await run(`4lw ruok ${second},${third}`)).toEqual([
    `${second}:`,
    expect.stringContaining(`! ${second} cannot be asked`),
    `${third}:`,
    'imok',
  ]);
});

it('setting a quota writes two nodes, and deleting it removes them', async () => {
  const { run } = await consoleOf();
  await run('create /app');
  expect(await run('setquota -n 3 /app')).toEqual([]);
  expect(await run('get /zookeeper/quota/app/zookeeper_limits')).toEqual([
    'count=3,bytes=-1=;byteHardLimit=-1;countHardLimit=-1',
  ]);
  expect(await run('listquota /app')).toContain('Output stat for /app count=1,bytes=0');
  await run('delquota /app');
  expect(await run('ls /zookeeper/quota')).toEqual(['[]']);
});

it('the console completes commands and four-letter words', async () => {
  const { session, simulation } = await consoleOf();
  const completed = (line: string): Promise<readonly string[]> =>
    simulation.settle(session.complete(line));
  expect(await completed('4lw m')).toEqual(['4lw mntr ']);
  expect(await completed('setq')).toEqual(['setquota ']);
  expect(await completed('get /zoo')).toEqual(['get /zookeeper']);
});

it('removing watches prints an event for each kind', async () => {
  const { run } = await consoleOf();
  for (const line of ['create /app', 'ls -w /app', 'get -w /app', 'addWatch /app']) await run(line);
  const removed = ['Data', 'Child', 'Persistent'].flatMap((kind) => [
    'WATCHER::',
    `WatchedEvent state:SyncConnected type:${kind}WatchRemoved path:/app zxid: -1`,
  ]);
  expect(await run('removewatches /app')).toEqual(removed);
  expect(await run('removewatches /app')).toEqual(['! KeeperErrorCode = No such watcher for /app']);
});

it('the console lists more children than a function call can take as arguments', async () => {
  const { ensemble, simulation, session, run, addresses, said } = await consoleOf();
  const [address = ''] = addresses;
  const writer = new ZooKeeper(ensemble.clientMachine().boot(), {
    addresses: [address],
    sessionTimeoutMs: 4_000,
  });
  const CHILD_COUNT = 130_000;
  await simulation.settle(writer.create('/many'));
  for (let at = 0; at < CHILD_COUNT; at += 5_000) {
    const names = Array.from({ length: 5_000 }, (_, index) => `/many/${at + index}`);
    await simulation.settle(writer.multi(names.map((name) => Op.create(name))));
  }
  await run('ls /zookeeper');
  const listing = session.run('ls -R /many');
  // The list has all these children first, then the nodes below each.
  const listed = async (): Promise<void> => {
    while (said.length <= CHILD_COUNT) await simulation.sleep(10);
  };
  await simulation.settle(Promise.race([listing, listed()]));
  expect(said.length).toBeGreaterThan(CHILD_COUNT);
});

it('deleteall removes a subtree in multis of the given size, and reports its progress', async () => {
  const { run, progress } = await consoleOf();
  await run('create /app');
  for (const name of ['a', 'b', 'c']) await run(`create /app/${name}`);
  await run('create /app/a/below');
  progress.mockClear();
  expect(await run('deleteall -b 2 /app')).toEqual([]);
  expect(progress.mock.calls.filter(([, total]) => total !== undefined)).toEqual([
    [0, 5],
    [2, 5],
    [4, 5],
    [5, 5],
  ]);
  expect(await run('ls /')).toEqual(['[zookeeper]']);
});

it('a user can cancel deleteall midway, and it reports how far it got', async () => {
  const { run, progress, cancel } = await consoleOf();
  await run('create /app');
  for (const name of ['a', 'b', 'c']) await run(`create /app/${name}`);
  progress.mockImplementation((done, total) => {
    if (done === 2 && total !== undefined) cancel();
  });
  expect(await run('deleteall -b 1 /app')).toEqual([
    '! Cancelled at 2 of 4. Requests already sent may still be applied.',
  ]);
  expect(await run('getAllChildrenNumber /app')).toEqual(['1']);
});

it('a user can stop a command that waits for a server, and the commands queued behind it', async () => {
  const { ensemble, session, simulation, run, said, cancel } = await consoleOf();
  await run('ls /');
  for (const sid of [1, 2, 3]) ensemble.crash(sid);
  await simulation.sleep(100);
  said.length = 0;
  const lines = [session.run('create /late'), session.run('quit')];
  await simulation.sleep(100);
  cancel();
  await Promise.all(lines);
  expect(said.filter((line) => line.startsWith('! '))).toEqual([
    '! Cancelled. Requests already sent may still be applied.',
    '! Not run: quit',
  ]);
  expect(await run('history')).toContain('1 - create /late');
});

it.each([
  [ErrorCode.BadVersion, 'version No is not valid : '],
  [ErrorCode.BadArguments, 'Arguments are not valid : '],
  [ErrorCode.ConnectionLoss, 'KeeperErrorCode = ConnectionLoss'],
  [
    ErrorCode.ReconfigInProgress,
    'Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)',
  ],
  [
    ErrorCode.NewConfigNoQuorum,
    'No quorum of new config is connected and up-to-date with the leader of last committed config - try invoking reconfiguration after new servers are connected and synced',
  ],
])(
  'reconfig prints a room’s refusal %i as zkCli does, and then explains it',
  async (code, words) => {
    const { run } = await consoleOf(() => Promise.resolve({ code, text: 'The reason.' }));
    await run('ls /');
    expect(await run('reconfig -remove 3')).toEqual([`! ${words}\nThe reason.`]);
  },
);

it('reconfig prints only the reason for a refusal that ZooKeeper does not have', async () => {
  const { run } = await consoleOf(() => Promise.resolve({ text: 'The reason.' }));
  await run('ls /');
  expect(await run('reconfig -remove 3')).toEqual(['! The reason.']);
});

it('reconfig prints a server’s refusal without a path, as zkCli does', async () => {
  const { run } = await consoleOf();
  await run('ls /');
  expect(await run('reconfig -remove 3')).toEqual(['! Insufficient permission : ']);
});

it('a write over a hard quota fails with zkCli’s words', () => {
  const error = new KeeperError(ErrorCode.QuotaExceeded, '/q');
  expect(errorText(error)).toBe('Quota has exceeded : /q');
});

it.each([
  [`set /a '{"a": true}'`, []],
  ['create /b x world:anyone:r', []],
  ['delete /a 7', ['7']],
  ['get /a true', []],
  ['getEphemerals /a', []],
  ['addauth digest a:b', []],
  ['deleteall /a /b', ['/b']],
  ['printwatches on off', ['off']],
])('says which arguments of %s it ignores', async (line, ignored) => {
  const { run } = await consoleOf();
  await run('create /a');
  expect((await run(line)).flatMap((each) => /^\? Ignored “(.*)”/.exec(each)?.[1] ?? [])).toEqual(
    ignored,
  );
});

it.each([
  'set /a {"a": true}',
  'set /a "unclosed word',
  'create /a/b x world:anyone:r y z',
  'create /a/b {"a": true}',
])('refuses %s, which would lose a part of the value, and shows how to quote it', async (line) => {
  const { run } = await consoleOf();
  await run('create /a old');
  expect((await run(line)).join('\n')).toContain(`${line.split(' ')[0]} /config '{"a": true}'`);
  expect([await run('get /a'), await run('ls /a')]).toEqual([['old'], ['[]']]);
  await run(`set /a '{"a": true}'`);
  expect(await run('get /a')).toEqual(['{"a": true}']);
});

it('deletes znodes whose paths together exceed the limit of a request', async () => {
  const { run } = await consoleOf();
  await run('create /a');
  for (let at = 0; at < 12; at++) await run(`create /a/${at}${'x'.repeat(80_000)}`);
  await run(`create /a/0${'x'.repeat(80_000)}/below`);
  await run(`create /a/1${'x'.repeat(80_000)}/below`);
  expect(await run('deleteall /a')).toEqual([]);
  expect(await run('ls /')).toEqual(['[zookeeper]']);
});

it('explains a version conflict in a second line', async () => {
  const { run } = await consoleOf();
  await run('create /a');
  expect(await run('set -v 3 /a x')).toEqual([
    '! version No is not valid : /a',
    expect.stringMatching(/^\? .*dataVersion is not the number that you gave/),
  ]);
});

it.each([
  ['set /a x', true],
  ['get /a', false],
])(
  'after "%s" has lost its connection, explains that the outcome is unknown: %s',
  async (line, isWrite) => {
    const { run, ensemble } = await consoleOf();
    await run('create /a');
    ensemble.crash(1, 'silent');
    const output = (await run(line)).join('\n');
    expect(output).toContain('ConnectionLoss');
    expect(output.includes('may or may not have happened')).toBe(isWrite);
  },
);

it('after its session has expired, says how to get a new one', async () => {
  const { run, said, ensemble, simulation } = await consoleOf();
  await run('create -e /mine');
  const owner = (await run('stat /mine')).join().match(/ephemeralOwner = (\w+)/)?.[1] ?? '';
  said.length = 0;
  ensemble.expireSession(sessionId(BigInt(owner)));
  await simulation.sleep(5_000);
  expect(said).toEqual(
    ['Disconnected', 'Expired'].map(
      (state) => `~ WatchedEvent state:${state} type:None path:null zxid: -1`,
    ),
  );
  expect(await run('ls /')).toEqual([
    'Not connected',
    expect.stringMatching(/^\? .* expired\. Type connect/),
  ]);
  await run('connect');
  expect(await run('ls /')).toContain('[zookeeper]');
});
