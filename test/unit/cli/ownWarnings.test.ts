/** `diagnose` recognises every warning and error that our own server logs. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, test } from 'vitest';
import { type LogMessage, logMessagesFor } from '../../../src/cli/logMessages.ts';
import { RefusalLog } from '../../../src/cli/refusalLog.ts';
import { log } from '../../../src/cli/serverLog.ts';
import type { ProbeEvent, StateCause } from '../../../src/core/ports/probe.ts';
import { epoch, sid, zxid } from '../../../src/core/wire/ids.ts';
import type { CauseKind, Finding } from '../../../src/extras/diagnose/incident.ts';
import { IncidentHost } from '../../../src/extras/diagnose/incidentHost.ts';
import { LogReader } from '../../../src/extras/diagnose/logReader.ts';

const SOURCE = join(import.meta.dirname, '../../../src');
const [ONE, TWO] = [sid(1), sid(2)];
const read = (file: string): string => readFileSync(join(SOURCE, file), 'utf8');

/** Renders the string in `file` that contains `words`. Its placeholders get the `values`, and then a 2. */
function render(file: string, words: string, ...values: readonly string[]): string {
  const line = read(file)
    .split('\n')
    .find((each) => each.includes(words) && !/^\s*(?:\/\/|\/?\*)/.test(each));
  const literal = line?.match(/`[^`]*`|'[^']*'|"[^"]*"/g)?.find((each) => each.includes(words));
  if (literal === undefined) throw new Error(`${file} has no string with "${words}"`);
  const left = [...values];
  return literal.slice(1, -1).replace(/\$\{[^}]*\}/g, () => left.shift() ?? '2');
}

const at =
  (level: LogMessage['level'], source: string) =>
  (text: string): LogMessage => ({ level, source, text });
const [peerWarning, ownWarning, ownError, roomWarning] = [
  at('WARN', 'QuorumPeer'),
  at('WARN', 'tabkeeper'),
  at('ERROR', 'tabkeeper'),
  at('WARN', 'room'),
];

const CAUSES: readonly StateCause[] = [
  { kind: 'leaderLost', leader: TWO, reason: 'nothing arrived for 10000 ms' },
  { kind: 'leaderLost', leader: TWO, reason: 'the log cannot be truncated to 0x1' },
  { kind: 'olderEpoch', leader: TWO, epoch: epoch(1), acceptedEpoch: epoch(2) },
  {
    kind: 'steppedDown',
    synced: [ONE],
    voterCount: 3,
    reason: 'too few',
    syncLimitTicks: 5,
    tickTimeMs: 2_000,
  },
  { kind: 'epochNotAgreed', reason: 'server 2 is ahead' },
];
const EVENTS: readonly ProbeEvent[] = [
  ...CAUSES.map((cause) => ({ topic: 'peer', type: 'state', state: 'LOOKING', cause }) as const),
  ...(['configuration', 'disk', 'clientPort', 'electionPort'] as const).map(
    (cause) => ({ topic: 'peer', type: 'stopped', cause, reason: 'it cannot go on' }) as const,
  ),
  ...(['missing', 'full', 'fenced', 'failed', 'corrupt', 'incomplete'] as const).flatMap((kind) =>
    ['', 'log.1'].map(
      (file) => ({ topic: 'storage', type: 'failed', kind, file, message: 'EIO' }) as const,
    ),
  ),
  { topic: 'election', type: 'notReached', peer: TWO, address: 'zk2:3888', reason: 'no route' },
  { topic: 'election', type: 'ignored', from: TWO, reason: '', unknownLeader: sid(4) },
  { topic: 'zab', type: 'learnerDropped', learner: TWO, reason: 'it closed the connection' },
  {
    topic: 'zab',
    type: 'upToDate',
    leader: TWO,
    epoch: epoch(1),
    zxid: zxid(1n),
    hasDiverged: true,
  },
  { topic: 'storage', type: 'snapshotRejected', file: 'snapshot.1', reason: 'it ends early' },
  { topic: 'storage', type: 'digestMismatch', zxid: zxid(1n), expected: 1n, actual: 2n },
  { topic: 'room', type: 'problem', message: 'A member sent a message that cannot be read.' },
];

function listRefusals(): readonly LogMessage[] {
  const details = [
    ['too_many_connections', render('core/server/serverCnxnFactory.ts', 'maxClientCnxns allows')],
    ['malformed_frame', render('core/server/serverCnxn.ts', 'it sent a frame of', '2000000')],
    ['malformed_frame', render('core/server/serverCnxn.ts', 'malformed request:')],
    ['malformed_frame', render('core/server/serverCnxn.ts', 'it speaks', 'HTTP', '1195725856')],
    ['auth_failed', render('core/server/clientAuthentication.ts', 'it did not authenticate')],
    ['auth_failed', render('core/server/clientAuthentication.ts', '`SASL authentication failed')],
    ['auth_failed', render('core/server/zooKeeperServer.ts', 'its credentials are')],
    ['failed_handshake', render('platform/node/tls/tlsErrors.ts', 'its certificate has expired')],
  ];
  const reasons = [...read('cli/refusalLog.ts').matchAll(/^ +\[?'([a-z_]+)',/gm)];
  expect(reasons.length).toBeGreaterThan(7);
  const closed = { topic: 'connection', type: 'closed', connection: 1, remote: 'h:1' } as const;
  return [
    ...[...reasons.map(([, reason]) => [reason]), ...details].map(
      ([reason = '', detail]) =>
        ({ ...closed, port: 'client', by: 'us', reason, ...(detail && { detail }) }) as const,
    ),
    ...(['election', 'quorum'] as const).map(
      (port) => ({ ...closed, port, by: 'fault', reason: 'malformed packet' }) as const,
    ),
  ].flatMap((event) =>
    new RefusalLog({ now: () => 0 }).linesFor(event).map(at('WARN', 'ServerCnxn')),
  );
}

