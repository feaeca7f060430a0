/** A machine changes networks, like a phone that leaves the Wi-Fi. */

import { test } from 'vitest';
import { behindRouters } from './frame/behindRouters.ts';
import { onNetwork } from './frame/onNetwork.ts';

test(
  'a browser that changes networks during writes reconnects, and no acknowledged write is lost',
  { retry: 0 },
  () =>
    onNetwork(async (stage) => {
      const [first, second, third, elsewhere] = await behindRouters(stage, 4);
      if (!first || !second || !third || !elsewhere) throw new Error('a home network is missing');
      const hosts = [first, second, third].map((home) => stage.network.host(home, 2));
      const room = await stage.open(hosts);
      await room.startWriting();
      await room.moreWritten(20);
      const [traveller] = hosts;
      if (traveller !== undefined) stage.network.plug(traveller, elsewhere, 2);
      await room.moreWritten(100);
      await room.replaceLeader();
      await room.expectAllKept();
    }),
);
