/** Processes in a room, over a real room server: three servers with a directory each, and a bridge for clients. */

import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ZooKeeper } from '../../../../../src/client/zooKeeper.ts';
import { EventSharing } from '../../../../../src/room/session/eventSharing.ts';
import { RoomClient } from '../../../../../src/room/session/roomClient.ts';
import { RoomControl } from '../../../../../src/room/control/roomControl.ts';
import { RoomSession } from '../../../../../src/room/session/roomSession.ts';
import { connect } from '../../../../../src/platform/node/client.ts';
import { ClientPorts } from '../../../../../src/platform/node/room/clientPorts.ts';
import type { Invitation } from '../../../../../src/platform/node/room/invitation.ts';
import { nodeClock, nodeRandom } from '../../../../../src/platform/node/nodeClock.ts';
import { RoomBridge } from '../../../../../src/platform/node/room/roomBridge.ts';
import { RejoiningMember } from '../../../../../src/cli/rejoiningMember.ts';
import { RoomDirectory } from '../../../../../src/platform/node/room/roomDirectory.ts';
import { RoomMember } from '../../../../../src/platform/node/room/roomMember.ts';
import { type RoomServer, startRoomServer } from '../../../../../src/roomServer/roomServer.ts';
import { clientWorld, createMemberWorld } from '../../../../../src/platform/node/room/roomWorld.ts';
import type { ProbeEvent } from '../../../../../src/core/ports/probe.ts';
import { seatSid } from '../../../../../src/room/membership/signalling/messages.ts';
import { markStartOnce } from '../../../../../src/room/membership/invites/startOnce.ts';
import { newRoomLink } from '../../../../../src/room/membership/invites/control.ts';
import { Sealer } from '../../../../../src/room/membership/signalling/sealing.ts';
import { newId } from '../../../../../src/room/membership/signalling/signalling.ts';
import { sessionIdToString } from '../../../../../src/core/wire/ids.ts';
import { ViewerFilter } from '../../../../../src/events/recording/index.ts';
import { createSharingParts } from '../../../room/session/sharingParts.ts';
import { reservePorts } from '../../../../interop/frame/ports.ts';

/** Generous, for busy machines. */
const WITHIN = { timeout: 30_000 };
vi.setConfig({ testTimeout: 90_000 });

let folder: string;
let server: RoomServer;
let members: Member[];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-room-'));
  server = await serve(0);
  members = [];
});

const serve = (port: number): Promise<RoomServer> =>
  startRoomServer({
    appFolder: folder,
    host: '127.0.0.1',
    port,
    nextIfTaken: false,
    certificate: null,
  });

afterEach(async () => {
  await Promise.all(members.map(({ member }) => member.leave()));
  await server.close();
  rmSync(folder, { recursive: true });
});

interface Member {
  readonly member: RoomMember;
  readonly events: ProbeEvent[];
  readonly said: string[];
}

const link = newRoomLink(3, nodeRandom);

const invitation = (changes = {}): Invitation => ({
  link: { ...link, ...changes },
  roomServer: `ws://127.0.0.1:${server.port}/`,
});

function open(name: string, changes = {}): Member {
  const events: ProbeEvent[] = [];
  const said: string[] = [];
  const member = new RoomMember(invitation(changes), join(folder, name), {
    log: (_level, text) => said.push(text),
    probe: () => ({ watches: () => true, emit: (event) => events.push(event) }),
    failed: (reason) => said.push(reason),
  });
  const opened = { member, events, said };
  members.push(opened);
  return opened;
}

const serves = ({ events }: Member): boolean =>
  events.findLast((event) => event.topic === 'peer' && event.type === 'serving')?.serving === true;

it('three processes form an ensemble, and a restarted one is the same server', async () => {
  const three = ['a', 'b', 'c'].map((name) => open(name));
  const sids = [];
  for (const { member } of three) sids.push(await member.join());
  expect(sids).toEqual([1, 2, 3]);
  await vi.waitFor(() => expect(three.every(serves)).toBe(true), WITHIN);

  await three[1]?.member.leave();
  const again = open('b');
  expect(await again.member.join()).toBe(2);
  await vi.waitFor(() => expect(serves(again)).toBe(true), WITHIN);

  const fourth = open('d');
  expect(await fourth.member.join()).toBe(4);
  expect(fourth.said).toContainEqual(expect.stringContaining('cannot keep the room running alone'));
});

