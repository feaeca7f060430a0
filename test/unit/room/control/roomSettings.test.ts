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
    settings.change({ viewersCannotEdit: false }),
  ]);
  expect(open(memory)).toMatchObject({ isClosed: true, viewersCannotEdit: false });
});

it('a setting is in force although the disk is full, and is stored when it is heard again', async () => {
  const memory = newMemory();
  vi.spyOn(memory, 'update').mockRejectedValueOnce(new Error('full'));
  const settings = open(memory);
  const signed = sign({ number: 1, viewersMayEdit: true });
  await expect(settings.receive(signed)).rejects.toThrow('full');
  expect(settings.viewersCannotEdit).toBe(false);
  await settings.receive(signed);
  expect(open(memory).viewersCannotEdit).toBe(false);
});

it('neither a replay nor another key lets viewers edit again', async () => {
  const settings = open();
  const replayed = sign({ number: 1, viewersMayEdit: true });
  const forged = sign(
    { number: 9, viewersMayEdit: true },
    new ControlKey(new Uint8Array(16).fill(1)),
  );
  await settings.receive(sign({ number: 2, viewersMayEdit: false }));
  for (const signed of [replayed, forged]) await settings.receive(signed);
  expect(settings.viewersCannotEdit).toBe(true);
});

it('viewers cannot edit in a new room, whatever else the host changes', async () => {
  const settings = open();
  expect(settings).toMatchObject({ viewersCannotEdit: true, isShared: undefined });
  await settings.change({ isSlowMotion: true });
  expect(settings).toMatchObject({ viewersCannotEdit: true, isShared: undefined });
});

it('a room without rights stays open', () => {
  const world = { clock: nodeClock, memory: newMemory(), changed: () => {}, forward: () => {} };
  expect(new RoomSettings('hand-made', null, world).viewersCannotEdit).toBe(false);
});

it.each([
  ['0.1.0', {}, undefined],
  ['1.12.0, never shared', { viewersCannotEdit: false }, undefined],
  ['1.12.0, shared', { viewersCannotEdit: true }, true],
])('the stored settings of %s do not let viewers edit', (_, rest, isShared) => {
  const memory = newMemory();
  const signed = { ...sign({ number: 2, isClosed: true, ...rest }), earlier: sign({ number: 1 }) };
  const door = { isClosed: true, number: 2, signed: JSON.stringify(signed) };
  void memory.update((record) => ({ ...record, door }));
  expect(open(memory)).toMatchObject({ isClosed: true, viewersCannotEdit: true, isShared });
  expect(open(memory).signed).not.toBeNull();
});
