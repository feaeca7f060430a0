/** Applies a planned import, and restores a deleted subtree. */

import type { ZooKeeper } from '../../../../client/zooKeeper.ts';
import { Perms } from '../../../../core/wire/dataRecords.ts';
import { inSlices } from '../../../base/scheduling/inSlices.ts';
import { eachOf, type LongWork, withoutProgress } from '../../../base/scheduling/longWork.ts';
import { describeError } from '../../../views/znodes/problemText.ts';
import type { ImportPlan } from './importPlan.ts';
import { type ImportStep, sendInMultis } from '../subtree/importSteps.ts';
import {
  type Identity,
  identityOf,
  isAccepted,
  isTemporaryAcl,
  definitelyAllows,
} from '../subtree/permissions.ts';
import { listSubtree } from '../subtree/subtree.ts';
import { absolutePath, type Subtree } from '../subtree/subtreeFile.ts';
import { TemporaryAcls } from './temporaryAcls.ts';

type AclStep = Extract<ImportStep, { kind: 'acl' }>;

/** If it stops early, it resets all temporary ACLs, or reports the ones that remain. */
export async function applyImport(
  client: ZooKeeper,
  { steps }: Pick<ImportPlan, 'steps'>,
  work: LongWork,
): Promise<void> {
  const temporaryAcls = await TemporaryAcls.of(client, steps, work);
  try {
    await runSteps(client, steps, temporaryAcls, work);
  } catch (error) {
    await temporaryAcls.resetAll();
    throw withAclWarning(error, temporaryAcls.remaining, 'Import the file again to fix that.');
  }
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
  steps: readonly ImportStep[],
  temporaryAcls: TemporaryAcls,
  work: LongWork,
): Promise<void> {
  const aclSteps = steps.filter((step) => step.kind === 'acl');
  await sendInMultis(temporaryAcls.addTo(steps), work, (ops) => temporaryAcls.send(ops));
  const otherCount = steps.length - aclSteps.length;
  await eachOf(
    aclSteps,
    { ...work, progress: (count) => work.progress(otherCount + count) },
    ({ path, znode }) => client.setACL(path, znode.acl),
  );
}

/** Recreates the missing znodes of a subtree. After a failure, it can be called again for the rest. */
export async function restoreSubtree(
  client: ZooKeeper,
  subtree: Subtree,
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
  const unfinished = await findTemporaryAcls(client, present, identity, work);
  const steps = [...missing, ...unfinished];
  const temporaryAcls = await TemporaryAcls.of(client, steps, work);
  await runSteps(client, steps, temporaryAcls, work).catch((error: unknown) => {
    const unreset = [...unfinished.map(({ path }) => path), ...temporaryAcls.remaining];
    throw withAclWarning(error, unreset, 'Choose Undo again to fix that.');
  });
}

/** The znodes that an earlier attempt left with a temporary ACL. */
async function findTemporaryAcls(
  client: ZooKeeper,
  present: readonly AclStep[],
  identity: Identity,
  work: LongWork,
): Promise<readonly AclStep[]> {
  const restricted = present.filter(
    ({ znode }) => !definitelyAllows(znode.acl, Perms.CREATE, identity),
  );
  const left = await eachOf(restricted, withoutProgress(work), async (step) => {
    const { acl } = await client.getACL(step.path);
    return isTemporaryAcl(acl ?? [], step.znode.acl) ? [step] : [];
  });
  return left.flat();
}
