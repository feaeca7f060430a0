/**
 * The four-letter words of the client port: short commands that a server answers as text
 * (`FourLetterCommands`).
 */

import { portOf } from '../config/hostPort.ts';
import { sessionIdToString, zxidToString } from '../wire/ids.ts';
import { monitorValues } from './monitorValues.ts';
import { ServerCnxn } from './serverCnxn.ts';
import type { ServerCnxnFactory } from './serverCnxnFactory.ts';
import { JavaDouble } from './textFormat.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

const WORDS = [
  'conf',
  'cons',
  'crst',
  'dirs',
  'dump',
  'envi',
  'hash',
  'isro',
  'mntr',
  'ruok',
  'srst',
  'srvr',
  'stat',
  'wchc',
  'wchp',
  'wchs',
] as const;
type Word = (typeof WORDS)[number];

const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests\n';
/** The release whose protocol this server implements. */
const ZOOKEEPER_RELEASE = '3.10.0';

/**
 * The version in `srvr`, `stat`, `mntr` and `envi`, in ZooKeeper's form so that tools can parse it.
 */
export const versionText = (packageVersion: string, builtOn: string): string =>
  `${ZOOKEEPER_RELEASE}-tabkeeper-${packageVersion}, built on ${builtOn}`;

const wordsByInt: ReadonlyMap<number, Word> = new Map(
  WORDS.map((word) => [
    word.split('').reduce((value, letter) => (value << 8) | letter.charCodeAt(0), 0),
    word,
  ]),
);

/** The word in the first four bytes of a connection; null if they are none. */
export const decodeFourLetterWord = (firstInt: number): Word | null =>
  wordsByInt.get(firstInt) ?? null;

/** Calls `reply` once with the answer, perhaps after reading the disk. */
export function runFourLetterWord(
  factory: ServerCnxnFactory,
  word: Word,
  isSecurePort: boolean,
  reply: (text: string) => void,
): void {
  const { fourLetterWordWhitelist } = factory.options;
  // ZooKeeper always allows `srvr`, since `zkServer.sh status` depends on it.
  const isAllowed =
    word === 'srvr' || fourLetterWordWhitelist.some((entry) => entry === '*' || entry === word);
  if (!isAllowed) {
    reply(`${word} is not executed because it is not in the whitelist.\n`);
    return;
  }
  const { server } = factory;
  if (word === 'ruok') reply('imok');
  else if (word === 'envi') reply(enviText(factory));
  else if (word === 'isro') reply(isroText(server));
  // ZooKeeper ends this line for every word but `hash`.
  else if (server === null) reply(word === 'hash' ? NOT_SERVING.trimEnd() : NOT_SERVING);
  else if (word === 'conf' || word === 'dirs') {
    withDirectorySize(factory, (sizeText) => {
      reply(word === 'dirs' ? dirsText(sizeText) : confText(factory, server, sizeText));
    });
  } else reply(textOf(factory, server, word, isSecurePort));
}

function textOf(
  factory: ServerCnxnFactory,
  server: ZooKeeperServer,
  word: Exclude<Word, 'ruok' | 'envi' | 'isro' | 'conf' | 'dirs'>,
  isSecurePort: boolean,
): string {
  // As in ZooKeeper, each client port reports only its own connections.
  const cnxns = () => [...factory.cnxns].filter((cnxn) => cnxn.isSecurePort === isSecurePort);
  switch (word) {
    case 'srvr':
      return versionLines(factory, server) + serverLines(factory, server);
    case 'stat':
      return `${versionLines(factory, server)}Clients:\n${cnxnLines(cnxns(), true)}\n${serverLines(factory, server)}`;
    case 'cons':
      return `${cnxnLines(cnxns(), false)}\n`;
    case 'crst':
      for (const cnxn of cnxns()) cnxn.stats.reset();
      return 'Connection stats reset.\n';
    case 'srst':
      server.serverStats.reset();
      return 'Server stats reset.\n';
    case 'mntr':
      return monitorValues(factory, server)
        .map(([name, value]) => `zk_${name}\t${String(value)}\n`)
        .join('');
    case 'dump':
      return dumpText(factory, server);
    case 'hash':
      return server.db.tree.digestLog
        .map(({ zxid, treeDigest }) => `${zxid.toString(16)}: ${treeDigest}\n`)
        .join('');
    case 'wchs':
      return wchsText(server);
    case 'wchc':
      return wchcText(server);
    case 'wchp':
      return wchpText(server);
  }
}

const isroText = (server: ZooKeeperServer | null): string => {
  if (server === null) return 'null';
  return server.mode === 'read-only' ? 'ro' : 'rw';
};

function versionLines(factory: ServerCnxnFactory, server: ZooKeeperServer): string {
  const readOnly =
    server.mode === 'read-only' ? 'READ-ONLY mode; serving only read-only clients\n' : '';
  return `Zookeeper version: ${factory.options.version}\n${readOnly}`;
}

