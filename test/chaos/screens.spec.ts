/** After each fault has settled, every real tab's screen agrees with the servers. `CHAOS_SEED` changes the order and the victims. */

import type { Page } from '@playwright/test';
import { SimRandom } from '../../src/platform/sim/simRandom.ts';
import { ready, write } from '../browser/harness/ensemble.ts';
import { closeTab, openTab, readLink, seated, status } from '../browser/harness/room.ts';
import { expect, test } from '../browser/harness/servers.ts';
import { findUntruths } from './screens.ts';

const SEED = Number(process.env['CHAOS_SEED'] ?? 1);
const FAULTS = ['close', 'freeze', 'partition', 'crash', 'crashTwo'] as const;
/** Servers 1 and 2 are the host's. Server 3 and the observer, server 4, are in a second profile. */
const SIDS = [1, 2, 3, 4];
const IN_TIME = { timeout: 60_000 };

for (const hasDemo of [false, true]) {
  test(`every tab shows the true room after each fault, ${hasDemo ? 'with' : 'without'} the demo, seed ${SEED} @demanding`, async ({
    browser,
    context,
    appUrl,
  }, testInfo) => {
    test.slow();
    const random = new SimRandom(SEED, `screens ${hasDemo}`);
    const guest = await browser.newContext();
    const pages = new Map<number, Page>([[1, await openTab(context, `${appUrl}#new`)]]);
    const tabs = { pages, frozen: new Set<number>(), apart: new Set<number>(), hasDemo };
    const tab = (sid: number) => pages.get(sid) as Page;
    await seated(tab(1));
    const url = await readLink(tab(1));
    const fault = (line: string) =>
      tab(4).evaluate((text) => globalThis.tabkeeper?.fault(text, Infinity), line);

    async function open(sid: number) {
      pages.set(sid, await openTab(sid <= 2 ? context : guest, url));
      await ready(tab(sid));
    }

    async function check(name: string, down: readonly number[]) {
      await test.step(name, async () => {
        await expect(async () => {
          const awake = [...pages].filter(([sid]) => !tabs.frozen.has(sid));
          const all = await Promise.all(awake.map(([, page]) => status(page)));
          const serving = all.filter(
            (server) => server.serving && !down.includes(server.leader ?? 0),
          );
          expect(all.filter((server) => server.serving)).toEqual(serving);
          expect(serving.map(({ sid }) => sid).sort()).toEqual(
            SIDS.filter((sid) => !down.includes(sid)),
          );
          expect(await findUntruths(tabs)).toEqual([]);
        }).toPass(IN_TIME);
      });
    }

    await open(2);
    await write(tab(2), '/hello', 'world');
    for (const sid of [3, 4]) await open(sid);
    if (hasDemo) {
      await tab(1).getByTestId('tab-demo').click();
      await tab(1).getByTestId('start-demo').click();
    }
    await check('at the start', []);

    const order = FAULTS.map((kind) => ({ kind, rank: random.between(0, 1) })).sort(
      (one, other) => one.rank - other.rank,
    );
    for (const { kind } of order) {
      const sid = random.chance(0.7)
        ? Number((await status(tab(4))).leader)
        : random.pick([1, 2, 3]);
      if (kind === 'close') {
        await closeTab(tab(sid));
        pages.delete(sid);
      } else if (kind === 'partition')
        await fault(`partition ${sid} | ${SIDS.filter((each) => each !== sid).join(' ')}`);
      else await fault(kind === 'crashTwo' ? `crash ${sid} ${(sid % 3) + 1}` : `${kind} ${sid}`);
      if (kind === 'freeze') tabs.frozen.add(sid);
      if (kind === 'freeze' || kind === 'partition') tabs.apart.add(sid);
      await check(`${kind} ${sid}`, kind === 'crashTwo' ? SIDS : [sid]);
      await pages.get(sid)?.screenshot({ path: testInfo.outputPath(`${kind}.png`) });

      await (kind === 'close' ? open(sid) : fault('heal'));
      tabs.frozen.clear();
      tabs.apart.clear();
      await check(`after ${kind} ${sid}`, []);
      await tab(sid).screenshot({ path: testInfo.outputPath(`after-${kind}.png`) });
    }
    await guest.close();
  });
}
