/** Applies a planned import, and restores a deleted subtree. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { Perms } from '../../../../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../../../../core/wire/errorCodes.ts';
import type { Zxid } from '../../../../core/wire/ids.ts';
import { pathText } from '../../../../events/narration/index.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import { eachOf, type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { describeError, isNoAuth } from '../../../views/znodes/problemText.ts';
import type { ImportPlan } from './importPlan.ts';
import { type ImportStep, sendInMultis } from '../subtree/importSteps.ts';
import {
  type Identity,
  identityOf,
  isAccepted,
  isTemporaryAcl,
  definitelyAllows,
  mayAllow,
} from '../subtree/permissions.ts';
import {
  countPlaceholders,
  NEW_PARENT,
  nextNumberOf,
  type ParentCounter,
  planCounters,
  withPlaceholders,
} from '../subtree/sequenceCounters.ts';
import { listSubtree, nullIfMissing } from '../subtree/subtree.ts';
import { absolutePath, sameBytes, type Subtree } from '../subtree/subtreeFile.ts';
import { TemporaryAcls } from './temporaryAcls.ts';

type AclStep = Extract<ImportStep, { kind: 'acl' }>;

type Changes = Pick<ImportPlan, 'steps' | 'counters'>;

/** Another client has changed the tree since the import was previewed. */
export class OutdatedPreviewError extends Error {
  constructor(path: string, options?: ErrorOptions) {
    super(
      `Another client changed ${pathText(path)} after the preview. Check the new preview.`,
      options,
    );
  }
}

const CONFLICT_CODES: readonly number[] = [
  ErrorCode.BadVersion,
  ErrorCode.NodeExists,
  ErrorCode.NoNode,
  ErrorCode.NotEmpty,
];

/** The total of an import's progress. */
export const countSteps = ({ steps, counters }: Changes): number =>
  steps.length + countPlaceholders(counters);

/**
 * If it stops early, it resets all temporary ACLs, or reports the ones that remain.
 *
 * @throws OutdatedPreviewError instead of overwriting or deleting anything that the preview did not see
 */
export async function applyImport(
  client: ZooKeeper,
  changes: Changes,
  work: LongWork,
): Promise<void> {
  const temporaryAcls = await TemporaryAcls.of(client, changes.steps, changes.counters, work);
  await checkUnchanged(client, changes.steps, work);
  try {
    await runSteps(client, changes, temporaryAcls, work);
  } catch (cause) {
    await temporaryAcls.resetAll();
    const { remaining } = temporaryAcls;
    if (
      remaining.length === 0 &&
      cause instanceof KeeperError &&
      CONFLICT_CODES.includes(cause.code)
    )
      throw new OutdatedPreviewError(cause.path ?? 'a znode', { cause });
    throw withAclWarning(cause, remaining, 'Import the file again to fix that.');
  }
}

/** The versions in the requests would stop an import only halfway, and miss a znode that was deleted and created again. */
async function checkUnchanged(
  client: ZooKeeper,
  steps: readonly ImportStep[],
  work: LongWork,
): Promise<void> {
  const ofExisting = steps.filter(({ seen }) => seen !== undefined);
  await eachOf(ofExisting, withoutProgress(work), async ({ path, seen }) => {
    const stat = await client.exists(path);
    if (stat?.mzxid !== seen?.mzxid || stat?.aversion !== seen?.aversion)
      throw new OutdatedPreviewError(path);
  });
}

/** Adds to an error which znodes still have a temporary ACL. */
function withAclWarning(
  error: unknown,
  [first, ...others]: readonly string[],
  remedy: string,
): unknown {
  if (first === undefined) return error;
  const warning =
    others.length === 0
      ? `The ACL of ${first} may allow more than intended.`
      : `The ACLs of ${first} and ${others.length} more may allow more than intended.`;
  return new Error(`${describeError(error)} ${warning} ${remedy}`, { cause: error });
}

async function runSteps(
  client: ZooKeeper,
  changes: Changes,
  temporaryAcls: TemporaryAcls,
  work: LongWork,
): Promise<void> {
  const { steps, counters } = changes;
  const aclSteps = steps.filter((step) => step.kind === 'acl');
  const all = withPlaceholders(temporaryAcls.addTo(steps), counters);
  await sendInMultis(all, work, (ops) => temporaryAcls.send(ops));
  const otherCount = countSteps(changes) - aclSteps.length;
  await eachOf(
    aclSteps,
    { ...work, progress: (count) => work.progress(otherCount + count) },
    ({ path, znode, seen }) => client.setACL(path, znode.acl, seen?.aversion),
  );
}

