/** A network whose devices can reach servers but not each other, as is common on guest Wi-Fi. */

import { test } from 'vitest';
import { onNetwork } from './frame/onNetwork.ts';

test('the room server relays between browsers that cannot reach each other', { retry: 0 }, () =>
  onNetwork(async ({ network, server, open }) => {
    const guests = network.segment('10.77.0');
    await server(guests);
    const hosts = [11, 12, 13].map((number) => network.host(guests, number));
    for (const host of hosts) {
      host.filter(
        'add table ip guest',
        'add chain ip guest in { type filter hook input priority 0; }',
        'add rule ip guest in ip protocol udp drop',
      );
    }
    const room = await open(hosts);
    await room.expectLinks('relay');
    await room.startWriting();
    await room.replaceLeader();
    await room.moreWritten(100);
    await room.expectAllKept();
  }),
);
