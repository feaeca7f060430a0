/** The Data tab reads with single requests, so ZooKeeper's limits on a `multiRead` never apply to it. */

import { expect, test } from 'vitest';
import { Op, ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { SimEnsemble } from '../../../../../src/platform/sim/ensemble.ts';
import { unwatched } from '../../../../../src/ui/base/scheduling/longWork.ts';
import { applyChange } from '../../../../../src/ui/panels/data/change/applyChange.ts';
import { type Edit, invert } from '../../../../../src/ui/panels/data/change/change.ts';
import { previewDeletion } from '../../../../../src/ui/panels/data/change/deletion.ts';
import { previewImport } from '../../../../../src/ui/panels/data/importing/importPlan.ts';
import { readSubtree } from '../../../../../src/ui/panels/data/subtree/exportSubtree.ts';

test('Export, Import, Delete and Undo handle more than 1,000 znodes and 64 MiB', async () => {
  const ensemble = new SimEnsemble({ seed: 5, participantCount: 3 });
  ensemble.startAll();
  await ensemble.untilServing();
  const addresses = [ensemble.clientAddress(1)];
  const tab = new ZooKeeper(ensemble.clientMachine().boot(), { addresses });
  const steps = async (): Promise<void> => {
    const paths = Array.from({ length: 1_100 }, (_, at) => `/app/${at}`);
    await tab.multi(['/app', ...paths].map((path) => Op.create(path)));
    for (const path of paths.slice(0, 70)) await tab.setData(path, new Uint8Array(1_000_000));
    const file = await readSubtree(tab, '/app', unwatched);
    expect(file.znodes.filter(({ data }) => data?.length === 1_000_000)).toHaveLength(70);
    const written: Edit[] = [];
    await applyChange(tab, await previewDeletion(tab, '/app', unwatched), unwatched, written);
    expect(await tab.exists('/app')).toBeNull();
    await applyChange(tab, { change: invert(written) }, unwatched, []);
    const options = { target: '/app', mode: 'merge', hasAcls: true } as const;
    const plan = await previewImport(tab, file, options, unwatched);
    expect([plan.change, plan.unchangedCount]).toEqual([[], paths.length + 1]);
  };
  await ensemble.simulation.settle(steps(), 3_600_000);
});
