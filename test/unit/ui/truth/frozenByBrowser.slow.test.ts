/** A tab that the browser has frozen. Its Worker stops, and with it the keep-alives, but its page still answers messages. */

import { expect, test } from 'vitest';
import { HEALTHY } from '../../../../src/faults/serverCondition.ts';
import { WatchedRoom } from './watchedRoom.ts';

test.for([
  { sleeper: 1, viewer: 3, blocksWebRtc: true },
  { sleeper: 1, viewer: 3, blocksWebRtc: false },
  { sleeper: 3, viewer: 1, blocksWebRtc: true },
])(
  'tab $sleeper stays missing in tab $viewer until it sends a keep-alive (WebRTC blocked: $blocksWebRtc)',
  async ({ sleeper, viewer, blocksWebRtc }) => {
    const watched = new WatchedRoom(1);
    const { room } = watched;
    room.network.hasFallbacks = true;
    for (const sid of [1, 2, 3]) await watched.open(sid);
    await room.run(15_000);
    const { server, browser } = watched.page(sleeper).tab;
    const page = watched.page(viewer);
    const readCondition = () =>
      page.screen.snapshot.servers.find(({ sid }) => sid === sleeper)?.condition;
    const whileFollowing = readCondition();

    browser.blocksWebRtc = blocksWebRtc;
    await server.setCondition({ ...HEALTHY, isFrozen: true });
    await room.run(12_000);
    const conditions = new Set([readCondition()]);
    const note = () => conditions.add(readCondition());
    page.listeners.add(note);
    await room.run(60_000);
    page.listeners.delete(note);
    expect(conditions).toEqual(new Set(['unreachable']));

    await server.setCondition(HEALTHY);
    await room.run(3_000);
    expect([readCondition(), watched.peer(sleeper)?.status().serving]).toEqual([
      whileFollowing,
      true,
    ]);
  },
);
