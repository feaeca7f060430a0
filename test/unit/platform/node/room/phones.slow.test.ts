/** Phones without WebRTC, a real room server and a real server: their links share signalling connections. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import { RoomMember } from '../../../../../src/platform/node/room/roomMember.ts';
import { clientWorld } from '../../../../../src/platform/node/room/roomWorld.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import { Sealer } from '../../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../../src/room/membership/signalling/signalling.ts';
import { type ClientWorld, RoomClient } from '../../../../../src/room/session/roomClient.ts';
import { ANY_SERVER } from '../../../../../src/room/membership/seats/seats.ts';
import { startRestartableServer } from '../../../../browser/harness/restartableServer.ts';

async function openRoom() {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-phones-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const roomServer = await startRestartableServer(folder);
  onTestFinished(() => roomServer.stop());
  const link = newRoomLink(1, nodeRandom);
  const invitation = { link, roomServer: roomServer.url.replace('http', 'ws') };
  const member = new RoomMember(invitation, join(folder, 'data'), {
    log: () => {},
    probe: () => ({ watches: () => false, emit: () => {} }),
    failed: (reason) => expect.fail(reason),
  });
  onTestFinished(() => member.leave());
  await member.join();

  /** The links that needed a connection of their own. */
  const ownLinks: string[] = [];
  const connect = async (isProgram = false): Promise<ZooKeeper> => {
    const sealer = new Sealer(link.room, link.key, nodeRandom);
    const world = clientWorld(invitation, sealer);
    const makeLink: ClientWorld['makeLink'] = (kind, ...rest) => {
      ownLinks.push(kind);
      return world.makeLink(kind, ...rest);
    };
    const client = new RoomClient(
      newId(nodeRandom),
      link,
      sealer,
      { ...world, makeLink, isProgram },
      () => {},
    );
    const zk = new ZooKeeper(client.clientWorld, {
      addresses: [ANY_SERVER],
      sessionTimeoutMs: 40_000,
    });
    onTestFinished(async () => {
      await zk.close();
      client.leave();
    });
    await zk.connected();
    return zk;
  };
  return { roomServer, connect, ownLinks };
}

test('phones take none of the relayed links, and a program takes one', async () => {
  const { connect, ownLinks } = await openRoom();
  const phones = await Promise.all(Array.from({ length: 30 }, () => connect()));
  await (await connect(true)).create('/said', 'hello');
  for (const zk of phones) expect(await zk.exists('/said')).toMatchObject({ dataLength: 5 });
  expect(ownLinks).toEqual(['relay']);
});

test('a large znode arrives intact, also when reading it exceeds the hub’s rate', async () => {
  const zk = await (await openRoom()).connect();
  const data = Buffer.from(Array.from({ length: 900_000 }, (_, index) => index % 251));
  await zk.create('/large', data);
  const replies = await Promise.all(Array.from({ length: 8 }, () => zk.getData('/large')));
  expect(replies.filter((reply) => reply.data !== null && data.equals(reply.data))).toHaveLength(8);
});

test('a phone keeps its session through a restart of the room server', async () => {
  const { roomServer, connect, ownLinks } = await openRoom();
  const zk = await connect();
  await zk.create('/own', '', { mode: 1 });
  await roomServer.stop();
  await expect.poll(() => zk.state, { timeout: 30_000 }).toBe('disconnected');
  await roomServer.start();
  await zk.connected();
  expect([await zk.getEphemerals(), ownLinks]).toEqual([['/own'], []]);
});