/**
 * Recreates the missing znodes of a subtree. After a failure, it can be called again for the rest.
 *
 * @param deletedAfter the last zxid that the client had seen before it deleted the subtree
 */
export async function restoreSubtree(
  client: ZooKeeper,
  subtree: Subtree,
  deletedAfter: Zxid,
  work: LongWork,
): Promise<void> {
  const { root, znodes } = subtree;
  const existing = new Set<string>();
  if ((await client.exists(root)) !== null) {
    const onpaths = (paths: readonly string[]): void => paths.forEach((path) => existing.add(path));
    await listSubtree(client, root, work, { onpaths });
  }
  const identity = await identityOf(client);
  const missing: ImportStep[] = [];
  const present: AclStep[] = [];
  await inSlices(znodes, withoutProgress(work), (znode) => {
    const path = absolutePath(root, znode.path);
    if (existing.has(path)) present.push({ kind: 'acl', path, znode });
    else if (!znode.ephemeral) {
      const acl = znode.acl.filter((entry) => isAccepted(entry, identity));
      missing.push({ kind: 'create', path, znode: { ...znode, acl } });
    }
  });
  await checkNotRecreated(client, present, deletedAfter, work);
  const unfinished = await findTemporaryAcls(client, present, identity, work);
  const steps = [...missing, ...unfinished];
  const created = new Set(missing.map(({ path }) => path));
  const counters = await planCounters(
    steps,
    (parent) => (created.has(parent) ? NEW_PARENT : readCounter(client, parent, identity)),
    work,
  );
  const temporaryAcls = await TemporaryAcls.of(client, steps, counters, work);
  await runSteps(client, { steps, counters }, temporaryAcls, work).catch((error: unknown) => {
    const unreset = [...unfinished.map(({ path }) => path), ...temporaryAcls.remaining];
    throw withAclWarning(error, unreset, 'Choose Undo again to fix that.');
  });
}

/** A znode that an interrupted deletion did not reach may have changed since. It has lost nothing. */
async function checkNotRecreated(
  client: ZooKeeper,
  present: readonly AclStep[],
  deletedAfter: Zxid,
  work: LongWork,
): Promise<void> {
  await eachOf(present, withoutProgress(work), async ({ path, znode }) => {
    const found = znode.ephemeral ? null : await nullIfMissing(client.getData(path));
    if (found === null || found.stat.czxid <= deletedAfter) return;
    if (sameBytes(found.data ?? NO_BYTES, znode.data ?? NO_BYTES)) return;
    throw new Error(
      `Cannot undo: ${pathText(path)} was created again with other data. Delete it, then undo the earlier deletion from the ⋯ menu.`,
    );
  });
}

const NO_BYTES = new Uint8Array();

/** Null if the parent is missing or unreadable. */
async function readCounter(
  client: ZooKeeper,
  parent: string,
  identity: Identity,
): Promise<ParentCounter | null> {
  try {
    const found = await nullIfMissing(client.getACL(parent));
    if (found === null) return null;
    const mayDelete = mayAllow(found.acl ?? [], Perms.DELETE, identity);
    return { next: nextNumberOf(found.stat), mayDelete };
  } catch (error) {
    if (isNoAuth(error)) return null;
    throw error;
  }
}

/** The znodes that an earlier attempt left with a temporary ACL. */
async function findTemporaryAcls(
  client: ZooKeeper,
  present: readonly AclStep[],
  identity: Identity,
  work: LongWork,
): Promise<readonly AclStep[]> {
  const restricted = present.filter(
    ({ znode }) =>
      ![Perms.CREATE, Perms.DELETE].every((perms) => definitelyAllows(znode.acl, perms, identity)),
  );
  const left = await eachOf(restricted, withoutProgress(work), async (step) => {
    const { acl } = await client.getACL(step.path);
    return isTemporaryAcl(acl ?? [], step.znode.acl) ? [step] : [];
  });
  return left.flat();
}
