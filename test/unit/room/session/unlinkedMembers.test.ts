/** A member without a peer link counts as silent only if it does not answer over signalling either. */

import { expect, it } from 'vitest';
import { currentReport } from '../../../../src/room/membership/seats/rosterView.ts';
import { scene } from '../scene.ts';

/** Two tabs of a browser without Web Locks or a room server, whose link never comes up. */
async function unlinkedTabs() {
  const { room, a, open } = scene();
  a.hasLocks = false;
  const second = await open(a, 2);
  room.network.setConnection(a, 'noSignalling');
  second.session.links.isMuted = true;
  const first = await open(a, 1);
  const { roster } = first.session;
  return { room, first, second, hasReport: () => currentReport(roster.holderOf(2)) !== null };
}

it('frees the seat of a tab that crashed before its link came up', async () => {
  const { room, second, hasReport } = await unlinkedTabs();
  second.crash();
  await room.run(15_000);
  expect(hasReport()).toBe(false);
  const reopened = second.reload();
  await room.run(5_000);
  expect(reopened.sid).toBe(2);
});

it('keeps a tab that answers, even if either page stalls', async () => {
  const { room, first, second, hasReport } = await unlinkedTabs();
  const isLostWithin = (durationMs: number) => room.until(() => !hasReport(), durationMs);
  expect(await isLostWithin(20_000)).toBe(false);
  second.clock.freeze();
  expect(await isLostWithin(8_000)).toBe(false);
  first.clock.freeze();
  await room.run(30_000);
  first.clock.thaw();
  expect(await isLostWithin(2_000)).toBe(false);
});

it('counts a tab again once it wakes and answers', async () => {
  const { room, second, hasReport } = await unlinkedTabs();
  second.clock.freeze();
  expect(await room.until(() => !hasReport(), 15_000)).toBe(true);
  second.clock.thaw();
  expect(await room.until(hasReport, 1_000)).toBe(true);
});
