/**
 * The console's commands for quotas. The client stores a quota in two znodes below `/zookeeper/quota`: one for the
 * limits of a subtree, and one in which the servers count its use.
 */

import type { ZooKeeper } from '../../../client/zooKeeper.ts';
import { QUOTA_ZOOKEEPER } from '../../../core/tree/paths.ts';
import { quotaLimitPath, quotaStatPath } from '../../../core/tree/quotas.ts';
import {
  formatStatsTrack,
  parseStatsTrack,
  type StatsTrack,
  statValue,
} from '../../../core/tree/statsTrack.ts';
import { ErrorCode, nullOn } from '../../../core/wire/errorCodes.ts';
import { decodeUtf8 } from '../../../core/wire/utf8.ts';
import type { LongWork } from '../../base/scheduling/longWork.ts';
import { listSubtree } from '../data/subtree/subtree.ts';
import { validatePath, type CommandContext, command, javaNumber } from './command.ts';
import { type Arguments, CommandError } from './commandLine.ts';

/** The field in a quota's text for each option letter. */
const FIELDS = new Map([
  ['n', 'count'],
  ['b', 'bytes'],
  ['N', 'countHardLimit'],
  ['B', 'byteHardLimit'],
]);
const LETTERS = new Map([
  ['n', 'num soft quota'],
  ['b', 'bytes soft quota'],
  ['N', 'num hard quota'],
  ['B', 'bytes hard quota'],
]);
const NO_LIMITS: StatsTrack = new Map([...FIELDS.values()].map((field) => [field, -1n]));
const NOTHING_USED: StatsTrack = new Map([
  ['count', 0n],
  ['bytes', 0n],
]);
const LIMIT_NODE = /\/zookeeper_limits$/;

export const setQuotaCommand = command(
  '-n|-b|-N|-B val path',
  { valued: 'nbNB', choice: { letters: LETTERS, required: true }, wordCount: 1 },
  setQuota,
);

export const listQuotaCommand = command('path', { wordCount: 1 }, listQuota);

export const delQuotaCommand = command(
  '[-n|-b|-N|-B] path',
  { flags: 'nbNB', choice: { letters: LETTERS, required: false }, wordCount: 1 },
  delQuota,
);

async function setQuota(context: CommandContext, args: Arguments): Promise<void> {
  const { client, work } = context;
  const [path = ''] = args.rest;
  if (path.startsWith(QUOTA_ZOOKEEPER)) {
    throw new CommandError(`cannot set a quota under the path: ${QUOTA_ZOOKEEPER}`);
  }
  const requested = limitsOf(args);
  if ((await client.exists(validatePath(path))) === null) {
    throw new CommandError(`${path} does not exist.`);
  }
  if ((await client.exists(QUOTA_ZOOKEEPER)) === null) {
    throw new CommandError('Quotas have no effect below a chroot: connect without one.');
  }
  validatePath(`${QUOTA_ZOOKEEPER}${path}`);
  await checkNoneBelow(client, path, work);
  await checkNoneAbove(client, path);
  await createParents(client, path);
  const limits = await storedTrack(client, quotaLimitPath(path));
  if (limits !== null) {
    const changed = new Map([...limits, ...requested]);
    warn(context, changed, await storedTrack(client, quotaStatPath(path)));
    await client.setData(quotaLimitPath(path), formatStatsTrack(changed));
    return;
  }
  const first = new Map([...NO_LIMITS, ...requested]);
  await client.create(quotaLimitPath(path), formatStatsTrack(first));
  await client.create(quotaStatPath(path), formatStatsTrack(NOTHING_USED));
  warn(context, first, await storedTrack(client, quotaStatPath(path)));
}

/** The limits given as options. */
function limitsOf({ options }: Arguments): StatsTrack {
  const limits = new Map<string, bigint>();
  for (const [letter, field] of FIELDS) {
    const text = options.get(letter);
    if (text !== undefined) limits.set(field, limitOf(letter.toLowerCase() === 'n', text));
  }
  return limits;
}

function limitOf(isCount: boolean, text: string): bigint {
  const value = javaNumber(text, isCount ? 32 : 64);
  if (value === null) {
    throw new CommandError('NumberFormatException happens when parsing the option value');
  }
  if (isCount && value <= 0n) throw new CommandError('the num quota must be greater than zero');
  if (value < 0n) {
    throw new CommandError('the bytes quota must be greater than or equal to zero');
  }
  return value;
}

