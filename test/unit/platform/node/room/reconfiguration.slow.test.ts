/** Changing the voters of a room of real servers, each a process member, over a real room server. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { ErrorCode } from '../../../../../src/core/wire/errorCodes.ts';
import { nodeClock, nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import type { Invitation } from '../../../../../src/platform/node/room/invitation.ts';
import { RoomBridge } from '../../../../../src/platform/node/room/roomBridge.ts';
import { RoomDirectory } from '../../../../../src/platform/node/room/roomDirectory.ts';
import { RoomMember } from '../../../../../src/platform/node/room/roomMember.ts';
import { createMemberWorld } from '../../../../../src/platform/node/room/roomWorld.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import { seatSid } from '../../../../../src/room/membership/signalling/messages.ts';
import type { VoterCount } from '../../../../../src/room/membership/invites/roomLink.ts';
import { Sealer } from '../../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../../src/room/membership/signalling/signalling.ts';
import { RoomControl } from '../../../../../src/room/control/roomControl.ts';
import { RoomSession } from '../../../../../src/room/session/roomSession.ts';
import { type RoomServer, startRoomServer } from '../../../../../src/roomServer/roomServer.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 30_000 };
vi.setConfig({ testTimeout: 120_000 });

let folder: string;
let roomServer: RoomServer;
let invitation: Invitation;
let page: ReturnType<typeof openControlPage>;
const members = new Map<number, RoomMember>();

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-room-'));
  const options = { host: '127.0.0.1', port: 0, nextIfTaken: false, certificate: null };
  roomServer = await startRoomServer({ ...options, appFolder: folder });
});

afterEach(async () => {
  await stop(...members.keys());
  page.session.leave();
  await roomServer.close();
  rmSync(folder, { recursive: true });
});

async function openRoom(voterCount: VoterCount, ...sids: number[]): Promise<void> {
  const link = newRoomLink(voterCount, nodeRandom);
  invitation = { link, roomServer: `ws://127.0.0.1:${roomServer.port}/` };
  page = openControlPage();
  await start(...sids);
  await allServe();
}

/** Each server has its own folder, and is expected to get its seat without asking for it. */
async function start(...sids: number[]): Promise<void> {
  for (const sid of sids) {
    const member = new RoomMember(invitation, join(folder, String(sid)), {
      log: () => {},
      probe: () => ({ watches: (topic) => topic === 'peer', emit: () => {} }),
      failed: (reason) => expect.fail(reason),
    });
    members.set(sid, member);
    expect(await member.join()).toBe(sid);
  }
}

async function stop(...sids: number[]): Promise<void> {
  await Promise.all(sids.map(async (sid) => members.get(sid)?.leave()));
  for (const sid of sids) members.delete(sid);
}

/** Waits until the page sees every server serving in the role that the voters give it. */
function allServe(): Promise<void> {
  const { roster } = page.session;
  return vi.waitFor(() => {
    for (const sid of members.keys()) {
      const report = roster.holderOf(sid)?.state.report;
      expect([sid, report?.serving, report?.state !== 'OBSERVING']).toEqual([
        sid,
        true,
        roster.voters.has(sid),
      ]);
    }
  }, WITHIN);
}

async function change(line: string, voters: readonly number[]): Promise<void> {
  expect(await page.control.fault(line)).toBeNull();
  expect(page.session.roster.voters.sids).toEqual(voters);
  await allServe();
}

/** A page with the control link and without a server. */
function openControlPage() {
  const { link } = invitation;
  const sealer = new Sealer(link.room, link.key, nodeRandom);
  const room = { room: link.room, servers: link.servers, keyMark: sealer.relayName };
  const directory = new RoomDirectory(join(folder, 'page'), room, () => {});
  const world = createMemberWorld(invitation, sealer, directory, directory);
  const session: RoomSession = new RoomSession(newId(nodeRandom), link, sealer, world, {
    event: () => {},
    changed: () => {},
    incoming: () => expect.fail('nobody connects to a member without a seat'),
    ownsDisk: () => Promise.resolve(true),
    unseated: () => {},
    events: () => {},
    control: (member, text) => control.received(member, text),
    linkUp: () => {},
    tabGone: () => {},
  });
  session.seating.follow();
  const leader = (): number | null => {
    const all = [...session.roster.members.values()];
    const found = all.find(({ state }) => state.report?.state === 'LEADING');
    return found === undefined ? null : seatSid(found.state.seat);
  };
  const control: RoomControl = new RoomControl(link, {
    clock: nodeClock,
    random: nodeRandom,
    memory: session.memory,
    tab: session.tab,
    sid: 0,
    roster: session.roster,
    leader,
    sharedFaults: session.sharedFaults,
    carryOut: () => Promise.resolve(null),
    sessionsAt: () => Promise.resolve([]),
    ownFaults: () => [],
    endOwnFaults: () => {},
    changed: () => {},
  });
  return { session, control, leader };
}

