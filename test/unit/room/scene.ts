/** A simulated room with three browsers, for directed tests. Any violation of its checks fails the test. */

import { expect, onTestFinished } from 'vitest';
import type { SimBrowser } from '../../sim/rooms/browser.ts';
import { type LinkKind, SimRoom } from '../../sim/rooms/room.ts';
import type { SimTab } from '../../sim/rooms/tab.ts';

export function scene(servers: 1 | 3 | 5 = 3, kind: LinkKind = 'plain', seed = 1) {
  const room = new SimRoom(seed, servers, kind);
  onTestFinished(() => expect(room.violations).toEqual([]));
  const serve = async (...tabs: SimTab[]) => {
    await room.until(() => tabs.every(({ isServing }) => isServing), 30_000);
    expect(tabs.filter(({ isServing }) => !isServing).map(String)).toEqual([]);
  };
  return {
    room,
    a: room.addBrowser(),
    b: room.addBrowser(),
    c: room.addBrowser(),
    serve,
    open: async (browser: SimBrowser, sid: number | null = null) => {
      const tab = room.open(browser, { sid });
      await room.run(4_000);
      return tab;
    },
    write: async (tab: SimTab) => {
      await serve(tab);
      void room.write(tab);
      await room.run(500);
    },
    close: async (...tabs: SimTab[]) => {
      for (const tab of tabs) tab.close();
      await room.run(1_000);
    },
  };
}
