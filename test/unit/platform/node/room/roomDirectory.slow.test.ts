/** The data directory of a process in a room. */

import fs, { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { DirectoryLocks } from '../../../../../src/platform/node/directoryLock.ts';
import { RoomDirectory } from '../../../../../src/platform/node/room/roomDirectory.ts';
import { bindDisk } from '../../../../../src/room/membership/seats/bindings.ts';

const ROOM = { room: 'a', servers: 3, keyMark: 'k' };
const SEAT = {
  sid: 2,
  diskId: 'd'.repeat(32),
  history: 'e'.repeat(32),
  lock: { real: true, release: () => {} },
};

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'tabkeeper-room-')), 'data');
});
afterEach(() => rmSync(join(folder, '..'), { recursive: true }));

const open = (room = ROOM): RoomDirectory => new RoomDirectory(folder, room, () => {});

describe('the directory of a room', () => {
  it('writes its files completely when the system accepts only a few bytes per write', async () => {
    const first = open();
    const { writeSync } = fs;
    const writeFewBytes = (descriptor: number, data: unknown, offset?: unknown): number => {
      const rest = Buffer.from(String(data)).subarray(Number(offset ?? 0));
      return writeSync(descriptor, rest.subarray(0, 10));
    };
    const spy = vi.spyOn(fs, 'writeSync').mockImplementation(writeFewBytes);
    syncBuiltinESMExports();
    onTestFinished(() => {
      spy.mockRestore();
      syncBuiltinESMExports();
    });
    first.openSeat(SEAT);
    first.close();

    const second = open();
    expect([second.lastSid, (await second.read(2))?.diskId]).toEqual([2, SEAT.diskId]);
    second.close();
  });

  it('remembers the room, the server and its disk', async () => {
    const first = open();
    expect([first.knewRoom, first.lastSid, await first.read(2)]).toEqual([false, null, null]);
    const binding = { diskId: SEAT.diskId, generation: 1 };
    await first.update((record) => bindDisk(record, 2, binding));
    await first.create(2, { ...SEAT, trustEmpty: true });
    expect(first.openSeat(SEAT).isNewServer).toBe(true);
    first.close();

    const second = open();
    expect([second.knewRoom, second.lastSid, (await second.read(2))?.diskId]).toEqual([
      true,
      2,
      SEAT.diskId,
    ]);
    expect(second.record.bindings).toEqual({ 2: binding });
    second.close();
  });

  it('forgets a disk whose data was deleted', async () => {
    const directory = open();
    const { dataDir } = directory.openSeat(SEAT);
    rmSync(join(dataDir, 'version-2'), { recursive: true });
    expect(await directory.read(2)).toBeNull();
    expect(directory.openSeat(SEAT).isNewServer).toBe(false);
    directory.close();
  });

  it('belongs to one room, one key and one number of servers', () => {
    const directory = open();
    directory.openSeat(SEAT);
    directory.close();
    expect(() => open({ ...ROOM, room: 'b' })).toThrow('belongs to another room (a)');
    expect(() => open({ ...ROOM, keyMark: 'other' })).toThrow('with a different key');
    expect(() => open({ ...ROOM, servers: 5 })).toThrow('number of servers');
    open().close();
  });

  it('reports a damaged record and changes nothing', () => {
    mkdirSync(folder);
    const file = join(folder, 'room.json');
    writeFileSync(file, '{"format":1,"room"');
    expect(() => open()).toThrow('room.json is damaged');
    expect(readFileSync(file, 'utf8')).toBe('{"format":1,"room"');
  });
});

describe('a room’s directory cannot be used if it', () => {
  it('is a file', () => {
    writeFileSync(folder, '');
    expect(() => open()).toThrow(`${folder} is a file, not a folder`);
    const below = join(folder, 'below');
    expect(() => new RoomDirectory(below, ROOM, () => {})).toThrow(`${below} is a file, not a f`);
  });

  it('was deleted while it was in use', async () => {
    const reported: string[] = [];
    const directory = new RoomDirectory(folder, ROOM, (reason) => reported.push(reason));
    rmSync(folder, { recursive: true });
    await expect(
      directory.update((record) => bindDisk(record, 2, { diskId: SEAT.diskId, generation: 1 })),
    ).rejects.toThrow('ENOENT');
    expect(directory.record.bindings).toEqual({});
    expect(reported).toEqual([expect.stringContaining(`${folder} cannot be created (ENOENT`)]);
    directory.close();
  });
});

it('a room’s directory and its server’s data directory are locked until it is closed', () => {
  const directory = open();
  const { dataDir } = directory.openSeat(SEAT);
  const other = new DirectoryLocks(() => {});
  expect(() => open()).toThrow(`${folder} is in use`);
  expect(() => other.acquire(dataDir)).toThrow(`${dataDir} is in use`);
  expect(directory.isOurs).toBe(true);
  directory.close();
  expect(directory.isOurs).toBe(false);
  other.acquire(dataDir);
  other.releaseAll();
});