it.for([
  { asks: 'any seat', sid: null, outcome: 'Joined as server 5' },
  { asks: 'that seat', sid: 4, outcome: 'failed: Another member has taken this server’s seat' },
])(
  'a process that has asked for $asks and loses an observer’s seat: $outcome',
  async ({ sid, outcome }) => {
    for (const name of ['a', 'b', 'c']) await open(name).member.join();
    const joins = vi.spyOn(RoomSession.prototype, 'join');
    const said: string[] = [];
    const guest = new RejoiningMember(invitation({ sid }), join(folder, 'guest'), {
      log: (_level, text) => said.push(text),
      probe: () => ({ watches: () => false, emit: () => {} }),
      failed: (reason) => said.push(`failed: ${reason}`),
    });
    try {
      await guest.join();
      const { seating, roster } = joins.mock.contexts[0] as RoomSession;
      // As if server 1 had heard of a rival for the seat first.
      seating.refused(roster.holderOf(1) ?? expect.fail(), 4, newId(nodeRandom));
      await vi.waitFor(() => expect(said).toContainEqual(expect.stringContaining(outcome)), WITHIN);
      expect(said.filter((text) => text.startsWith('failed'))).toHaveLength(sid === null ? 0 : 1);
    } finally {
      joins.mockRestore();
      await guest.leave();
    }
  },
);

it('the ensemble serves again after the room server restarts', async () => {
  const three = ['a', 'b', 'c'].map((name) => open(name));
  for (const { member } of three) await member.join();
  await vi.waitFor(() => expect(three.every(serves)).toBe(true), WITHIN);
  const { port } = server;
  await server.close();
  await vi.waitFor(() => expect(three.some(serves)).toBe(false), WITHIN);
  server = await serve(port);
  await vi.waitFor(() => expect(three.every(serves)).toBe(true), WITHIN);
});

it('a process with later writes than its restored room stops, and does not join again', async () => {
  const serveTogether = async (...names: string[]): Promise<Member[]> => {
    const opened = names.map((name) => open(name));
    for (const { member } of opened) await member.join();
    await vi.waitFor(() => expect(opened.every(serves)).toBe(true), WITHIN);
    return opened;
  };
  const leave = (opened: Member[]) => Promise.all(opened.map(({ member }) => member.leave()));
  await leave(await serveTogether('a', 'b', 'c'));
  cpSync(join(folder, 'b'), join(folder, 'backup'), { recursive: true });
  await leave(await serveTogether('a', 'b'));
  const thirdEpoch = await serveTogether('a', 'b');
  const sealer = new Sealer(link.room, link.key, nodeRandom);
  const world = clientWorld(invitation(), sealer);
  const seatless = new RoomClient(newId(nodeRandom), link, sealer, world, () => {});
  const client = new ZooKeeper(seatless.clientWorld, { addresses: ['tab-1'] });
  await client.create('/later');
  await client.close();
  seatless.leave();
  await leave(thirdEpoch);

  await serveTogether('backup', 'c');
  const ahead = open('a');
  await ahead.member.join();
  const advice = /would be overwritten\. Keep its folder, .* --sid 1\./;
  await vi.waitFor(() => expect(ahead.said).toContainEqual(expect.stringMatching(advice)), WITHIN);
  const stopped = expect.objectContaining({ type: 'stopped' });
  await vi.waitFor(() => expect(ahead.events).toContainEqual(stopped), WITHIN);
  await ahead.member.leave();
  await expect(open('a').member.join()).rejects.toThrow(advice);
});

it('a page receives the events of a server in a process', async () => {
  const process = open('a');
  await process.member.join();
  const heard: ProbeEvent[] = [];
  const { session, sharing } = await watchingPage();
  sharing.listen(({ sid, records }) => {
    if (Number(sid) === 1) heard.push(...records.map(({ event }) => event));
  });
  const looks = expect.objectContaining({ topic: 'election', type: 'roundStarted' });
  await vi.waitFor(() => expect(heard).toContainEqual(looks), WITHIN);
  session.leave();
});

