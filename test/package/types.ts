/** Uses of the exported types that must keep compiling. */

import { connect } from 'tabkeeper/client';
import { type TabkeeperFixtures, test } from 'tabkeeper/playwright';
import { type Leadership, runForLeader } from 'tabkeeper/recipes';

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
