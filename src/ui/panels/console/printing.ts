/** Stats, ACLs and errors as zkCli prints them. */

import { UnreadableReply } from '../../../client/outstanding.ts';
import { parentPath } from '../../../core/tree/paths.ts';
import type { ACL, Stat } from '../../../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../../core/wire/errorCodes.ts';
import { type Zxid, zxid, zxidToString } from '../../../core/wire/ids.ts';
import { InvitePermissionError } from '../../../platform/browser/openClient.ts';
import { PERMISSIONS } from '../../base/util/acl.ts';

const hex = (value: Zxid | bigint): string => zxidToString(zxid(value));

const DATE: Intl.DateTimeFormatOptions = {
  weekday: 'short',
  month: 'short',
  day: '2-digit',
  hour: '2-digit',
  minute: '2-digit',
  second: '2-digit',
  hourCycle: 'h23',
  year: 'numeric',
};
/**
 * Java has short names for all time zones. Each of these locales has short names only for its own
 * region's zones, and prints offsets such as `GMT+1` for the others.
 */
const ZONE_LOCALES = ['en-US', 'en-GB', 'en-AU', 'en-NZ', 'en-IN', 'en-SG', 'en-HK', 'en-ZA', 'ja'];

/** `Thu Nov 26 11:25:23 UTC 2026`, the form of Java's dates. Without `timeZone`, in the page's own. */
export function dateText(timeMs: number, timeZone?: string): string {
  const part = partsOf(timeMs, 'en-US', { ...DATE, timeZone });
  const time = `${part('hour')}:${part('minute')}:${part('second')}`;
  return `${part('weekday')} ${part('month')} ${part('day')} ${time} ${zoneText(timeMs, timeZone)} ${part('year')}`;
}

function zoneText(timeMs: number, timeZone: string | undefined): string {
  let name = '';
  for (const locale of ZONE_LOCALES) {
    name = partsOf(timeMs, locale, { timeZone, timeZoneName: 'short' })('timeZoneName');
    if (!/^GMT[+-]/.test(name)) return name;
  }
  return name;
}

function partsOf(
  timeMs: number,
  locale: string,
  options: Intl.DateTimeFormatOptions,
): (type: Intl.DateTimeFormatPartTypes) => string {
  const parts = new Intl.DateTimeFormat(locale, options).formatToParts(timeMs);
  return (wanted) => parts.find(({ type }) => type === wanted)?.value ?? '';
}

export const statLines = (stat: Stat): readonly string[] => [
  `cZxid = ${hex(stat.czxid)}`,
  `ctime = ${dateText(stat.ctime)}`,
  `mZxid = ${hex(stat.mzxid)}`,
  `mtime = ${dateText(stat.mtime)}`,
  `pZxid = ${hex(stat.pzxid)}`,
  `cversion = ${stat.cversion}`,
  `dataVersion = ${stat.version}`,
  `aclVersion = ${stat.aversion}`,
  `ephemeralOwner = ${hex(stat.ephemeralOwner)}`,
  `dataLength = ${stat.dataLength}`,
  `numChildren = ${stat.numChildren}`,
];

export const aclLines = (acl: readonly ACL[]): readonly string[] =>
  acl.flatMap(({ id, perms }) => {
    const letters = PERMISSIONS.filter(({ bit }) => (perms & bit) !== 0).map(
      ({ letter }) => letter,
    );
    return [`'${id.scheme},'${id.id}`, `: ${letters.join('')}`];
  });

/** Errors for which zkCli has its own texts. */
const MESSAGES = new Map<number, string>([
  [ErrorCode.NodeExists, 'Node already exists: '],
  [ErrorCode.NoChildrenForEphemerals, 'Ephemerals cannot have children: '],
  [ErrorCode.NoNode, 'Node does not exist: '],
  [ErrorCode.NotEmpty, 'Node not empty: '],
  [ErrorCode.BadVersion, 'version No is not valid : '],
  [ErrorCode.InvalidACL, 'Acl is not valid : '],
  [ErrorCode.NoAuth, 'Insufficient permission : '],
  [ErrorCode.BadArguments, 'Arguments are not valid : '],
  [ErrorCode.NotReadOnly, 'Not a read-only call: '],
  [ErrorCode.QuotaExceeded, 'Quota has exceeded : '],
]);

