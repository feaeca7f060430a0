/** A laptop's Wi-Fi drops packets for a while, goes away, or is slow. */

import type { Page } from '@playwright/test';
import { expect, test } from 'vitest';
import { PATIENCE_MS, servesWithout, status } from '../../src/testing/playwright/tabs.ts';
import { ready } from '../browser/harness/ensemble.ts';
import { onNetwork } from './frame/onNetwork.ts';

/** A new link has the longest timeout, which has shrunk to the shortest after this long. */
const SETTLED_LINK_MS = 10_000;

const readEpochs = (pages: readonly Page[]): Promise<readonly number[]> =>
  Promise.all(pages.map(async (page) => Number((await status(page)).epoch)));

test('a remote leader stays the leader through a gap of 4 s', { retry: 0 }, () =>
  onNetwork(async ({ network, server, open }) => {
    const home = network.segment('10.77.0');
    await server(home);
    const hosts = [11, 12, 13].map((number) => network.host(home, number));
    const room = await open(hosts);
    await room.expectLinks('webrtc');
    await room.startWriting();
    await room.waitForLinkAge(SETTLED_LINK_MS);
    const states = await Promise.all(room.pages.map(async (page) => (await status(page)).state));
    const before = await readEpochs(room.pages);
    expect(await hosts[states.indexOf('LEADING')]?.dropPackets(4_000)).toBeGreaterThan(0);
    await room.moreWritten(20);
    expect(await readEpochs(room.pages)).toEqual(before);
    await room.expectAllKept();
  }),
);

test.for([{ hasSecondInterface: false }, { hasSecondInterface: true }])(
  'three tabs keep their sessions when their laptop loses its address (second interface: $hasSecondInterface)',
  { retry: 0 },
  ({ hasSecondInterface }) =>
    onNetwork(async ({ network, server, open }) => {
      const home = network.segment('10.77.0');
      await server(home);
      const laptop = network.host(home, 11);
      if (hasSecondInterface) network.addInterface(laptop, network.segment('10.78.0'), 11);
      const room = await open([laptop, laptop, laptop]);
      await room.expectLinks('webrtc');
      const [epoch = 0] = await readEpochs(room.pages);
      const readSessions = () =>
        Promise.all(
          room.pages.map((page) => page.evaluate(() => globalThis.tabkeeper?.client.sessionId)),
        );
      const sessions = await readSessions();

      laptop.removeAddress();
      await room.expectLinks('broadcast');
      for (const page of room.pages) {
        await expect
          .poll(() => page.getByTestId('why-now').textContent(), { timeout: PATIENCE_MS })
          .toMatch(/is the (new )?leader.*probably because this computer’s network changed/s);
        expect(await page.evaluate(() => navigator.onLine)).toBe(hasSecondInterface);
      }
      await room.startWriting();
      await room.moreWritten(20);

      network.plug(laptop, home, 11);
      await room.expectLinks('webrtc');
      await room.moreWritten(20);
      expect(Math.max(...(await readEpochs(room.pages)))).toBeLessThanOrEqual(epoch + 1);
      expect(await readSessions()).toEqual(sessions);
      await room.expectAllKept();
    }),
);

test('a guest on a slow network sees how much of a large tree has arrived', () =>
  onNetwork(async ({ network, server, open }) => {
    const home = network.segment('10.77.0');
    await server(home);
    const laptop = network.host(home, 11);
    const room = await open([laptop, laptop, network.host(home, 12)]);
    const [host, , guest] = room.pages;
    if (host === undefined || guest === undefined) throw new Error('a tab is missing');
    const { sid } = await status(guest);
    await guest.evaluate(() => globalThis.tabkeeper?.stop());
    await servesWithout(host, sid);
    await ready(host);
    await host.evaluate(async () => {
      for (let count = 0; count < 40; count++)
        await globalThis.tabkeeper?.client.create(`/large${count}`, new Uint8Array(50_000));
    });
    laptop.limitRate(1_000);
    await guest.evaluate(() => void globalThis.tabkeeper?.start());
    const progress = guest.getByTestId('headline-progress');
    for (const unit of ['KiB', 'MiB'])
      await progress.filter({ hasText: `${unit} has arrived so far` }).waitFor();
    laptop.limitRate(null);
    await ready(guest);
    await progress.waitFor({ state: 'detached' });
  }));
