/**
 * ProcessConsistency at the end of a run: any prefix of a server's log loads to the tree of that moment. This
 * truncates a copy of the disk at a random byte, loads it with the real code and compares the result with the model.
 */

import { makePeerConfig } from '../../src/core/config/makePeerConfig.ts';
import { buildDatabaseOptions } from '../../src/core/quorum/optionsFromConfig.ts';
import { ZKDatabase } from '../../src/core/storage/zkDatabase.ts';
import type { DataTree } from '../../src/core/tree/dataTree.ts';
import { type Sid, type Zxid, zxidToString } from '../../src/core/wire/ids.ts';
import { DiskHistory, isCompleteSnapshot } from '../../src/platform/sim/diskHistory.ts';
import type { SimDisk } from '../../src/platform/sim/simDisk.ts';
import type { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { Simulation } from '../../src/platform/sim/simWorld.ts';
import { RunViolation } from '../../src/platform/sim/invariantChecks.ts';
import { type TreeModel, wrongField } from './treeModel.ts';

const LOAD_LIMIT_MS = 60_000;

/** Returns false if the disk has no log to truncate, in which case nothing is checked. */
export function checkDisk(
  sid: Sid,
  disk: SimDisk,
  tree: TreeModel,
  random: SimRandom,
  initialZxidCounter: bigint | null,
): boolean {
  const files = randomPrefix(disk.durableFiles(), random);
  if (files === null) return false;
  const describe = (what: string): RunViolation =>
    new RunViolation(`server ${sid}, its disk cut to ${[...files.keys()].join(', ')}: ${what}`);
  const simulation = new Simulation(1);
  const machine = simulation.machine('copy', sid);
  for (const [name, bytes] of files) machine.disk.put(name, bytes);
  const lastComplete = lastZxidOn(machine.disk);
  simulation.subscribe(['storage'], ({ event }) => {
    if (event.topic === 'storage' && event.type === 'digestMismatch')
      throw describe(`replay gives a different tree at ${zxidToString(event.zxid)}`);
  });
  const options = buildDatabaseOptions(
    makePeerConfig({
      sid,
      quorumVerifier: null,
      dataDir: '/copy',
      initialZxidCounter,
      extendedTypesEnabled: true,
    }),
  );
  const database = new ZKDatabase(machine.boot(), options, () => {});
  let outcome: string | null = 'it is never loaded';
  database.load((loaded) => {
    outcome = loaded.ok ? null : loaded.error.message;
  });
  simulation.time.runFor(LOAD_LIMIT_MS);
  if (outcome !== null) throw describe(outcome);
  compare(database.tree, lastComplete, tree, describe);
  return true;
}

/** The zxid of the last complete record or a newer snapshot. Call it before the loader truncates the log. */
function lastZxidOn(disk: SimDisk): Zxid {
  const history = new DiskHistory(disk);
  history.update({ kind: 'crashed' });
  return history.lastZxid;
}

/** The logs up to a random byte, with the older snapshots. Null if there is no usable prefix. */
function randomPrefix(
  files: ReadonlyMap<string, Uint8Array>,
  random: SimRandom,
): ReadonlyMap<string, Uint8Array> | null {
  const logs = [...files.keys()]
    .filter((name) => name.startsWith('log.'))
    .sort((left, right) => (zxidOf(left) < zxidOf(right) ? -1 : 1));
  if (logs.length === 0 || files.has('installingSnapshot')) return null;
  const last = random.integer(0, logs.length - 1);
  const cutName = logs[last] ?? '';
  const kept = new Map<string, Uint8Array>();
  for (const [name, bytes] of files) {
    const isLater = logs.indexOf(name) > last;
    const isNewer = name.startsWith('snapshot.') && zxidOf(name) >= zxidOf(cutName);
    if (!isLater && !isNewer) kept.set(name, bytes);
  }
  // A log needs a complete earlier snapshot to start from.
  const isStart = ([name, bytes]: readonly [string, Uint8Array]): boolean =>
    name.startsWith('snapshot.') && isCompleteSnapshot(bytes);
  if (![...kept].some(isStart)) return null;
  const whole = kept.get(cutName) ?? new Uint8Array(0);
  kept.set(cutName, whole.slice(0, random.integer(0, whole.length)));
  return kept;
}

const zxidOf = (name: string): bigint => BigInt(`0x${name.slice(name.indexOf('.') + 1)}`);

/** Checks that every complete record was loaded and that each znode matches the model. */
function compare(
  loaded: DataTree,
  lastComplete: Zxid,
  tree: TreeModel,
  describe: (what: string) => RunViolation,
): void {
  const zxid = loaded.lastProcessedZxid;
  if (zxid !== lastComplete) {
    throw describe(
      `it is loaded up to ${zxidToString(zxid)}, and its last complete record is ${zxidToString(lastComplete)}`,
    );
  }
  for (const path of tree.paths) {
    const expected = tree.statAt(path, zxid);
    const node = loaded.getNode(path);
    if (expected === null && node === null) continue;
    const isSame =
      expected !== null &&
      node !== null &&
      wrongField(node.toStat({ extendedTypesEnabled: true }), expected) === null &&
      textOf(node.data) === tree.at(path, zxid)?.data;
    if (!isSame) throw describe(`${path} differs from the log at ${zxidToString(zxid)}`);
  }
}

const textOf = (data: Uint8Array | null): string | null =>
  data === null ? null : new TextDecoder().decode(data);
