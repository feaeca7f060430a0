/** A server keeps the history that an empty or restored majority takes from it. */

import { expect, test } from 'vitest';
import { loadAlone, SimKeptFolders } from '../../../sim/keptFolders.ts';
import { makeMistake, MISTAKES, runMistake, stopAll } from '../../../sim/operatorMistakes.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';

const SEEDS = process.env['TEST_FULL'] === '1' ? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] : [1, 2];

test.each(MISTAKES)(
  'after %s, one folder has the old history, whenever the server crashes',
  async (mistake) => {
    const syncs = new Set<string | undefined>();
    for (const seed of SEEDS) {
      let step = 0;
      for (let hasCrashed = true; hasCrashed; step++) {
        const run = await runMistake(mistake, seed, step);
        syncs.add(run.syncs[0]);
        ({ hasCrashed } = run);
      }
      expect(step).toBeGreaterThan(20);
    }
    // A TRUNC cannot leave epoch 0.
    expect(syncs).toEqual(new Set(mistake.includes('standalone') ? ['SNAP'] : ['SNAP', 'TRUNC']));
  },
  120_000,
);

async function afterMistake(electionCount: number) {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, checked: false });
  const { disk } = ensemble.machine(1);
  const kept = new SimKeptFolders(disk);
  await makeMistake(ensemble, 'growing an ensemble of one', { writeCount: 2, electionCount });
  const syncs: string[] = [];
  ensemble.simulation.subscribe(['zab'], ({ sid, event }) => {
    if (sid === 1n && event.type === 'synchronizing') syncs.push(event.sync);
  });
  return { ensemble, kept, syncs, history: loadAlone(disk.durableFiles()) };
}

test.each([
  ['TRUNC', 1],
  ['SNAP', 2],
])('the manual’s recovery brings the writes back after a %s', async (sync, electionCount) => {
  const { ensemble, kept, syncs } = await afterMistake(electionCount);
  ensemble.start(1);
  expect((await ensemble.checkTreesEqual()).has('/late1')).toBe(false);
  expect(syncs).toEqual([sync]);
  await stopAll(ensemble);
  for (const sid of ensemble.sids) ensemble.machine(sid).disk.wipe();
  for (const [name, bytes] of kept.folders.get('superseded-1') ?? [])
    ensemble.machine(1).disk.put(name, bytes);
  ensemble.start(1, 2);
  await ensemble.untilServing();
  ensemble.start(3);
  expect((await ensemble.checkTreesEqual()).has('/late1')).toBe(true);
});

test.each(['link', 'copy'] as const)(
  'a server that cannot %s its history asks for a SNAP',
  async (kind) => {
    const { ensemble, kept, syncs, history } = await afterMistake(1);
    kept.failing = kind;
    ensemble.start(1);
    await ensemble.checkTreesEqual();
    expect(syncs).toEqual(['TRUNC', 'SNAP']);
    expect([...kept.folders.values()].map(loadAlone)).toEqual([history]);
  },
);

test.each(['create', 'move'] as const)(
  'a server that cannot %s stops, says why, and starts again',
  async (kind) => {
    const { ensemble, kept, history } = await afterMistake(2);
    kept.failing = kind;
    ensemble.start(1);
    await ensemble.until(() => ensemble.exitReason(1) !== null, 'server 1 stops');
    expect(ensemble.exitReason(1)).toMatch(/injected error.* start the server again$/);
    kept.failing = null;
    ensemble.start(1);
    await ensemble.checkTreesEqual();
    expect([...kept.folders.values()].map(loadAlone)).toEqual([history]);
  },
);

test('a snapshot that the server has served is kept too', async () => {
  const { ensemble, kept } = await afterMistake(2);
  ensemble.start(1);
  await ensemble.untilServing();
  ensemble.partition([1], [2, 3]);
  await ensemble.until(() => !ensemble.serving(1), 'server 1 loses its leader');
  const peer = ensemble.loadedPeer(1);
  if (peer !== null) peer.needsSnapshot = true;
  ensemble.heal();
  await ensemble.untilServing();
  expect([...kept.folders.keys()]).toEqual(['superseded-1', 'superseded-2']);
});