/** The texts that have no path. The misspelling is zkCli's. */
const RECONFIG_MESSAGES = new Map<number, string>([
  [
    ErrorCode.ReconfigInProgress,
    'Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)',
  ],
  [
    ErrorCode.NewConfigNoQuorum,
    'No quorum of new config is connected and up-to-date with the leader of last committed config - try invoking reconfiguration after new servers are connected and synced',
  ],
]);

/** ZooKeeper's names of errors. */
const NAMES = new Map<number, string>([
  [ErrorCode.NoAuth, 'NoAuth'],
  [ErrorCode.NoNode, 'NoNode'],
  [ErrorCode.BadVersion, 'BadVersion'],
  [ErrorCode.InvalidACL, 'InvalidACL'],
  [ErrorCode.Unimplemented, 'Unimplemented'],
  [ErrorCode.ConnectionLoss, 'ConnectionLoss'],
  [ErrorCode.SessionExpired, 'Session expired'],
  [ErrorCode.NotReadOnly, 'Not a read-only call'],
  [ErrorCode.NoWatcher, 'No such watcher'],
  [ErrorCode.ReconfigDisabled, 'Reconfig is disabled'],
  [ErrorCode.QuotaExceeded, 'Quota has exceeded'],
]);

export function errorText(error: KeeperError): string {
  const prefix = MESSAGES.get(error.code);
  return prefix === undefined ? codeText(error) : `${prefix}${error.path ?? 'null'}`;
}

const DELETIONS = ['delete', 'deleteall', 'delquota'];
const WRITES = [...DELETIONS, 'create', 'set', 'setAcl', 'setquota', 'reconfig'];

/** A second line for the errors that beginners misread. */
export function explainError(error: KeeperError, command: string): string | null {
  const { code, path } = error;
  if (code === ErrorCode.NoNode && command === 'create' && path !== null)
    return `Its parent, ${parentPath(path)}, does not exist. Create that first.`;
  if (error instanceof InvitePermissionError)
    return DELETIONS.includes(command)
      ? 'This tab’s invite link does not let it delete znodes.'
      : 'This tab is a viewer, and viewers cannot edit unless the host allows it. If they can, an ACL forbids this one.';
  if (code === ErrorCode.ConnectionLoss && WRITES.includes(command))
    return 'No reply arrived, so this write may or may not have happened. Read the znode to find out.';
  if (code !== ErrorCode.BadVersion) return null;
  const field = command === 'setAcl' ? 'aclVersion' : 'dataVersion';
  return `The znode’s ${field} is not the number that you gave, so it was left unchanged. Another client may have written to it; stat shows the current number.`;
}

/** The error of `reconfig`, for which ZooKeeper's client gives an empty path. */
export const reconfigErrorText = (code: number): string =>
  RECONFIG_MESSAGES.get(code) ?? MESSAGES.get(code) ?? codeText(new KeeperError(code));

/** `KeeperErrorCode = NoAuth for /a`, or the error's own message if that form would hide the cause. */
export function codeText(error: KeeperError): string {
  if (error instanceof UnreadableReply) return error.message;
  const name = NAMES.get(error.code);
  if (name === undefined) return error.message;
  return `KeeperErrorCode = ${name}${error.path === null ? '' : ` for ${error.path}`}`;
}

/** A note about extra arguments, which zkCli drops silently. */
export const explainIgnored = (words: readonly string[]): string =>
  `Ignored “${words.join(' ')}”, as zkCli does.`;

export const explainQuoting = (command: 'set' | 'create'): string =>
  `Put quotes around a value with spaces: ${command} /config '{"a": true}'`;
