/** A tab keeps the write that its leader lacks, and opens it as a new room. */

import { status, write } from '../../../src/testing/playwright/fixtures.ts';
import { ready, showViews } from '../harness/ensemble.ts';
import { expect, test } from '../harness/servers.ts';

test('Storage lists the history that a returning leader had, and opens it as a new room', async ({
  openEnsemble,
}) => {
  const ensemble = await openEnsemble({ ui: false });
  const former = await ensemble.leader();
  const { sid } = await status(former);
  await write(former, '/before', 'on every server');
  for (const other of [1, 2, 3]) if (other !== sid) await ensemble.fault(`hold ${sid} > ${other}`);
  // The write fails when its server steps down.
  await former.evaluate(() => globalThis.tabkeeper?.client.create('/only-here').catch(String));
  await ensemble.fault(`crash ${sid}`);
  await write(await ensemble.leader(), '/later', 'without it');
  await ensemble.heal();
  await ready(former);

  await showViews(former);
  await former.getByTestId('tab-storage').click();
  const history = former.getByTestId('old-history');
  await expect(history).toContainText(`Server ${sid}’s data`);
  const oldUrl = former.url();
  await history.getByRole('button', { name: 'Open as a new room' }).click();
  await former.waitForURL((url) => url.href !== oldUrl);
  await expect
    .poll(() =>
      former
        .evaluate(async () =>
          (await globalThis.tabkeeper?.client.getChildren('/'))?.children.toSorted(),
        )
        .catch(String),
    )
    .toEqual(['before', 'only-here', 'zookeeper']);
});