const FOLDER = '/data/superseded-1 (1.0 KiB)';
const KEEPER = 'core/storage/historyKeeper.ts';
const MAIN = 'cli/serverMain.ts';
const kept = (text: string): string => render(KEEPER, 'The old files are in', text, FOLDER);
const PURGED = render('core/storage/keptFolders.ts', 'Purged the old', FOLDER);

/** Healthy servers log these too. */
const HARMLESS: readonly LogMessage[] = [
  peerWarning(kept(render(KEEPER, 'takes this server from', 'SNAP', '0x1', '0x2'))),
  peerWarning(kept(render(KEEPER, 'has replaced the data'))),
  peerWarning(render('core/server/oversizedClose.ts', 'do not fit', '0x1', '20000')),
  peerWarning(render('cli/repeatedLines.ts', 'Suppressing repeated')),
  at('WARN', 'ServerCnxn')(render('cli/refusalLog.ts', 'more connections')),
  ownWarning(`zoo.cfg: ${render('core/config/zooCfg.ts', 'cannot tolerate a failure')}`),
  at(
    'WARN',
    'ServerCnxn',
  )(`Refused a client at h: ${render('core/server/serverCnxnFactory.ts', 'it did not ask')}`),
  roomWarning('All faults of server 1 are over.'),
];

const OTHERS: readonly LogMessage[] = [
  ...EVENTS.flatMap((event) => logMessagesFor(event, ONE)).filter(({ level }) => level !== 'INFO'),
  ...listRefusals(),
  ...[
    render('core/election/electionListener.ts', 'will keep trying'),
    `the leader committed a new configuration at 0x2; ${render('core/quorum/learner/learner.ts', 'because reconfigEnabled')}`,
    render('core/quorum/leader/learnerCnxAcceptor.ts', 'learners cannot connect'),
    render('core/quorum/readOnly/readOnlyMode.ts', 'no client can open'),
    render('core/server/clientAuthentication.ts', 'allowSaslFailedClients keeps'),
    render('core/server/clientPorts.ts', 'clients cannot connect at'),
    render('core/server/txnPreparation.ts', 'TTL nodes are disabled'),
    render('core/server/txnPreparation.ts', 'quota of', '/a', 'count', '3', 'hard'),
    render('core/server/txnPreparation.ts', 'refused a write to the quota'),
    render('core/storage/zkDatabase.ts', 'Starting without a new snapshot'),
    render('core/storage/keptFolders.ts', 'Cannot purge'),
    render(KEEPER, 'Cannot remove the unfinished'),
    PURGED,
  ].map(peerWarning),
  at('WARN', 'Leader')(render('cli/serverLog.ts', 'Two servers have')),
  at(
    'WARN',
    'QuorumCnxManager',
  )(render('cli/silentPeers.ts', 'keep closing without a vote', '2', 'zk2:3888', '5')),
  ...[
    ...['zoo.cfg', '/etc/my zk/zk1.cfg', 'conf/zk', 'zk, line 7', 'configuration'].map(
      (source) => `${source}: ${render('core/config/zooCfg.ts', 'could give out the same')}`,
    ),
    render(MAIN, 'No client port is open'),
    render(MAIN, 'cannot be replaced'),
    render(MAIN, 'Continuing, but', render(MAIN, 'cannot listen:', 'AdminServer')),
    render('cli/misplacedSnapshots.ts', 'Starting with an empty tree'),
    render('cli/monitoring/adminServer.ts', 'could not send'),
    render('cli/monitoring/httpListener.ts', 'Closed an HTTPS'),
    render('cli/monitoring/httpListener.ts', 'Cannot accept'),
    render('platform/node/oracleFile.ts', 'cannot read the oracle'),
    render('platform/node/tls/tlsEndpoint.ts', 'Cannot reload'),
    render('platform/node/tls/tlsEndpoint.ts', '(valid from'),
  ].map(ownWarning),
  ...[
    render(MAIN, 'Invalid configuration'),
    render(MAIN, 'clients cannot connect'),
    render(MAIN, 'another server uses'),
    render('cli/misplacedSnapshots.ts', 'the tree would be empty'),
    render(MAIN, 'Storage error (full)'),
    `Cannot start: ${render('platform/node/symbolicLinks.ts', 'is a symbolic link')}`,
    render(MAIN, 'the data directory ('),
    render(MAIN, 'Cannot start: ${problem}', render(MAIN, 'cannot listen:', 'AdminServer')),
    render('platform/node/directoryLock.ts', 'Lost the lock'),
    render('platform/node/room/folderErrors.ts', 'Choose another folder'),
    'Another member has taken this server’s seat. Restart to get a new one.',
  ].map(ownError),
  roomWarning('No connection to the room server at http://127.0.0.1:5173 (closed); retrying.'),
  roomWarning(render('platform/node/room/divergenceLog.ts', 'Digest mismatch')),
];

