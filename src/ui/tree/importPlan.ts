/** Plans an import: which nodes it would create, change and delete, and what prevents it. Makes no changes itself. */

import { maskDigestIds } from '../../core/tree/acl.ts';
import { parentPath } from '../../core/tree/paths.ts';
import { type ACL, OPEN_ACL_UNSAFE, Perms } from '../../core/wire/dataRecords.ts';
import { inTurns } from '../scheduling/inTurns.ts';
import { type LongWork, withoutProgress } from '../scheduling/longWork.ts';
import { type Identity, mayAllow, sameAcl } from './access.ts';
import { type ExistingNode, obstacleTo } from './importObstacles.ts';
import type { ImportStep } from './importStep.ts';
import {
  absolute,
  isServersOwn,
  sameBytes,
  type Subtree,
  type SubtreeNode,
} from './subtreeFile.ts';

/** For nodes that are not in the file: `merge` keeps them, `replace` deletes them. */
export type ImportMode = 'merge' | 'replace';

export interface ImportPlan {
  /** In order: deletions from the leaves up, then creations from the root down. */
  readonly steps: readonly ImportStep[];
  readonly unchangedCount: number;
  /** The number of ephemeral nodes in the file. They are left out. */
  readonly ephemeralCount: number;
  /** The number of ZooKeeper's own nodes in the file. They are left out. */
  readonly ownCount: number;
  /** A sentence for each node that cannot be imported. If there is any, nothing is imported. */
  readonly obstacles: readonly string[];
}

export interface ImportPlace {
  readonly target: string;
  /** The nodes that exist at and below `target`, parents first. A merge needs only those that the file names. */
  readonly existing: readonly ExistingNode[];
  /** The ancestors of `target` that do not exist, from the top. */
  readonly missing: readonly string[];
  /** The node above all that have to be made, with its whole path; null if `target` exists. */
  readonly above: ExistingNode | null;
  readonly who: Identity;
}

/** Plans the import of `imported` at that place. */
export async function planImport(
  imported: Subtree,
  place: ImportPlace,
  mode: ImportMode,
  work: LongWork,
): Promise<ImportPlan> {
  const { target, missing, who } = place;
  const existing = new Map<string, ExistingNode>();
  await inTurns(place.existing, withoutProgress(work), (node) => existing.set(node.path, node));
  const named = new Set<string>();
  const changes: ImportStep[] = missing.map((path) => ({ kind: 'create', path, node: EMPTY }));
  const counts = { unchangedCount: 0, ephemeralCount: 0, ownCount: 0 };
  await inTurns(imported.nodes, withoutProgress(work), (node) => {
    named.add(node.path);
    if (isServersOwn(absolute(target, node.path))) counts.ownCount += 1;
    else if (node.ephemeral) counts.ephemeralCount += 1;
    else {
      const steps = stepsFor(node, target, existing.get(node.path), who);
      if (steps.length === 0) counts.unchangedCount += 1;
      for (const step of steps) changes.push(step);
    }
  });
  const deletions: ImportStep[] = [];
  await inTurns(mode === 'replace' ? existing.keys() : [], withoutProgress(work), (each) => {
    const path = absolute(target, each);
    if (!named.has(each) && !isServersOwn(path)) deletions.push({ kind: 'delete', path });
  });
  // In a subtree parents come first, but they must be deleted last.
  const steps = [...deletions.reverse(), ...changes];
  return { steps, ...counts, obstacles: await obstaclesTo(steps, place, work) };
}

const EMPTY: SubtreeNode = { path: '/', data: null, acl: OPEN_ACL_UNSAFE, ephemeral: false };

/** Each only once, since a node can be in the way of many steps. */
async function obstaclesTo(
  steps: readonly ImportStep[],
  { target, existing, above, who }: ImportPlace,
  work: LongWork,
): Promise<readonly string[]> {
  const there = new Map<string, ExistingNode>();
  if (above !== null) there.set(above.path, above);
  await inTurns(existing, withoutProgress(work), (node) =>
    there.set(absolute(target, node.path), node),
  );
  const obstacles = new Set<string>();
  await inTurns(steps, work, (step) => {
    const [found, parent] = [there.get(step.path), there.get(parentPath(step.path))];
    const obstacle = obstacleTo(step, { found, parent, who });
    if (obstacle !== null) obstacles.add(obstacle);
  });
  return [...obstacles];
}

/** Empty if the node already exists with the same content. */
function stepsFor(
  node: SubtreeNode,
  target: string,
  found: ExistingNode | undefined,
  who: Identity,
): readonly ImportStep[] {
  const path = absolute(target, node.path);
  if (found === undefined) return [{ kind: 'create', path, node }];
  if (node.unspecified === 'all') return [];
  const steps: ImportStep[] = [];
  if (found.isClosed === true || !sameBytes(found.data, node.data)) {
    steps.push({ kind: 'change', path, node });
  }
  if (node.unspecified === undefined && !hasList(found, node.acl, who)) {
    steps.push({ kind: 'access', path, node });
  }
  return steps;
}

/** A tab that may not change the list is shown it without the hashes of passwords. */
const hasList = ({ acl }: ExistingNode, wanted: readonly ACL[], who: Identity): boolean =>
  sameAcl(acl, wanted) || (!mayAllow(acl, Perms.ADMIN, who) && sameAcl(acl, maskDigestIds(wanted)));
