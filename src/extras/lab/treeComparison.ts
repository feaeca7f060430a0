/** Builds a table that compares the in-memory trees of all running servers at one position of a run. */

import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import type { DataTree } from '../../core/tree/dataTree.ts';
import { NO_LISTENER } from './labWorld.ts';
import { type RunPosition, Playback } from './playback.ts';
import type { Run } from '../../inspect/runs/run.ts';

export interface TreeComparisonRow {
  readonly path: string;
  /** The znode's data on each server of {@link ServerTreeComparison.sids}. Null where it is missing. */
  readonly data: readonly (string | null)[];
}

export interface ServerTreeComparison {
  /** The servers that have a tree. */
  readonly sids: readonly number[];
  readonly rows: readonly TreeComparisonRow[];
  /** The number of znodes omitted from `rows`. */
  readonly hiddenCount: number;
}

const MAX_ROWS_COUNT = 200;
const MAX_DATA_LENGTH = 60;
/** ZooKeeper's system znodes, which are the same on every server. */
const SYSTEM_PATH = '/zookeeper';

const decoder = new TextDecoder();

/**
 * Reads the servers' trees at any position of a run. The reader plays on from its last position, and replays the run
 * from the start only to go backwards or after an earlier command has changed.
 */
export class TreeReader {
  #run: Run;
  #playback: Playback;

  constructor(run: Run) {
    this.#run = run;
    this.#playback = new Playback(run, NO_LISTENER);
  }

  /** Replaces the run's commands, and keeps its setup and initial data. */
  setCommands(commands: Run['commands']): void {
    this.#run = { ...this.#run, commands };
    if (!this.#playback.switchCommands(commands)) this.#restart();
  }

  at(position: RunPosition): ServerTreeComparison {
    return compareServerTrees(this.ensembleAt(position));
  }

  /** Returns the ensemble at `position`. The next call changes or replaces that ensemble. */
  ensembleAt(position: RunPosition): SimEnsemble {
    if (this.#playback.hasPassed(position)) this.#restart();
    // Advance by events only, since the trees do not change between events. If the clock advanced too, a new command
    // at an earlier time would force a replay.
    this.#playback.playTo({ ...position, timeMs: 0 });
    return this.#playback.world.ensemble;
  }

  #restart(): void {
    this.#playback = new Playback(this.#run, NO_LISTENER);
  }
}

export function compareServerTrees(ensemble: SimEnsemble): ServerTreeComparison {
  const trees = ensemble.sids.flatMap((sid) => {
    const tree = ensemble.memory(sid);
    return tree === null ? [] : [{ sid: Number(sid), tree }];
  });
  const paths = new Set(trees.flatMap(({ tree }) => pathsOf(tree)));
  const shown = [...paths].sort().slice(0, MAX_ROWS_COUNT);
  return {
    sids: trees.map(({ sid }) => sid),
    rows: shown.map((path) => ({ path, data: trees.map(({ tree }) => dataOf(tree, path)) })),
    hiddenCount: paths.size - shown.length,
  };
}

function pathsOf(tree: DataTree): readonly string[] {
  const paths: string[] = [];
  const waiting = [''];
  for (let parent = waiting.pop(); parent !== undefined; parent = waiting.pop()) {
    for (const name of tree.getChildren(parent === '' ? '/' : parent, null).children) {
      const path = `${parent}/${name}`;
      if (path === SYSTEM_PATH) continue;
      paths.push(path);
      waiting.push(path);
    }
  }
  return paths;
}

function dataOf(tree: DataTree, path: string): string | null {
  const node = tree.getNode(path);
  if (node === null) return null;
  const text = decoder.decode(node.data ?? new Uint8Array());
  return text.length > MAX_DATA_LENGTH ? `${text.slice(0, MAX_DATA_LENGTH)}…` : text;
}
