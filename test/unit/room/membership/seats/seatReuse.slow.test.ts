/** The seats of absent observers go to newcomers once all have been used. */

import { describe, expect, it, vi } from 'vitest';
import { listOutdatedDisks, mayReuse } from '../../../../../src/room/membership/seats/seatReuse.ts';
import {
  readRoomRecord,
  toStoredRecord,
} from '../../../../../src/room/membership/seats/storedRecord.ts';
import type { SimBrowser } from '../../../../sim/rooms/browser.ts';
import type { SimTab } from '../../../../sim/rooms/tab.ts';
import { scene } from '../../scene.ts';

/** Three voters, and two observers in the only seats that are left, 4 and 5. */
async function fullRoom() {
  const made = scene();
  const { room, a, b, c, open, write } = made;
  room.observerSeatCount = 2;
  const visit = (browser = room.addBrowser()): Promise<SimTab> => open(browser);
  const voters = [await open(a), await open(b), await open(c)];
  const [fourth, fifth] = [await visit(), await visit()];
  await write(fourth);
  const leader = (): SimTab => room.tabs.find(({ isLeader }) => isLeader) as SimTab;
  return { ...made, visit, voters, fourth, fifth, leader };
}

const sidsWithData = ({ disks }: SimBrowser): number[] =>
  [...disks].flatMap(([sid, { files }]) => (files.names().length > 0 ? sid : []));

const ALL_TAKEN = 'Every seat of this room is taken';

it('an unused seat comes before an absent observer’s, which its owner gets back', async () => {
  const { a, b, c, open, close } = scene(1);
  await open(a);
  await close(await open(b));
  expect([(await open(c)).sid, (await open(b)).sid]).toEqual([3, 2]);
});

describe('an absent observer’s seat', () => {
  it('goes to one newcomer after another, including the host’s own tab', async () => {
    const { a, fourth, visit, close, serve } = await fullRoom();
    await close(fourth);
    for (const browser of [undefined, undefined, a]) {
      const tab = await visit(browser);
      await serve(tab);
      expect([tab.sid, tab.names, tab.disk?.meta.trustEmpty]).toEqual([4, ['w1'], false]);
      await close(tab);
    }
  });

  it('is waited for while there is no quorum', async () => {
    const { a, voters, fourth, visit, close, serve } = await fullRoom();
    await close(fourth, ...voters.slice(0, 2));
    const tab = await visit();
    expect(tab.waitReason).toBe('noQuorum');
    await serve(await visit(a), tab);
  });

  it.each([0, 5, 30, 200])(
    'is granted again if the leader fails %i ms after its grant',
    async (delayMs) => {
      const { room, fourth, close, serve, leader } = await fullRoom();
      await close(fourth);
      const [old, tab] = [leader(), room.open(room.addBrowser())];
      for (let ms = 0; ms < 10_000 && !old.browser.record.bindings[4]?.isReusable; ms++)
        await room.run(1);
      await room.run(delayMs);
      old.crash();
      await serve(tab);
      await serve(room.open(old.browser));
      expect([tab.sid, old.browser.record.bindings[4]?.diskId]).toEqual([4, tab.seat?.diskId]);
    },
  );

  it('keeps its mark in the stored record', async () => {
    const { a, fourth, visit, close } = await fullRoom();
    await close(fourth);
    await visit();
    expect(readRoomRecord(toStoredRecord(a.record))?.bindings[4]).toMatchObject({
      isReusable: true,
    });
  });
});

