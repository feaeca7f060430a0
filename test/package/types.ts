/** Uses of the exported types that must keep compiling. */

import { connect } from 'tabkeeper/client';
import { type TabEnsemble, type TabkeeperFixtures, test } from 'tabkeeper/playwright';
import { type Leadership, runForLeader } from 'tabkeeper/recipes';
import type { Ensemble } from 'tabkeeper/testing';

export const withoutFilmData = (
  openEnsemble: TabkeeperFixtures['openEnsemble'],
): TabkeeperFixtures => ({ openEnsemble });

export const withFilmData: Partial<TabkeeperFixtures> = { filmData: true };

export const extended = test.extend<{ isFilmed: boolean }>({
  isFilmed: ({ filmData }, use) => use(filmData),
});

export const campaign = (address: string): Promise<void> =>
  runForLeader(
    () => connect(address),
    '/election',
    ({ zk }: Leadership) => zk.sync(),
  );

export async function typedEvents(inNode: Ensemble, inTabs: TabEnsemble): Promise<number> {
  const { learner } = await inTabs.waitForEvent('zab.syncChosen', { sync: 'SNAP' });
  // @ts-expect-error Only other events have this field.
  inNode.events('zab.established', { learner });
  return learner;
}
