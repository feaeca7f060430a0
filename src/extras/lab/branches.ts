/** The branches of a run. A command given at a past moment forks a new branch and keeps the old one. Pure. */

import type { RunPosition } from './playback.ts';
import type { Run } from '../../inspect/runs/run.ts';

export interface Branch {
  readonly id: number;
  readonly run: Run;
  /** The parent branch and the position of the fork. Null for the first branch. */
  readonly fork: { readonly from: number; readonly position: RunPosition } | null;
  /** The view at the time the user last left this branch, or null if the user has never left it. */
  readonly lastView: BranchView | null;
}

export interface BranchView {
  readonly position: RunPosition;
  /** The latest time that the user has seen. */
  readonly seenMs: number;
}

export interface Branches {
  /** Oldest first. */
  readonly all: readonly Branch[];
  /** Id of the branch on screen. */
  readonly current: number;
}

export function createBranches(run: Run): Branches {
  return { all: [{ id: 1, run, fork: null, lastView: null }], current: 1 };
}

export function findBranch({ all }: Branches, id: number): Branch | null {
  return all.find((branch) => branch.id === id) ?? null;
}

/** Updates the current branch after a command was appended to its run. */
export function extendBranch(branches: Branches, run: Run): Branches {
  return updateCurrent(branches, { run });
}

/** Forks the current branch at the position on screen, and makes `run` the current branch. */
export function forkBranch(branches: Branches, run: Run, left: BranchView): Branches {
  const { position } = left;
  const from = branches.current;
  const id = Math.max(...branches.all.map((branch) => branch.id)) + 1;
  const { all } = updateCurrent(branches, { lastView: left });
  return { all: [...all, { id, run, fork: { from, position }, lastView: null }], current: id };
}

/** Switches to another branch, saving the view of the current one. */
export function switchBranch(branches: Branches, id: number, left: BranchView): Branches {
  return findBranch(branches, id) === null
    ? branches
    : { ...updateCurrent(branches, { lastView: left }), current: id };
}

/** Returns the first command after the fork, which is used as the branch's label. */
export function firstCommandAfterFork({ run, fork: from }: Branch): string | null {
  return from === null ? null : (run.commands[from.position.commandCount]?.command ?? null);
}

function updateCurrent(branches: Branches, change: Partial<Branch>): Branches {
  const { all, current } = branches;
  return {
    all: all.map((branch) => (branch.id === current ? { ...branch, ...change } : branch)),
    current,
  };
}
