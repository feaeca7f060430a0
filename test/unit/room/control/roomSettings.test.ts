/** The room's signed settings. */

import { expect, it, vi } from 'vitest';
import { nodeClock } from '../../../../src/platform/node/nodeClock.ts';
import { emptyRoomRecord } from '../../../../src/room/membership/seats/bindings.ts';
import { ControlKey } from '../../../../src/room/membership/invites/control.ts';
import type { RoomMemory } from '../../../../src/room/membership/seats/memory.ts';
import { RoomSettings } from '../../../../src/room/control/roomSettings.ts';

const key = new ControlKey(new Uint8Array(16));
const sign = (settings: object, by = key) =>
  by.sign(JSON.stringify({ isClosed: false, ...settings }));

function newMemory(): RoomMemory {
  let record = emptyRoomRecord(3);
  return {
    get record() {
      return record;
    },
    update: (change) => Promise.resolve((record = change(record))),
  };
}

const open = (memory = newMemory()): RoomSettings =>
  new RoomSettings(key.room, key, {
    clock: nodeClock,
    memory,
    changed: () => {},
    forward: () => {},
  });

it('two quick changes are both stored', async () => {
  const memory = newMemory();
  const settings = open(memory);
  await Promise.all([
    settings.change({ isClosed: true }),
    settings.change({ viewersCannotEdit: true }),
  ]);
  expect(open(memory)).toMatchObject({ isClosed: true, viewersCannotEdit: true });
});

it('a setting is in force although the disk is full, and is stored when it is heard again', async () => {
  const memory = newMemory();
  vi.spyOn(memory, 'update').mockRejectedValueOnce(new Error('full'));
  const settings = open(memory);
  const signed = sign({ number: 1, viewersCannotEdit: true });
  await expect(settings.receive(signed)).rejects.toThrow('full');
  expect(settings.viewersCannotEdit).toBe(true);
  await settings.receive(signed);
  expect(open(memory).viewersCannotEdit).toBe(true);
});

it('neither a replay nor another key lets viewers edit again', async () => {
  const settings = open();
  const replayed = sign({ number: 1, viewersCannotEdit: false });
  const forged = sign(
    { number: 9, viewersCannotEdit: false },
    new ControlKey(new Uint8Array(16).fill(1)),
  );
  await settings.receive(sign({ number: 2, viewersCannotEdit: true }));
  for (const signed of [replayed, forged]) {
    await settings.receive(signed);
    await settings.receive({ ...sign({ number: 3 }), earlier: signed });
  }
  expect(settings.viewersCannotEdit).toBe(true);
});

it('stored settings in which 0.1.0 closed the room leave viewers restricted, also after a reload and for newcomers', async () => {
  const memory = newMemory();
  await open(memory).receive(sign({ number: 1, viewersCannotEdit: true }));
  await open(memory).receive(sign({ number: 2, isClosed: true }));
  const newcomer = open();
  await newcomer.receive(open(memory).signed ?? expect.fail('nothing was stored'));
  expect(newcomer).toMatchObject({ isClosed: true, viewersCannotEdit: true });
});
