/** Makes the changes that an import has planned, and restores deleted subtrees. */

import type { ZooKeeper } from '../../client/zooKeeper.ts';
import { Perms } from '../../core/wire/dataRecords.ts';
import { explain } from '../znodes/problemText.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import { eachOf, type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { type Identity, identityOf, isAccepted, isFillingList, surelyAllows } from './access.ts';
import { Filling } from './filling.ts';
import type { ImportPlan } from './importPlan.ts';
import type { ImportStep } from './importStep.ts';
import { inMultis } from './multis.ts';
import { pathsBelow } from './subtree.ts';
import { absolute, type Subtree } from './subtreeFile.ts';

type AccessStep = Extract<ImportStep, { kind: 'access' }>;

/** Makes the planned changes. An import that ends early gives every node its own access list, or says where it could not. */
export async function carryOut(
  client: ZooKeeper,
  { steps }: Pick<ImportPlan, 'steps'>,
  work: LongWork,
): Promise<void> {
  const filling = await Filling.of(client, steps, work);
  try {
    await make(client, steps, filling, work);
  } catch (error) {
    await filling.closeAll();
    throw withOpenNodes(error, filling.leftOpen, 'Import the file again');
  }
}

/** Adds to an error which nodes were left with more rights than their own list gives. */
function withOpenNodes(
  error: unknown,
  [first, ...others]: readonly string[],
  remedy: string,
): unknown {
  if (first === undefined) return error;
  const lists =
    others.length === 0 ? `list of ${first}` : `lists of ${first} and ${others.length} more`;
  const text = `The access ${lists} may allow more than intended. ${remedy} to correct that.`;
  return new Error(`${explain(error)} ${text}`, { cause: error });
}

async function make(
  client: ZooKeeper,
  steps: readonly ImportStep[],
  filling: Filling,
  work: LongWork,
): Promise<void> {
  const access = steps.filter((step) => step.kind === 'access');
  await inMultis(filling.open(steps), work, (ops) => filling.send(ops));
  const otherCount = steps.length - access.length;
  await eachOf(
    access,
    { ...work, progress: (count) => work.progress(otherCount + count) },
    ({ path, node }) => client.setACL(path, node.acl),
  );
}

/** Restores the missing nodes of a subtree. If that ends early it can be called again for the rest. */
export async function restoreSubtree(
  client: ZooKeeper,
  subtree: Subtree,
  work: LongWork,
): Promise<void> {
  const { root, nodes } = subtree;
  const existing = new Set<string>();
  if ((await client.exists(root)) !== null) {
    const found = (paths: readonly string[]): void => paths.forEach((path) => existing.add(path));
    await pathsBelow(client, root, work, { found });
  }
  const who = await identityOf(client);
  const missing: ImportStep[] = [];
  const present: AccessStep[] = [];
  await inTurns(nodes, withoutProgress(work), (node) => {
    const path = absolute(root, node.path);
    if (existing.has(path)) present.push({ kind: 'access', path, node });
    else if (!node.ephemeral) {
      const acl = node.acl.filter((entry) => isAccepted(entry, who));
      missing.push({ kind: 'create', path, node: { ...node, acl } });
    }
  });
  const unfinished = await halfFilled(client, present, who, work);
  const steps = [...missing, ...unfinished];
  const filling = await Filling.of(client, steps, work);
  await make(client, steps, filling, work).catch((error: unknown) => {
    const open = [...unfinished.map(({ path }) => path), ...filling.leftOpen];
    throw withOpenNodes(error, open, 'Press Undo again');
  });
}

/** The nodes that an earlier call has left with more rights than their own list gives. */
async function halfFilled(
  client: ZooKeeper,
  present: readonly AccessStep[],
  who: Identity,
  work: LongWork,
): Promise<readonly AccessStep[]> {
  const closed = present.filter(({ node }) => !surelyAllows(node.acl, Perms.CREATE, who));
  const left = await eachOf(closed, withoutProgress(work), async (step) => {
    const { acl } = await client.getACL(step.path);
    return isFillingList(acl ?? [], step.node.acl) ? [step] : [];
  });
  return left.flat();
}
