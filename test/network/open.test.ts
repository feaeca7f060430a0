/** Three machines on one network, as at home. The room server is briefly down, as when its operator deploys a new version. */

import { test } from 'vitest';
import { onNetwork } from './frame/onNetwork.ts';

test(
  'browsers connect directly when nothing blocks them, and a restart of the room server does not disturb them',
  { retry: 0 },
  () =>
    onNetwork(async ({ network, server, open }) => {
      const home = network.segment('10.77.0');
      const roomServer = await server(home);
      const room = await open([11, 12, 13].map((number) => network.host(home, number)));
      await room.expectLinks('webrtc');
      await room.startWriting();
      await room.moreWritten(20);
      const before = await room.noted();
      // A tab records each new reason: first the server announces a restart, then it is unreachable.
      const away = ['signalling away', 'signalling away'];
      await roomServer.restart(() => room.expectNoted(before, away));
      await room.expectNoted(before, [...away, 'signalling connected']);
      await room.replaceLeader();
      await room.moreWritten(20);
      await room.expectAllKept();
    }),
);
