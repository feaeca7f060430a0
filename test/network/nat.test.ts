/** Each browser is behind its own router, as on home, corporate and mobile networks. */

import { test } from 'vitest';
import { behindRouters } from './frame/behindRouters.ts';
import { onNetwork } from './frame/onNetwork.ts';

test('browsers behind routers connect through the operator’s TURN server', { retry: 0 }, () =>
  onNetwork(async (stage) => {
    const homes = await behindRouters(stage, 3);
    const room = await stage.open(homes.map((home) => stage.network.host(home, 2)));
    await room.expectLinks('webrtc');
    await room.startWriting();
    await room.replaceLeader();
    await room.moreWritten(100);
    await room.expectAllKept();
  }),
);
