/** A winner counts down only if something keeps it from its quorum. */

import { expect, test } from 'vitest';
import { findShownTimeout } from '../../../../src/events/model/snapshot/shownTimeout.ts';
import { openRoom } from './headlines.ts';

test.each([
  ['a busy follower', null, false],
  ['a held link', 'hold 1 3', true],
])('with %s', async (_, fault, countsDown) => {
  const room = await openRoom({ isSlow: false, frameMs: 100 });
  const page = room.page(3);
  room.close(2);
  const isLeading = (): boolean => room.peer(3)?.status().state === 'LEADING';
  for (let ms = 0; !isLeading() && ms < 10_000; ms++) await room.room.run(1);
  // Server 1 has voted, but does not get to follow.
  if (fault === null) room.page(1).tab.clock.freeze();
  else await room.fault(3, fault);
  await room.room.run(3_500);
  const { snapshot } = page.read();
  const winner = snapshot.servers.find(({ sid }) => sid === 3) ?? expect.fail();
  expect(snapshot.stalledLeader?.sid).toBe(3);
  expect(findShownTimeout(winner, snapshot, page.timeline) !== null).toBe(countsDown);
});