describe('a seat is kept', () => {
  it('while its observer is frozen', async () => {
    const { room, fourth, visit, leader } = await fullRoom();
    fourth.clock.freeze();
    await room.run(12_000);
    expect(mayReuse(leader().session.roster.view, 4)).toBe(false);
    const tab = await visit();
    await room.run(20_000);
    expect(tab.refusal).toContain(ALL_TAKEN);
  });

  it('in a closed room', async () => {
    const { voters, fourth, visit, close } = await fullRoom();
    const door = { isClosed: true, number: 1, signed: '' };
    for (const { session } of voters) void session.memory.update((record) => ({ ...record, door }));
    await close(fourth);
    expect((await visit()).refusal).toContain('closed to newcomers');
    expect((await visit(fourth.browser)).sid).toBe(4);
  });

  it('by the leader of a closed room, even if a newcomer skips its claim', async () => {
    const { room, fourth, fifth, close, leader } = await fullRoom();
    const door = { isClosed: true, number: 1, signed: '' };
    void leader().session.memory.update((record) => ({ ...record, door }));
    await close(fourth);
    vi.spyOn(fifth.session.seating, 'review').mockReturnValue();
    fifth.session.roster.setSeat({ kind: 'claiming', sid: 4, diskId: 'd'.repeat(32) }, 'reuse');
    await room.run(2_000);
    expect(leader().browser.record.bindings[4]?.diskId).toBe(fourth.seat?.diskId);
  });

  it('until a reconfiguration has ended', async () => {
    const { room, fourth, visit, close, serve, leader } = await fullRoom();
    await close(fourth);
    const waiting = await leader().session.roster.grants.whileReconfiguring([], async () => {
      const tab = await visit();
      await room.run(10_000);
      expect([tab.sid, tab.waitReason]).toEqual([null, 'grant']);
      return tab;
    });
    await serve(waiting);
  });

  it('if it was an initial voter’s', async () => {
    const { room, c, visit, close, leader } = await fullRoom();
    void leader().reconfigure([1, 2]);
    await room.run(5_000);
    await close(...c.tabs);
    expect(leader().session.roster.voters.sids).toEqual([1, 2]);
    expect(mayReuse(leader().session.roster.view, 3)).toBe(false);
    expect((await visit()).refusal).toContain(ALL_TAKEN);
  });

  it.each([false, true])(
    'by the next leader too, once its promotion was begun (reused before: %s)',
    async (wasReused) => {
      const { room, fourth, visit, close, leader } = await fullRoom();
      if (wasReused) await close(fourth);
      const candidate = wasReused ? await visit() : fourth;
      await leader().session.roster.grants.whileReconfiguring([4], () => room.run(1_000));
      await close(candidate, leader());
      expect((await visit()).refusal).toContain(ALL_TAKEN);
    },
  );

  it('by the leader, whatever a newcomer asks for', async () => {
    const { room, fourth, fifth, close, leader } = await fullRoom();
    await leader().session.roster.grants.whileReconfiguring([4], () => room.run(1_000));
    await close(fourth);
    vi.spyOn(fifth.session.seating, 'review').mockReturnValue();
    fifth.session.roster.setSeat({ kind: 'claiming', sid: 4, diskId: 'd'.repeat(32) }, 'reuse');
    await room.run(2_000);
    expect(leader().browser.record.bindings[4]?.diskId).toBe(fourth.seat?.diskId);
  });

  it('if an older build may have promoted it', async () => {
    const { room, a, b, visit, serve, leader } = await fullRoom();
    void leader().reconfigure([1, 2]);
    await room.run(5_000);
    room.storeAsOlderBuild();
    await serve(await visit(a), await visit(b));
    expect((await visit()).refusal).toContain(ALL_TAKEN);
  });
});

describe('an observer whose seat was reused', () => {
  it('gets another seat, and then drops its old copy', async () => {
    const { fourth, fifth, visit, close, serve } = await fullRoom();
    await close(fourth);
    await visit();
    await close(fifth);
    const back = await visit(fourth.browser);
    await serve(back);
    expect([back.sid, back.names, sidsWithData(back.browser)]).toEqual([5, ['w1'], [5]]);
  });

  it('does not overwrite its only copy to get a seat', async () => {
    const { fourth, visit, close } = await fullRoom();
    await close(fourth);
    await close(await visit());
    expect((await visit(fourth.browser)).refusal).toContain(ALL_TAKEN);
    expect(fourth.browser.disks.get(4)).toBe(fourth.disk);
  });

  it('keeps its old copy while its new server’s data differs from the leader’s', async () => {
    const { fourth, fifth, visit, close, serve } = await fullRoom();
    await close(fourth);
    await visit();
    await close(fifth);
    const { record } = fourth.browser;
    const back = await visit(fourth.browser);
    await serve(back);
    const { view } = back.session.roster;
    const diverged = { ...view, report: view.report && { ...view.report, hasDiverged: true } };
    expect([view, diverged].map((each) => listOutdatedDisks(each, record))).toEqual([[4], []]);
  });

  it('keeps its old copy while its new server has not synchronized', async () => {
    const { room, fourth, fifth, visit, close } = await fullRoom();
    await close(fourth);
    await visit();
    await close(fifth);
    const back = room.open(fourth.browser);
    back.session.links.isMuted = true;
    await room.run(10_000);
    back.session.seating.review();
    await room.run(1_000);
    expect([back.sid, back.isServing]).toEqual([5, false]);
    expect(fourth.browser.disks.get(4)).toBe(fourth.disk);
  });
});
