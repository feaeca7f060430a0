/** "Viewers cannot edit" in a room of real servers, with clients that connect as a bridge or a phone does. */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { Op } from '../../../../../src/client/multi.ts';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../../src/core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../../src/core/wire/errorCodes.ts';
import { nodeClock, nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import { RoomDirectory } from '../../../../../src/platform/node/room/roomDirectory.ts';
import { RoomMember } from '../../../../../src/platform/node/room/roomMember.ts';
import { clientWorld } from '../../../../../src/platform/node/room/roomWorld.ts';
import { Answerer } from '../../../../../src/room/audience/answerer.ts';
import { Asker } from '../../../../../src/room/audience/asker.ts';
import { COUNTER_PATH } from '../../../../../src/events/recording/pagePaths.ts';
import { answersPath } from '../../../../../src/room/audience/question.ts';
import { ControlKey, newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import {
  toObserverLink,
  withoutControl,
} from '../../../../../src/room/membership/invites/invitations.ts';
import type { RoomLink } from '../../../../../src/room/membership/invites/roomLink.ts';
import { Sealer } from '../../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../../src/room/membership/signalling/signalling.ts';
import { RoomClient } from '../../../../../src/room/session/roomClient.ts';
import { RoomSettings } from '../../../../../src/room/control/roomSettings.ts';
import { type RoomServer, startRoomServer } from '../../../../../src/roomServer/roomServer.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 30_000 };
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const NO_AUTH = { code: ErrorCode.NoAuth };
const control = newRoomLink(3, nodeRandom);
const secret = control.secret ?? expect.fail('a new room has a secret');
const [voter, viewer] = [withoutControl(control), toObserverLink(control)];
const sealer = new Sealer(control.room, control.key, nodeRandom);
/** Servers 1 and 2 lead and follow. 4 observes. */
const SEATS = [
  [1, voter],
  [2, voter],
  [4, voter],
] as const;

let folder: string;
let roomServer: RoomServer;
const disconnects: (() => Promise<void>)[] = [];
const members: RoomMember[] = [];
const invite = (link: RoomLink) => ({ link, roomServer: `ws://127.0.0.1:${roomServer.port}/` });

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-room-'));
  const options = { host: '127.0.0.1', port: 0, nextIfTaken: false, certificate: null };
  roomServer = await startRoomServer({ ...options, appFolder: folder });
  // Only server 1 has the setting at first.
  const room = { room: control.room, servers: control.servers, keyMark: sealer.relayName };
  const memory = new RoomDirectory(join(folder, '1'), room, (reason) => expect.fail(reason));
  const world = { clock: nodeClock, memory, changed: () => {}, forward: () => {} };
  await new RoomSettings(control.room, new ControlKey(secret.seed), world).change({
    viewersCannotEdit: true,
  });
  memory.close();
  for (const [sid, link] of SEATS) {
    const member = new RoomMember(invite({ ...link, sid }), join(folder, String(sid)), {
      log: () => {},
      probe: () => ({ watches: (topic) => topic === 'peer', emit: () => {} }),
      failed: (reason) => expect.fail(reason),
    });
    members.push(member);
    await member.join();
  }
});

afterAll(async () => {
  await Promise.all(disconnects.map((disconnect) => disconnect()));
  await Promise.all(members.map((member) => member.leave()));
  await roomServer.close();
  rmSync(folder, { recursive: true });
});

async function connect(link: RoomLink, sid: number): Promise<ZooKeeper> {
  const world = clientWorld(invite(link), sealer);
  const member = new RoomClient(newId(nodeRandom), link, sealer, world, () => {});
  const client = new ZooKeeper(member.clientWorld, { addresses: [`tab-${sid}`] });
  disconnects.push(async () => {
    await client.close();
    member.leave();
  });
  await client.connected();
  return client;
}

it.concurrent.each([1, 2, 4])(
  'a viewer on server %i reads and watches, but cannot write',
  async (sid) => {
    const [editor, client] = await Promise.all([connect(voter, sid), connect(viewer, sid)]);
    const path = await editor.create(`/talk-${sid}`, 'prepared');
    await client.addAuth('ip', 'page');
    await expect(client.setData(path, '')).rejects.toMatchObject(NO_AUTH);
    await expect(client.delete(path)).rejects.toMatchObject(NO_AUTH);
    await expect(client.setACL(path, OPEN_ACL_UNSAFE)).rejects.toMatchObject(NO_AUTH);
    await expect(client.multi([Op.check(path), Op.delete(path)])).rejects.toMatchObject(NO_AUTH);
    for (const mode of [CreateMode.PERSISTENT, CreateMode.EPHEMERAL, CreateMode.CONTAINER]) {
      await expect(client.create('/new', '', { mode })).rejects.toMatchObject(NO_AUTH);
    }
    await client.sync();
    const watcher = vi.fn<() => void>();
    expect((await client.getData(path, watcher)).stat.version).toBe(0);
    await editor.setData(path, 'edited');
    await vi.waitFor(() => expect(watcher).toHaveBeenCalledOnce(), WITHIN);
  },
);

it.concurrent('a made-up secret gives no right', async () => {
  // The client accepts servers as a viewer does, and then greets them with the proof of its secret.
  const link = { ...viewer };
  const connected = connect(link, 4);
  link.secret = { right: 'vote', seed: new Uint8Array(16) };
  const client = await connected;
  await expect(client.create('/new')).rejects.toMatchObject(NO_AUTH);
});

it('join refuses a viewer’s link, names the link that it needs, and creates no folder', () => {
  const own = join(folder, 'viewer');
  const handler = { log: () => {}, probe: () => expect.fail(), failed: () => {} };
  expect(() => new RoomMember(invite(viewer), own, handler)).toThrow('“Can join as a server”');
  expect(existsSync(own)).toBe(false);
});

it('a viewer answers polls and counts, but can store nothing else that way', async () => {
  const [speaker, phone] = await Promise.all([connect(control, 1), connect(viewer, 4)]);
  const asker = new Asker(speaker, nodeClock, nodeRandom, secret, () => {});
  await asker.ask({ text: 'Ready?', options: ['yes', 'no'], leaderAfter: null });
  const answerer = new Answerer(phone, nodeClock, new Uint8Array(16), null, () => {});
  const question = await vi.waitUntil(() => answerer.question, WITHIN);
  for (const option of [0, 1]) {
    answerer.answer(option);
    await expect.poll(() => asker.counts[option], WITHIN).toBe(1);
  }
  await answerer.tap();
  const tapAndWrite = [Op.setData(COUNTER_PATH, ''), Op.create('/new')];
  await expect(phone.multi(tapAndWrite)).rejects.toMatchObject(NO_AUTH);
  await expect(phone.setData(COUNTER_PATH, 'a message')).rejects.toMatchObject(NO_AUTH);
  await expect(phone.create(`${answersPath(question)}/${'0'.repeat(32)}`)).rejects.toMatchObject(
    NO_AUTH,
  );
  expect((await phone.exists(COUNTER_PATH))?.version).toBe(1);
  asker.stop();
  answerer.stop();
});