/** ZooKeeper allows no quota inside a subtree that has one. */
async function checkNoneBelow(client: ZooKeeper, path: string, work: LongWork): Promise<void> {
  const ownLimits = quotaLimitPath(path);
  for (const found of await listSubtree(client, `${QUOTA_ZOOKEEPER}${path}`, work)) {
    if (found === ownLimits || !LIMIT_NODE.test(found)) continue;
    const child = found.slice(QUOTA_ZOOKEEPER.length).replace(LIMIT_NODE, '');
    throw new CommandError(`${path} has a child ${child} which has a quota`);
  }
}

async function checkNoneAbove(client: ZooKeeper, path: string): Promise<void> {
  for (const parent of ancestorsOf(path)) {
    if ((await client.exists(quotaLimitPath(parent))) !== null) {
      throw new CommandError(`${path} has a parent ${parent} which has a quota`);
    }
  }
}

/** Creates the parents of the quota's two znodes. */
async function createParents(client: ZooKeeper, path: string): Promise<void> {
  for (const parent of [...ancestorsOf(path), path]) {
    await client.create(`${QUOTA_ZOOKEEPER}${parent}`).catch(nullOn(ErrorCode.NodeExists));
  }
}

function warn({ print }: CommandContext, limits: StatsTrack, used: StatsTrack | null): void {
  const below = (field: string, value: bigint): boolean => {
    const limit = statValue(limits, field);
    return limit > -1n && limit < value;
  };
  const count = statValue(used ?? NOTHING_USED, 'count');
  if (below('count', count) || below('countHardLimit', count)) {
    print(`[Warning]: the count quota you create is less than the existing count:${count}`);
  }
  const bytes = statValue(used ?? NOTHING_USED, 'bytes');
  if (below('bytes', bytes) || below('byteHardLimit', bytes)) {
    print(`[Warning]: the bytes quota you create is less than the existing bytes:${bytes}`);
  }
}

async function listQuota(
  { client, print, printStderr }: CommandContext,
  { rest: [path = ''] }: Arguments,
): Promise<void> {
  printStderr(`absolute path is ${quotaLimitPath(path)}`);
  const limits = await storedTrack(client, validatePath(quotaLimitPath(path)));
  const used = limits === null ? null : await storedTrack(client, quotaStatPath(path));
  if (limits !== null) print(`Output quota for ${path} ${textOf(limits)}`);
  if (used === null) throw new CommandError(`quota for ${path} does not exist.`);
  print(`Output stat for ${path} ${textOf(used)}`);
}

async function delQuota(
  { client, print }: CommandContext,
  { options, rest: [path = ''] }: Arguments,
): Promise<void> {
  const limits = await storedTrack(client, validatePath(quotaLimitPath(path)));
  if (limits === null) {
    print(`Quota does not exist for ${path}`);
    return;
  }
  const fields = [...FIELDS].filter(([letter]) => options.has(letter)).map(([, field]) => field);
  if (fields.length === 0) return removeQuota(client, path);
  const changed = new Map([...limits, ...fields.map((field) => [field, -1n] as const)]);
  await client.setData(quotaLimitPath(path), formatStatsTrack(changed));
}

/** Deletes the quota's znodes, and those parents that have no other child. */
async function removeQuota(client: ZooKeeper, path: string): Promise<void> {
  const { children } = await client.getChildren(`${QUOTA_ZOOKEEPER}${path}`);
  for (const child of children) await client.delete(`${QUOTA_ZOOKEEPER}${path}/${child}`);
  for (const each of [path, ...ancestorsOf(path).reverse()]) {
    const { stat } = await client.getChildren(`${QUOTA_ZOOKEEPER}${each}`);
    if (stat.numChildren > 0) return;
    await client.delete(`${QUOTA_ZOOKEEPER}${each}`);
  }
}

/** Null if the znode does not exist. */
async function storedTrack(client: ZooKeeper, path: string): Promise<StatsTrack | null> {
  const found = await client.getData(path).catch(nullOn(ErrorCode.NoNode));
  return found === null ? null : parseStatsTrack(found.data);
}

/** `/a` and `/a/b` for `/a/b/c`. */
function ancestorsOf(path: string): string[] {
  const names = path.split('/').slice(1, -1);
  return names.map((_, index) => `/${names.slice(0, index + 1).join('/')}`);
}

const textOf = (track: StatsTrack): string => decodeUtf8(formatStatsTrack(track));