describe('a fault that a page causes in a process', () => {
  let three: Member[];
  let page: WatchingPage;
  let seatless: RoomClient;
  let client: ZooKeeper;

  beforeEach(async () => {
    three = ['a', 'b', 'c'].map((name) => open(name));
    for (const { member } of three) await member.join();
    page = await watchingPage();
    await vi.waitFor(() => expect(three.every(serves)).toBe(true), WITHIN);
    await vi.waitFor(() => expect(page.servers()).toEqual([1, 2, 3]), WITHIN);
    const sealer = new Sealer(link.room, link.key, nodeRandom);
    const world = clientWorld(invitation(), sealer);
    seatless = new RoomClient(newId(nodeRandom), link, sealer, world, () => {});
    client = new ZooKeeper(seatless.clientWorld, { addresses: ['tab-1'] });
  });
  afterEach(async () => {
    await client.close();
    seatless.leave();
    page.session.leave();
  });

  it.each(['stop 2', 'crash 2', 'powerOff 2', 'wipe 2', 'disk 2 full'])(
    '"%s" stops the server, which serves again when the fault ends',
    async (line) => {
      const [, second] = three as [Member, Member];
      const begun = second.events.filter(isStart).length;
      expect(await page.control.fault(line, 3_000)).toBeNull();
      await vi.waitFor(() => expect(page.control.faults).toMatchObject([{ server: 2 }]), WITHIN);
      // A full disk stops the server at its next write.
      await client.create('/written', new Uint8Array(1));
      await vi.waitFor(
        () => expect(second.events.filter(isStart).length).toBeGreaterThan(begun),
        WITHIN,
      );
      await vi.waitFor(() => expect(serves(second)).toBe(true), WITHIN);
      expect(page.control.faults).toEqual([]);
      expect(second.said).toContainEqual(expect.stringMatching(/^Server 2 .+, by server 4\. Ends/));
      expect(second.said).toContain('All faults of server 2 are over.');
    },
  );

  it.each([
    ['freeze 2', 'is frozen'],
    ['disk 2 slow', 'has a slow disk'],
    ['clock 2 +5000', 'has its clock 5000 ms ahead'],
    ['slow 1 > 2 50', 'hears server 1 50 ms late'],
    ['hold 1 > 2', 'hears nothing from server 1'],
    ['break 2 3', 'lost its connections with server 3'],
  ])('"%s" appears on the page, and "heal" ends it', async (line, text) => {
    expect(await page.control.fault(line)).toBeNull();
    const shown = expect.objectContaining({ server: 2, text });
    await vi.waitFor(() => expect(page.control.faults).toContainEqual(shown), WITHIN);
    expect(await page.control.fault('heal')).toBeNull();
    await vi.waitFor(() => expect(page.control.faults).toEqual([]), WITHIN);
    await vi.waitFor(() => expect(three.every(serves)).toBe(true), WITHIN);
  });

  it('can end the session of a client, or cut the client off', async () => {
    await client.create('/there', new Uint8Array(1));
    const session = sessionIdToString(client.sessionId);
    expect(await page.control.fault(`cut ${session}`)).toBeNull();
    await vi.waitFor(() => expect(client.state).not.toBe('connected'), WITHIN);
    expect(await page.control.fault('heal')).toBeNull();
    await vi.waitFor(() => expect(client.state).toBe('connected'), WITHIN);
    expect(await page.control.fault(`expire ${session}`)).toBeNull();
    await vi.waitFor(() => expect(client.state).toBe('expired'), WITHIN);
    expect(await page.control.fault(`expire ${session}`)).toContain('there is no session');
  });
});

const isStart = (event: ProbeEvent): boolean =>
  event.topic === 'peer' && event.type === 'state' && event.cause.kind === 'started';

interface WatchingPage {
  readonly session: RoomSession;
  readonly sharing: EventSharing;
  readonly control: RoomControl;
  /** The sids of the servers that it knows. */
  servers(): readonly number[];
}