function toLine({ level, text, source }: LogMessage): string {
  let line = '';
  const clock = { now: () => 0, after: () => ({ cancel: () => {} }) };
  log(level, text, source, ONE, { clock, write: (written) => (line = written) });
  return `2026-03-04T03:20:00.000Z ${line}`;
}

function eventsIn(line: string) {
  const reader = new LogReader();
  reader.push(new TextEncoder().encode(`${line}\n`));
  return reader.end().flatMap(({ facts }) => facts.map(({ event }) => event));
}

/** The finding for a server that is healthy apart from this line. */
async function findingWith(line: string): Promise<Finding> {
  const start = ['Starting a standalone server', 'Serving clients'].map(
    (text) => `2026-03-04T03:00:00.000Z INFO [myid:1] tabkeeper: ${text}`,
  );
  const content = new Blob([[...start, line, ''].join('\n')]);
  return (await new IncidentHost().read([{ path: 'zk.log', content }], () => {})).finding;
}

const outcomeWith = async (line: string) => (await findingWith(line)).outcome;

test.each([...HARMLESS, ...OTHERS].map(toLine))(
  '%s is recognised, also with trailing spaces',
  (line) => {
    expect(eventsIn(line).map(({ type }) => type)).not.toContain('unrecognized');
    expect(eventsIn(`${line}  `)).toEqual(eventsIn(line));
  },
);

test('a step-down labels its ids, and means the same as the line of earlier releases', () => {
  const line = OTHERS.map(toLine).find((each) => each.includes('too few servers')) ?? '';
  expect(line).toContain('in sync (ids: 1);');
  const apache = 'Not sufficient followers synced, only synced with sids: [ [1] ]';
  for (const each of [line, line.replace('ids: ', '')]) {
    expect(eventsIn(each)).toEqual(eventsIn(line.replace(/too few.*/, apache)));
  }
});

test('read-only mode is announced in ZooKeeper’s words, for which tests of clients wait', () => {
  const event = {
    topic: 'peer',
    type: 'serving',
    serving: false,
    readOnly: true,
    reason: '',
  } as const;
  expect(logMessagesFor(event, ONE)[0]?.text).toContain('Read-only server started');
});

test.each(HARMLESS.map(toLine))('%s leaves an all-clear', async (line) => {
  expect(await outcomeWith(line)).toBe('nothingWrong');
});

test.each(OTHERS.map(toLine))('%s is not dropped as routine', async (line) => {
  expect(eventsIn(line)).toHaveLength(1);
  if (line.includes(' ERROR ')) expect(await outcomeWith(line)).not.toBe('nothingWrong');
});

const SLOW_FLUSH = ownWarning(render('platform/node/fileDisk.ts', 'Flushing the', '9000'));
const cannotReach = (reason: string) =>
  logMessagesFor(
    { topic: 'election', type: 'notReached', peer: TWO, address: 'zk2:3888', reason },
    ONE,
  );
