/** The console's commands for whole subtrees: `ls -R`, `deleteall` and `setAcl -R`. */

import { Op, type Watch, type ZooKeeper } from '../../../client/zooKeeper.ts';
import { childPath } from '../../../core/tree/paths.ts';
import type { ACL } from '../../../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../../core/wire/errorCodes.ts';
import { keeperError } from '../../../core/wire/errorMeanings.ts';
import { checkMayDelete } from '../../../platform/browser/openClient.ts';
import { inSlices } from '../../base/scheduling/inSlices.ts';
import { eachOf, type LongWork, withoutProgress } from '../../base/scheduling/longWork.ts';
import { inMultis, listSubtree } from '../data/subtree/subtree.ts';
import { isNoNode } from '../../views/znodes/problemText.ts';
import { sortedInSlices } from '../../views/znodes/znodeNames.ts';
import { aclOf, command, type CommandContext, pathOf, versionOf } from './command.ts';
import { type Arguments, CommandError } from './commandLine.ts';
import { codeText, statLines } from './printing.ts';

/** Znodes deleted in one `multi`. The same as zkCli's default. */
const DEFAULT_DELETE_BATCH = 1_000;
/**
 * Znodes listed per round trip. Latency dominates, so listing a whole batch takes about as long as
 * listing one znode.
 */
const LIST_BATCH = 64;

export const deleteAllCommand = command(
  'path [-b batch size]',
  { valued: 'b', wordCount: 1 },
  deleteAll,
);

export const setAclCommand = command(
  '[-s] [-v version] [-R] path acl',
  { flags: 'sR', valued: 'v', wordCount: 2 },
  setAcl,
);

export async function printSubtree(
  { client, print, work }: CommandContext,
  root: string,
  watch: Watch,
): Promise<void> {
  await visitSubtree(client, root, watch, work, (paths) =>
    inSlices(paths, withoutProgress(work), (path) => print(path)),
  );
}

async function deleteAll(context: CommandContext, args: Arguments): Promise<void> {
  const { client, printStderr, work } = context;
  const batchSize = batchSizeOf(args);
  const root = pathOf(args);
  if (root === '/' || root === '/zookeeper') {
    throw new CommandError(`${root} cannot be deleted. Delete its children one by one.`);
  }
  if ((await client.exists(root)) === null) throw keeperError(ErrorCode.NoNode, root);
  checkMayDelete(client, root);
  const paths = await listSubtree(client, root, work);
  let [doneCount, isComplete] = [0, true];
  work.progress(0, paths.length);
  for (const batch of inMultis(paths.toReversed(), batchSize, (path) => path.length)) {
    work.signal.throwIfAborted();
    // A failed batch does not stop the others, as in zkCli.
    await client.multi(batch.map((path) => Op.delete(path))).catch((error: unknown) => {
      if (!(error instanceof KeeperError)) throw error;
      isComplete = false;
    });
    work.progress((doneCount += batch.length), paths.length);
  }
  if (!isComplete) printStderr('Failed to delete some node(s) in the subtree!');
}

/** Values below 1 mean no limit, as in zkCli. */
function batchSizeOf({ options }: Arguments): number {
  const text = options.get('b');
  if (text === undefined) return DEFAULT_DELETE_BATCH;
  if (!/^[+-]?\d+$/.test(text)) throw new CommandError('-b argument must be an int value');
  return Number(text) < 1 ? Infinity : Number(text);
}

async function setAcl(context: CommandContext, args: Arguments): Promise<void> {
  const { client, print, printStderr } = context;
  const path = pathOf(args);
  const acl = aclOf(args.rest[1] ?? '', printStderr);
  if (args.options.has('R')) return setAclRecursively(context, path, acl, versionOf(args));
  if (acl.length === 0) throw keeperError(ErrorCode.InvalidACL);
  const changed = await client.setACL(path, acl, versionOf(args));
  if (args.options.has('s')) print(...statLines(changed));
}

/** A failure on one znode is printed, and does not stop the others. */
async function setAclRecursively(
  { client, print, work }: CommandContext,
  root: string,
  acl: readonly ACL[],
  version: number,
): Promise<void> {
  await visitSubtree(client, root, false, work, (paths) =>
    eachOf(paths, withoutProgress(work), async (path) => {
      try {
        if (acl.length === 0) throw keeperError(ErrorCode.InvalidACL);
        await client.setACL(path, acl, version);
      } catch (error) {
        if (!(error instanceof KeeperError)) throw error;
        print(codeText(error));
      }
    }),
  );
}

/** Visits a subtree in zkCli's order: a znode, all its children, then each child's own subtree. */
async function visitSubtree(
  client: ZooKeeper,
  root: string,
  watch: Watch,
  work: LongWork,
  visit: (paths: readonly string[]) => Promise<unknown>,
): Promise<void> {
  let visitedCount = 0;
  const visitAll = async (paths: readonly string[]): Promise<void> => {
    await visit(paths);
    work.progress((visitedCount += paths.length));
    for (let at = 0; at < paths.length; at += LIST_BATCH) {
      work.signal.throwIfAborted();
      const reading = paths.slice(at, at + LIST_BATCH);
      // An unreadable znode stops the traversal, but only after the znodes before it have been
      // visited.
      const found = await Promise.allSettled(
        reading.map((path) => childrenOf(client, path, watch)),
      );
      for (const [index, children] of found.entries()) {
        if (children.status === 'rejected') throw children.reason;
        if (children.value.length === 0) continue;
        await visitAll(await sortedPaths(reading[index] ?? root, children.value, work));
      }
    }
  };
  await client.getData(root, watch);
  await visitAll([root]);
}

/** Empty for a znode that was deleted in the meantime. */
async function childrenOf(
  client: ZooKeeper,
  path: string,
  watch: Watch,
): Promise<readonly string[]> {
  try {
    return (await client.getChildren(path, watch)).children;
  } catch (error) {
    if (isNoNode(error)) return [];
    throw error;
  }
}

async function sortedPaths(
  parent: string,
  names: readonly string[],
  work: LongWork,
): Promise<readonly string[]> {
  const paths: string[] = [];
  await inSlices(await sortedInSlices(names, work), withoutProgress(work), (name) =>
    paths.push(childPath(parent, name)),
  );
  return paths;
}
