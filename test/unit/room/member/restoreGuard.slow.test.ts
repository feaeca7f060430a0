/** A server with later writes than a majority that was restored from backups. The simulator's seeds show that no other does this. */

import { expect, it } from 'vitest';
import { listOutdatedDisks } from '../../../../src/room/membership/seats/seatReuse.ts';
import { toStoredRecord } from '../../../../src/room/membership/seats/storedRecord.ts';
import type { SimBrowser } from '../../../sim/rooms/browser.ts';
import { scene } from '../scene.ts';

const diskOf = ({ disks }: SimBrowser) => [...disks.values()][0] ?? expect.fail();

/** Server 1 has seen two more epochs than the backups of the others. It has writes from them only if `isWritten`. */
async function restoredRoom(isWritten = true) {
  const made = scene();
  const { room, a, b, c, open, close, write, serve } = made;
  await write([await open(a), await open(b), await open(c)][2] ?? expect.fail());
  await close(...b.tabs, ...c.tabs);
  const backups = [b, c].map((browser) => new Map(diskOf(browser).files.durableFiles()));
  for (let epoch = 2; epoch <= 3; epoch++) {
    const tab = await open(b);
    await (isWritten ? write(tab) : serve(tab));
    await close(tab);
  }
  await close(...a.tabs);
  for (const [index, browser] of [b, c].entries()) {
    const { files, served } = diskOf(browser);
    files.wipe();
    served.clear();
    for (const [name, bytes] of backups[index] ?? []) files.put(name, bytes);
  }
  await serve(await open(b), await open(c));
  const tab = await open(a);
  await room.run(10_000);
  return { ...made, tab };
}

it('stays stopped across reloads and later epochs, and keeps its files', async () => {
  const { room, a, b, tab, open, close, serve } = await restoredRoom();
  expect(room.violations.splice(0)).toEqual([
    expect.stringMatching(/^stopped.*would be overwritten/),
  ]);
  expect(tab.server.run).toBeNull();
  expect(toStoredRecord(a.record)).toMatchObject({ format: 5 });
  const files = new Map(diskOf(a).files.durableFiles());
  const reloaded = tab.reload();
  for (let epoch = 3; epoch <= 4; epoch++) {
    await close(...b.tabs);
    await serve(await open(b));
  }
  expect(reloaded.seated.status().stopped).toContain('writes up to 0x300000003');
  reloaded.seated.run.start();
  await room.run(5_000);
  expect(reloaded.server.run).toBeNull();
  expect(diskOf(a).files.durableFiles()).toEqual(files);
});

it.each(['downloaded', 'kept'])('rejoins once its disk is wiped, if it was %s', async (state) => {
  const { room, a, tab, serve } = await restoredRoom();
  room.violations.length = 0;
  if (state === 'downloaded') void tab.seated.releaseNewerData();
  await room.run(1_000);
  expect(tab.seated.newerData).toBe(state);
  void tab.seated.wipe(true);
  await serve(tab);
  expect([tab.names, tab.seated.newerData]).toEqual([['w1'], null]);
  expect(a.record.keptDisks ?? []).toEqual([]);
});

it('keeps running if it has no writes from its later epoch', async () => {
  const { tab } = await restoredRoom(false);
  expect([tab.isServing, tab.seated.restoreGuard.keptZxid]).toEqual([false, null]);
});

it('keeps running while it refuses a deposed leader', async () => {
  const { room, a, b, c, open, write } = scene();
  const [tab, leader] = [await open(a), await open(b), await open(c)];
  await write(tab);
  await write(leader);
  const cause = { kind: 'olderEpoch', leader: 2n, epoch: 0n, acceptedEpoch: 1n };
  const refusal = { topic: 'peer', type: 'state', state: 'LOOKING', cause } as never;
  for (let count = 0; count < 10; count++) {
    expect(tab.seated.restoreGuard.observe(refusal)).toBe(false);
    await room.run(1_000);
  }
});

it('its disk is not deleted as outdated after its seat was reused', async () => {
  const { a, open } = scene(1);
  const { view } = (await open(a)).session.roster;
  const bindings = { 2: { diskId: 'new', generation: 2, isReusable: true } };
  const record = { ...a.record, held: { 2: { diskId: 'old', accepted: true } } };
  const kept = { ...record, keptDisks: [{ diskId: 'old', zxid: '300000001' }] };
  expect([record, kept].map((each) => listOutdatedDisks({ ...view, bindings }, each))).toEqual([
    [2],
    [],
  ]);
});