const stepDown = (cause: StateCause) =>
  logMessagesFor({ topic: 'peer', type: 'state', state: 'LOOKING', cause }, ONE);
const saying = (words: string) => OTHERS.filter(({ text }) => text.includes(words));

/** Null for a cause that takes several logs, and so is in `diagnoseScenarios.slow.test.ts`. */
const SIGNS: Record<Exclude<CauseKind, 'wrongJava'>, readonly LogMessage[] | null> = {
  slowDisk: [SLOW_FLUSH],
  fullDisk: saying('Storage error (full)'),
  failedStart: saying('is a symbolic link'),
  doubledId: saying('same myid'),
  wrongMembers: [
    ownError(`Invalid configuration: zoo.cfg: myid is 4, but there is no line server.4`),
  ],
  noClientPort: saying('No client port'),
  tooManyConnections: saying('maxClientCnxns allows'),
  largeNode: saying('it sent a frame of'),
  cannotBind: saying('will keep trying'),
  damagedData: saying('trees differ'),
  zxidRollover: stepDown({ kind: 'counterExhausted', zxid: zxid(0x1ffffffffn) }),
  unresolvedHost: cannotReach('getaddrinfo ENOTFOUND zk2'),
  unreachablePeer: cannotReach('connect ETIMEDOUT'),
  failedSync: saying('older than the accepted epoch'),
  failedTls: saying('certificate has expired'),
  failedAuthentication: saying('did not authenticate'),
  clientAhead: saying('has seen newer data'),
  wrongProtocol: saying('malformed request'),
  quotaExceeded: saying('hard limit'),
  malformedQuota: saying('refused a write to the quota'),
  slowClient: saying('does not read its replies'),
  wrongSetting: saying('TTL nodes are disabled'),
  roomProblem: saying('No connection to the room server'),
  pause: null,
  cutLink: null,
  overlappingRestarts: null,
  splitEnsemble: null,
  expiredSession: null,
  twoOwners: null,
  lostData: null,
  restartLoop: null,
  stoppedServer: null,
  crashedServer: null,
  noQuorum: null,
};

test.each(
  Object.entries(SIGNS).flatMap(([kind, signs]) => (signs === null ? [] : { kind, signs })),
)('the cause $kind is found in our own words', async ({ kind, signs }) => {
  const { causes } = await findingWith(signs.map(toLine).join('\n'));
  expect(causes.map((cause) => cause.kind)).toContain(kind);
});

test('Node’s last words are recognised when it runs out of memory', async () => {
  const line = 'FATAL ERROR: Reached heap limit Allocation failed - JavaScript heap out of memory';
  expect((await findingWith(line)).causes).toMatchObject([{ kind: 'pause' }]);
});

/** If this fails, add the new message above, and to `src/extras/diagnose`. All warnings about a configuration share one form. */
test('the lists above cover every place that logs a warning or an error', () => {
  const SITE =
    /type: 'warning'|\b(?:warn|error|warnOfFolder|failStartup)\(|#(?:warn|problem)\(|'WARN'|'ERROR'/g;
  const SERVER_FILE =
    /^(?:core\/(?!config|ports)|cli\/(?:logMessages|\w+Log|repeatedLines|serverMain|monitoring)|platform\/node\/(?!room|listenerErrors)).*ts$/;
  const files = readdirSync(SOURCE, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll(sep, '/'))
    .filter((file) => SERVER_FILE.test(file));
  const counts = files.flatMap((file) => {
    const count = read(file).match(SITE)?.length ?? 0;
    return count === 0 ? [] : `${file} ${count}`;
  });
  expect(counts.sort()).toMatchInlineSnapshot(`
    [
      "cli/logMessages.ts 18",
      "cli/monitoring/adminServer.ts 1",
      "cli/monitoring/httpListener.ts 2",
      "cli/repeatedLines.ts 1",
      "cli/serverLog.ts 4",
      "cli/serverMain.ts 19",
      "core/election/electionListener.ts 1",
      "core/quorum/learner/learner.ts 1",
      "core/quorum/learner/observerMaster.ts 3",
      "core/quorum/readOnly/readOnlyMode.ts 1",
      "core/server/clientAuthentication.ts 1",
      "core/server/clientPorts.ts 1",
      "core/server/prepRequestProcessor.ts 1",
      "core/server/txnPreparation.ts 3",
      "core/storage/historyKeeper.ts 2",
      "core/storage/keptFolders.ts 4",
      "core/storage/zkDatabase.ts 1",
      "platform/node/directoryLock.ts 3",
      "platform/node/oracleFile.ts 1",
      "platform/node/tls/tlsEndpoint.ts 2",
    ]
  `);
});
