/** When a follower's page holds its drawings, in a simulated room. */

import { expect, it } from 'vitest';
import { holdDuringElection } from '../../../../../src/ui/pages/room/holdDuringElection.ts';
import { scene } from '../../../room/scene.ts';

async function watchFollower(resumeMs = 0) {
  const { room, a, open, serve } = scene(3);
  const tabs = [await open(a), await open(a), await open(a)];
  await serve(...tabs);
  const leader = tabs.find((tab) => tab.isLeader) ?? expect.fail();
  const [follower = expect.fail(), other = expect.fail()] = tabs.filter((tab) => tab !== leader);
  const { seated, clock } = follower;
  const calls: { call: string; atMs: number; serving: boolean }[] = [];
  const record = (call: string) => () =>
    void calls.push({ call, atMs: room.time.nowMs, serving: seated.status().serving });
  const start = () =>
    holdDuringElection(
      {
        status: () => seated.status(),
        onChange: (listener) => seated.onChange(listener),
        onEvents: (listener) => seated.parts.events.listen(listener),
      },
      clock,
      { hold: record('hold'), release: record('release') },
      {
        isQuick: () => follower.snapshot.hasQuorum,
        resumed: () => new Promise<void>((resolve) => clock.after(resumeMs, resolve)),
      },
    );
  const stop = start();
  const heldMs = () => (calls[1]?.atMs ?? NaN) - (calls[0]?.atMs ?? NaN);
  const reopen = () => open(a);
  return { room, reopen, serve, leader, follower, other, calls, heldMs, start, stop };
}

it('holds from the end of the link to the leader until the server serves again', async () => {
  const { room, leader, calls, heldMs } = await watchFollower();
  leader.close();
  await room.run(2_000);
  expect(calls).toMatchObject([
    // The server has not noticed yet.
    { call: 'hold', serving: true },
    { call: 'release', serving: true },
  ]);
  expect(heldMs()).toBeLessThan(400);
});

it('holds when the leader stops in a tab that stays open', async () => {
  const { room, leader, calls } = await watchFollower();
  leader.seated.crash();
  await room.run(2_000);
  expect(calls).toMatchObject([{ call: 'hold', serving: false }, { call: 'release' }]);
});

it('holds until the page’s client has resumed, but for at most 400 ms', async () => {
  const heldMs = async (resumeMs: number) => {
    const page = await watchFollower(resumeMs);
    page.leader.close();
    await page.room.run(2_000);
    return page.heldMs();
  };
  expect((await heldMs(100)) - (await heldMs(0))).toBeCloseTo(100, 0);
  expect(await heldMs(1_000)).toBeCloseTo(400, 0);
});

it('draws the loss of the quorum at once, and does not hold when the quorum returns', async () => {
  const { room, reopen, serve, leader, follower, other, calls, heldMs } = await watchFollower();
  other.close();
  await room.run(1_000);
  expect(calls).toEqual([]);
  leader.close();
  await room.run(2_000);
  await serve(follower, await reopen());
  expect(calls).toMatchObject([{ call: 'hold' }, { call: 'release', serving: false }]);
  expect(heldMs()).toBeLessThan(60);
});

it('does not hold for a link that ended before the views were drawn', async () => {
  const { room, reopen, serve, leader, follower, other, calls, start, stop } =
    await watchFollower();
  stop();
  other.close();
  await room.run(1_000);
  leader.close();
  await room.run(1_000);
  await serve(follower, await reopen(), await reopen());
  expect(follower.isLeader).toBe(false);
  start();
  expect(calls).toEqual([]);
});

it('releases the drawings when it is stopped', async () => {
  const { room, leader, calls, stop } = await watchFollower();
  leader.close();
  await room.until(() => calls.length > 0, 1_000);
  stop();
  expect(calls.map(({ call }) => call)).toEqual(['hold', 'release']);
});