async function bridgedClient(sid: number): Promise<ZooKeeper> {
  const bridge = new RoomBridge(invitation, {
    log: () => {},
    changed: () => {},
    sentAway: () => {},
  });
  const { network } = bridge;
  const listen = (): never => expect.fail('a client does not listen');
  const ports = {
    clock: nodeClock,
    random: nodeRandom,
    network: { connect: network.connect.bind(network), listen },
  };
  const client = new ZooKeeper(ports, { addresses: [`tab-${sid}`] });
  onTestFinished(async () => {
    await client.close();
    bridge.leave();
  });
  await vi.waitFor(() => expect(client.state).toBe('connected'), WITHIN);
  return client;
}

const storedRoom = (sid: number): unknown =>
  JSON.parse(readFileSync(join(folder, String(sid), 'room.json'), 'utf8'));

it('grows from three voters to five and shrinks to three others, which survive a restart', async () => {
  await openRoom(3, 1, 2, 3, 4, 5);
  await (await bridgedClient(1)).create('/kept', 'before');
  expect(storedRoom(1)).toMatchObject({ format: 5, servers: 3 });
  await change('add 4 5', [1, 2, 3, 4, 5]);
  expect(storedRoom(1)).toMatchObject({ format: 5, servers: 0, initialServers: 3 });
  await change('remove 1 2', [3, 4, 5]);
  await stop(1, 2, 3, 4, 5);
  await start(4, 5);
  await allServe();
  expect(await (await bridgedClient(5)).exists('/kept')).not.toBeNull();
});

it('promotes observers that the new quorum needs, and a frozen server finds the new voters', async () => {
  await openRoom(1, 1, 2, 3, 4);
  expect(await page.control.fault('freeze 4')).toBeNull();
  await change('promote 2 3', [1, 2, 3]);
  await change('demote 1', [2, 3]);
  await stop(1);
  expect(await page.control.fault('thaw 4')).toBeNull();
  const client = await bridgedClient(4);
  const write = (): Promise<unknown> => client.setData('/', 'after');
  await vi.waitFor(write, WITHIN);
});

it('replaces a voter that is gone, but refuses a change that would lose the quorum', async () => {
  await openRoom(3, 1, 2, 3, 4);
  await stop(3);
  // A server reports that it has lost its leader only with its next tick.
  await vi.waitFor(() => {
    for (const sid of members.keys())
      expect([1, 2]).toContain(page.session.roster.holderOf(sid)?.state.report?.leader);
  }, WITHIN);
  await allServe();
  expect(await page.control.fault('demote 1')).toContain('would lose its quorum');
  expect(storedRoom(1)).not.toHaveProperty('membership');
  await change('replace 3 4', [1, 2, 4]);
  await stop(1);
  await vi.waitFor(() => expect([2, 4]).toContain(page.leader()), WITHIN);
  await allServe();
});

it('a server that starts in a removed seat has the same configuration as the others, and can vote again', async () => {
  await openRoom(3, 1, 2, 3);
  const request = {
    joiningServers: null,
    leavingServers: '1,4',
    newMembers: null,
    curConfigId: -1n,
  };
  expect(await page.control.reconfigure(request)).toBeNull();
  await stop(1);
  await start(1, 4);
  const configOn = async (sid: number): Promise<string> =>
    new TextDecoder().decode((await (await bridgedClient(sid)).getConfig()).data ?? undefined);
  const config = await configOn(2);
  expect([await configOn(1), await configOn(4)]).toEqual([config, config]);
  await vi.waitFor(() => change('promote 1 4', [1, 2, 3, 4]), WITHIN);
});

it('refuses bridged clients, outdated versions and addresses outside the room', async () => {
  await openRoom(3, 1, 2, 3);
  const request = { joiningServers: null, leavingServers: '3', newMembers: null, curConfigId: -1n };
  for (const sid of [1, 2, 3]) {
    const client = await bridgedClient(sid);
    await client.addAuth('digest', 'super:test');
    const noAuth = { code: ErrorCode.NoAuth };
    await expect(client.reconfigure(request)).rejects.toMatchObject(noAuth);
    await expect(client.setData('/zookeeper/config', '')).rejects.toMatchObject(noAuth);
  }
  expect(await page.control.reconfigure({ ...request, curConfigId: 7n })).toMatchObject({
    code: ErrorCode.BadVersion,
  });
  const joiningServers = 'server.4=elsewhere:2888:3888;2181';
  expect(await page.control.reconfigure({ ...request, joiningServers })).toMatchObject({
    code: ErrorCode.BadArguments,
  });
  const newMembers = [1, 4, 5].map((sid) => `server.${sid}=tab-${sid}:2888:3888;2181`).join();
  expect(
    await page.control.reconfigure({ ...request, leavingServers: null, newMembers }),
  ).toMatchObject({ code: ErrorCode.NewConfigNoQuorum });
  expect(page.session.roster.voters.isDynamic).toBe(false);
});