/** An observer's page, without its server. */
async function watchingPage(): Promise<WatchingPage> {
  const sealer = new Sealer(link.room, link.key, nodeRandom);
  const room = { room: link.room, servers: link.servers, keyMark: sealer.relayName };
  const directory = new RoomDirectory(join(folder, 'page'), room, () => {});
  const world = createMemberWorld(invitation(), sealer, directory, directory);
  let sharing: EventSharing | null = null;
  let control: RoomControl | null = null;
  const session = new RoomSession(newId(nodeRandom), link, sealer, world, {
    event: () => {},
    changed: () => control?.membersChanged(),
    incoming: (_from, _port, pipe) => {
      pipe.close();
      return { message: () => {}, closed: () => {} };
    },
    ownsDisk: () => Promise.resolve(true),
    unseated: () => {},
    events: (tab, sid, text) => sharing?.received(tab, sid, text),
    control: (member, text) => control?.received(member, text),
    linkUp: (tab, sid) => sharing?.linkUp(tab, sid),
    tabGone: (tab) => sharing?.tabGone(tab),
  });
  const result = await session.join({ sid: null, observer: true, lastSid: null });
  if (result.kind === 'refused') throw new Error(result.reason);
  sharing = new EventSharing({
    ...createSharingParts(),
    sid: result.seat.sid,
    clock: nodeClock,
    links: session.links,
    viewerFilter: () => new ViewerFilter([]),
    watch: () => {},
  });
  control = new RoomControl(link, {
    clock: nodeClock,
    random: nodeRandom,
    memory: session.memory,
    tab: session.tab,
    sid: result.seat.sid,
    roster: session.roster,
    leader: () => {
      const members = [...session.roster.members.values()];
      const leads = members.find(({ state }) => state.report?.state === 'LEADING');
      return leads === undefined ? null : seatSid(leads.state.seat);
    },
    sharedFaults: session.sharedFaults,
    carryOut: () => Promise.resolve(null),
    sessionsAt: () => Promise.resolve([]),
    ownFaults: () => [],
    endOwnFaults: () => {},
    changed: () => {},
  });
  const servers = (): number[] => [1, 2, 3].filter((sid) => session.roster.holderOf(sid) !== null);
  return { session, sharing, control, servers };
}

it('a new process takes no seat before it reaches the room server', async () => {
  const { port } = server;
  await server.close();
  const newcomer = open('a');
  const joined = newcomer.member.join().then(() => [...newcomer.said]);
  await vi.waitFor(
    () => expect(newcomer.said.join()).toContain('No connection to the room server'),
    WITHIN,
  );
  server = await serve(port);
  expect(await joined).toContain('Connected to the room server.');
});

it.each([null, 2])(
  'a process with the id %s waits for a room that starts only once, and joins when it is there',
  async (sid) => {
    const marked = markStartOnce(link);
    const visitor = open('a', { ...marked, sid });
    const joined = visitor.member.join();
    await vi.waitFor(() => expect(visitor.said.join()).toContain('Nobody is in this room'), WITHIN);
    // Only a tab can create a link, so this process plays that tab.
    const { join: joinSession } = RoomSession.prototype;
    const asCreator = vi.spyOn(RoomSession.prototype, 'join');
    asCreator.mockImplementation(function (this: RoomSession, request) {
      asCreator.mockRestore();
      return joinSession.call(this, request, true);
    });
    expect(await open('b', marked).member.join()).toBe(1);
    expect(await joined).toBe(2);
    await vi.waitFor(() => expect(serves(visitor)).toBe(true), WITHIN);
  },
);

it('a process refuses a taken seat in words', async () => {
  await open('a').member.join();
  await expect(open('b', { sid: 1 }).member.join()).rejects.toThrow('Server 1 is running');
});

it('a bridge connects clients to the running servers', async () => {
  const three = ['a', 'b', 'c'].map((name) => open(name));
  for (const { member } of three) await member.join();
  const bridge = new RoomBridge(invitation(), {
    log: () => {},
    changed: () => {},
    sentAway: () => {},
  });
  const block = await reservePorts();
  const ports = new ClientPorts(block.ports[0] ?? 0, bridge);
  const [first, ...others] = await Promise.all([1, 2, 3].map((sid) => ports.open(sid)));
  await vi.waitFor(() => expect([1, 2, 3].every((sid) => bridge.isHere(sid))).toBe(true), WITHIN);

  const large = 'x'.repeat(900_000);
  const client = await connect(others.join(','), { connectTimeoutMs: 60_000 });
  await client.create('/kept', large);
  await three[0]?.member.leave();
  await vi.waitFor(() => expect(bridge.isHere(1)).toBe(false), WITHIN);
  await expect(connect(first ?? '', { connectTimeoutMs: 500 })).rejects.toThrow('within 500 ms');
  await client.sync('/');
  expect(new TextDecoder().decode((await client.getData('/kept')).data ?? undefined)).toBe(large);
  // No client addresses, which Curator would switch to.
  const config = await client.getData('/zookeeper/config');
  expect(new TextDecoder().decode(config.data ?? undefined)).toMatch(/^server\.1=tab-1:[^;]+$/);
  await client.close();
  ports.close();
  await block.release();
  bridge.leave();
});