function serverLines(factory: ServerCnxnFactory, server: ZooKeeperServer): string {
  const { latency, packetsReceivedCount, packetsSentCount } = server.serverStats;
  const sizes = server.proposalSizes();
  return [
    `Latency min/avg/max: ${latency.min}/${String(new JavaDouble(latency.average))}/${latency.max}`,
    `Received: ${packetsReceivedCount}`,
    `Sent: ${packetsSentCount}`,
    `Connections: ${factory.cnxns.size}`,
    `Outstanding: ${server.requestsInProcess}`,
    `Zxid: ${zxidToString(server.lastProcessedZxid)}`,
    `Mode: ${server.mode}`,
    `Node count: ${server.db.tree.nodeCount}`,
    ...(sizes === null
      ? []
      : [`Proposal sizes last/min/max: ${sizes.last}/${sizes.min}/${sizes.max}`]),
    '',
  ].join('\n');
}

const cnxnLines = (cnxns: readonly ServerCnxn[], brief: boolean): string =>
  cnxns.map((cnxn) => `${cnxn.infoText(brief)}\n`).join('');

function dumpText(factory: ServerCnxnFactory, server: ZooKeeperServer): string {
  const owners = server.db.tree.sessionsWithEphemerals;
  const lines = [
    'SessionTracker dump:',
    ...server.sessionTracker.dumpLines(),
    'ephemeral nodes dump:',
    `Sessions with Ephemerals (${owners.size}):`,
  ];
  for (const [owner, paths] of owners) {
    lines.push(`${sessionIdToString(owner)}:`);
    for (const path of paths) lines.push(`\t${path}`);
  }
  lines.push('Connections dump:', ...factory.dumpLines(), '');
  return lines.join('\n');
}

function wchsText(server: ZooKeeperServer): string {
  const { connectionCount, pathCount, watchCount } = server.db.tree.watchesSummary();
  return `${connectionCount} connections watching ${pathCount} paths\nTotal watches:${watchCount}\n`;
}

/** Lists only data and exists watches, as ZooKeeper does. */
function wchcText(server: ZooKeeperServer): string {
  let text = '';
  for (const [watcher, paths] of server.db.tree.dataWatches.byWatcher()) {
    if (!(watcher instanceof ServerCnxn) || paths.length === 0) continue;
    text += `${sessionIdToString(watcher.sessionId)}\n`;
    for (const path of paths) text += `\t${path}\n`;
  }
  return `${text}\n`;
}

function wchpText(server: ZooKeeperServer): string {
  let text = '';
  for (const [path, watchers] of server.db.tree.dataWatches.byPath()) {
    text += `${path}\n`;
    for (const watcher of watchers) {
      if (watcher instanceof ServerCnxn) text += `\t${sessionIdToString(watcher.sessionId)}\n`;
    }
  }
  return `${text}\n`;
}

function enviText(factory: ServerCnxnFactory): string {
  const { version, environment } = factory.options;
  const facts = [['zookeeper.version', version] as const, ...environment];
  return `Environment:\n${facts.map(([name, value]) => `${name}=${value}\n`).join('')}`;
}

/** ZooKeeper reports the folder that holds the files, not the configured one. */
export const versionFolderOf = (directory: string): string =>
  `${directory.replace(/[/\\]$/, '')}/version-2`;

function confText(factory: ServerCnxnFactory, server: ZooKeeperServer, sizeText: string): string {
  const { options } = factory;
  const roleLines = server.confLines();
  const lines = [
    `clientPort=${portOf(factory.addresses.clientAddress)}`,
    `secureClientPort=${portOf(factory.addresses.secureClientAddress)}`,
    `dataDir=${versionFolderOf(options.dataDir)}`,
    `dataDirSize=${sizeText}`,
    `dataLogDir=${versionFolderOf(options.dataLogDir)}`,
    `dataLogSize=${sizeText}`,
    `tickTime=${server.options.tickTimeMs}`,
    `maxClientCnxns=${options.maxClientCnxns}`,
    `minSessionTimeout=${server.options.minSessionTimeoutMs}`,
    `maxSessionTimeout=${server.options.maxSessionTimeoutMs}`,
    'clientPortListenBacklog=-1',
    // ZooKeeper's standalone server prints id 0, although its sessions carry 1.
    `serverId=${server.mode === 'standalone' ? 0 : server.options.serverId}`,
  ];
  // An ensemble's text ends with the membership, which has no line end.
  return roleLines.length === 0 ? `${lines.join('\n')}\n` : [...lines, ...roleLines].join('\n');
}

const dirsText = (sizeText: string): string =>
  `datadir_size: ${sizeText}\nlogdir_size: ${sizeText}\n`;

/** Total size of the data directory in bytes, or the disk's error message. */
function withDirectorySize(factory: ServerCnxnFactory, then: (sizeText: string) => void): void {
  factory.world.disk.list((result) => {
    if (!result.ok) then(result.error.message);
    else then(String(result.value.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)));
  });
}
