/**
 * An operator's mistakes, after which a majority elects a leader without the writes of server 1. No protocol prevents
 * that, so the invariants are off. Server 1 must keep its history in one folder, whichever step a crash interrupts.
 */

import { assert } from '../../src/core/base/assert.ts';
import { parseQuorumVerifier } from '../../src/core/config/configText.ts';
import type { PeerConfig } from '../../src/core/config/peerConfig.ts';
import { serverLine } from '../../src/platform/sim/members.ts';
import { RunViolation } from '../../src/platform/sim/invariantChecks.ts';
import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { loadAlone, SimKeptFolders } from './keptFolders.ts';
import { ScriptedEnsemble } from './scriptedEnsemble.ts';

export const MISTAKES = [
  'growing a standalone server',
  'growing an ensemble of one',
  'growing from three to seven',
  'wiping a majority',
  'restoring a majority',
] as const;
export type Mistake = (typeof MISTAKES)[number];

export const ALONE: Partial<PeerConfig> = {
  quorumVerifier: parseQuorumVerifier(serverLine(1, 'participant')),
  standaloneEnabled: false,
};
export const STANDALONE: Partial<PeerConfig> = {
  quorumVerifier: null,
  clientAddress: 'server-1:2181',
};
const OF_THREE: Partial<PeerConfig> = {
  quorumVerifier: parseQuorumVerifier(
    [1, 2, 3].map((sid) => serverLine(sid, 'participant')).join('\n'),
  ),
};

export const ensembleSizeFor = (mistake: Mistake): number =>
  mistake === 'growing from three to seven' ? 7 : 3;

/** Creates `count` znodes through server `sid`, and waits until every server has logged them. */
export async function writeZnodes(
  ensemble: ScriptedEnsemble,
  prefix: string,
  count: number,
  sid = 1,
): Promise<void> {
  const { simulation } = ensemble;
  await ensemble.untilServing();
  const client = await ensemble.connect(sid);
  for (let index = 0; index < count; index++)
    await simulation.settle(client.create(`/${prefix}${index}`, Uint8Array.of(index)));
  await simulation.settle(client.close());
  await simulation.sleep(50);
}

export async function stopAll(ensemble: ScriptedEnsemble): Promise<void> {
  for (const sid of ensemble.running) await ensemble.stop(sid);
}

/** Ends with server 1 down, and a majority that serves without its last writes. */
export async function makeMistake(
  ensemble: ScriptedEnsemble,
  mistake: Mistake,
  { writeCount, electionCount }: { readonly writeCount: number; readonly electionCount: number },
): Promise<void> {
  const isAlone =
    mistake === 'growing a standalone server' || mistake === 'growing an ensemble of one';
  const old = isAlone ? [1] : [1, 2, 3];
  const before =
    mistake === 'growing a standalone server' ? STANDALONE : isAlone ? ALONE : OF_THREE;
  for (const sid of old) ensemble.configure(sid, before);
  ensemble.start(...old);
  await writeZnodes(ensemble, 'early', writeCount);
  const backups = [2, 3].map((sid) => ensemble.machine(sid).disk.durableFiles());
  await writeZnodes(ensemble, 'late', writeCount);
  await stopAll(ensemble);
  for (const sid of old) ensemble.configure(sid, {});
  await ensemble.simulation.sleep(5_000);

  const majority = mistake === 'growing from three to seven' ? [4, 5, 6, 7] : [2, 3];
  for (const [index, sid] of majority.entries()) {
    const { disk } = ensemble.machine(sid);
    disk.wipe();
    if (mistake !== 'restoring a majority') continue;
    for (const [name, bytes] of backups[index] ?? []) disk.put(name, bytes);
  }
  for (let count = 0; count < electionCount; count++) {
    await stopAll(ensemble);
    ensemble.start(...majority);
    await ensemble.untilServing();
  }
  // In a new epoch, the leader's own writes turn a SNAP into a TRUNC.
  if (mistake === 'restoring a majority' && writeCount % 2 === 0)
    await writeZnodes(ensemble, 'other', 1, 2);
}

export interface MistakeRun {
  /** How server 1 was synchronized, once for each attempt. */
  readonly syncs: readonly string[];
  /** False if server 1 was in sync before the step. */
  readonly hasCrashed: boolean;
}

/** Crashes server 1 at the `crashStep`th disk step of its synchronization. Throws a `RunViolation`. */
export async function runMistake(
  mistake: Mistake,
  seed: number,
  crashStep: number,
): Promise<MistakeRun> {
  const random = new SimRandom(seed);
  const config = { snapCount: random.chance(0.5) ? 6 : 100_000, gzipSnapshots: random.chance(0.3) };
  const participantCount = ensembleSizeFor(mistake);
  const ensemble = new ScriptedEnsemble({ seed, participantCount, config, checked: false });
  const { disk } = ensemble.machine(1);
  const kept = new SimKeptFolders(disk);
  const amounts = { writeCount: random.integer(1, 6), electionCount: 1 + (seed % 2) };
  await makeMistake(ensemble, mistake, amounts);
  const history = loadAlone(disk.durableFiles());
  assert(history.includes('late0'), 'server 1 has the last writes');

  const syncs: string[] = [];
  ensemble.simulation.subscribe(['zab'], ({ sid, event }) => {
    if (sid === 1n && event.type === 'synchronizing') syncs.push(event.sync);
  });
  let stepCount = 0;
  disk.stepping = () => {
    if (syncs.length > 0 && stepCount++ === crashStep) ensemble.crash(1);
  };
  ensemble.start(1);
  await ensemble.until(() => ensemble.serving(1) || stepCount > crashStep, 'server 1 is in sync');
  disk.stepping = null;
  const hasCrashed = stepCount > crashStep;
  if (hasCrashed) ensemble.start(1);
  const tree = await ensemble.checkTreesEqual();
  assert(!tree.has('/late0'), 'the ensemble has lost the last writes');

  const prefix = mistake === 'growing a standalone server' ? 'replaced' : 'superseded';
  const found = [...kept.folders].map(([name, files]) => `${name}: ${loadAlone(files)}`);
  if (found.join('; ') !== `${prefix}-1: ${history}`) {
    const where = `${mistake}, seed ${seed}, step ${crashStep} of ${syncs.join(', ')}`;
    throw new RunViolation(
      `${where}: server 1 had ${history}, but kept ${found.join('; ') || 'nothing'}`,
    );
  }
  return { syncs, hasCrashed };
}
