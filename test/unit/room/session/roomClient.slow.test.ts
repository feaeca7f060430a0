/** Members without a seat: how they find servers, spread over them, and how much traffic they cause. */

import { describe, expect, it } from 'vitest';
import { MAX_UNANSWERED_COUNT } from '../../../../src/room/session/clientLinks.ts';
import { type FoundServer, pickServer } from '../../../../src/room/session/serverSearch.ts';
import { testRandom } from '../membership/testWorld.ts';
import { TestClient, TestAudience, type TestServer } from './testAudience.ts';
import { reportWith, stateWith } from '../memberStates.ts';

const CLIENT_COUNT = 200;

async function audienceWith(sids: readonly number[]): Promise<[TestAudience, TestServer[]]> {
  const audience = new TestAudience();
  const servers = [];
  for (const sid of sids) servers.push(await audience.open(sid));
  return [audience, servers];
}

const counts = (servers: readonly TestServer[]): number[] =>
  servers.map(({ clientCount }) => clientCount);

const allConnected = (clients: readonly TestClient[]): boolean =>
  clients.every(({ isConnected, echoed }) => isConnected && echoed > 0);

describe('an audience of 200 members without a seat', () => {
  it('spreads over the servers, and moves on when one closes or falls silent', async () => {
    const [audience, servers] = await audienceWith([1, 2, 3]);
    const before = audience.relay.deliveredCount;
    const clients = Array.from({ length: CLIENT_COUNT }, () => new TestClient(audience));
    await audience.run(5_000);
    expect(allConnected(clients)).toBe(true);
    for (const count of counts(servers)) expect(count).toBeGreaterThan(CLIENT_COUNT / 5);
    // Each asks three servers and exchanges a few signals with one. Nothing grows with the number of clients.
    expect((audience.relay.deliveredCount - before) / CLIENT_COUNT).toBeLessThan(20);
    expect(audience.relay.toClientsCount / CLIENT_COUNT).toBeLessThan(10);

    const [first, second, third] = servers;
    first?.close();
    await audience.run(2_000);
    expect(allConnected(clients)).toBe(true);
    expect((second?.clientCount ?? 0) + (third?.clientCount ?? 0)).toBe(CLIENT_COUNT);

    second?.freeze();
    await audience.run(8_000);
    expect(allConnected(clients)).toBe(true);
    expect(third?.clientCount).toBe(CLIENT_COUNT);
  });

  it('gets one link each from a slow server, a few at a time', async () => {
    const [audience] = await audienceWith([1]);
    audience.relay.signalMs = 150;
    const clients = Array.from({ length: CLIENT_COUNT }, () => new TestClient(audience));
    let mostUnansweredCount = 0;
    for (let step = 0; step < 200; step++) {
      await audience.run(100, 100);
      const unanswered = [...audience.links.values()].filter((ends) => ends.length === 1);
      mostUnansweredCount = Math.max(mostUnansweredCount, unanswered.length);
    }
    expect(allConnected(clients)).toBe(true);
    expect(mostUnansweredCount).toBe(MAX_UNANSWERED_COUNT);
    expect(audience.links.size).toBe(CLIENT_COUNT);
  });

  it('keeps its places in a queue that takes most of a minute', async () => {
    const [audience] = await audienceWith([1]);
    audience.relay.signalMs = 800;
    const clients = Array.from({ length: CLIENT_COUNT }, () => new TestClient(audience));
    await audience.run(55_000, 500);
    expect(allConnected(clients)).toBe(true);
    // A client that gives up on its server fails its connection attempt with this reason.
    expect(clients.flatMap(({ closed }) => closed)).not.toContain('no link came up');
  });

  it('is not held up for long by members that vanish while they wait', async () => {
    const [audience] = await audienceWith([1]);
    const vanishing = Array.from(
      { length: 3 * MAX_UNANSWERED_COUNT },
      () => new TestClient(audience),
    );
    await audience.run(22);
    expect(audience.links.size).toBe(MAX_UNANSWERED_COUNT);
    for (const { member } of vanishing) member.leave();
    const client = new TestClient(audience);
    await audience.run(5_000, 10);
    expect(client.isConnected).toBe(true);
  });

  it('avoids the leader, even if only the leader answers promptly', async () => {
    const [audience, servers] = await audienceWith([1, 2, 3]);
    for (const [index, server] of servers.entries()) {
      server.isLeader = index === 0;
      server.serve(true);
      if (index > 0)
        audience.relay.busyUntilMs.set(server.session.tab, audience.time.nowMs + 1_000);
    }
    const clients = Array.from({ length: 20 }, () => new TestClient(audience));
    await audience.run(3_000, 10);
    expect(allConnected(clients)).toBe(true);
    expect(counts(servers)[0]).toBe(0);
  });

  it('waits for an election without signalling', async () => {
    const [audience, servers] = await audienceWith([1]);
    const clients = Array.from({ length: 20 }, () => new TestClient(audience));
    await audience.run(2_000, 10);
    const before = audience.relay.deliveredCount;
    servers[0]?.serve(false);
    servers[0]?.hangUp();
    await audience.run(1_000, 10);
    expect(clients.some(({ isConnected }) => isConnected)).toBe(false);
    servers[0]?.serve(true);
    await audience.run(20);
    expect(allConnected(clients)).toBe(true);
    expect(audience.relay.deliveredCount).toBe(before);
  });
});

describe('a member without a seat', () => {
  it('does not appear in the list of members', async () => {
    const [audience, servers] = await audienceWith([1, 2]);
    const [one, two] = [new TestClient(audience), new TestClient(audience)];
    await audience.run(2_000);
    expect(allConnected([one, two])).toBe(true);
    for (const { session } of servers) expect(session.roster.members.size).toBe(1);
  });

  it('connects only to servers that its client dials', async () => {
    const [audience, servers] = await audienceWith([1, 2, 3]);
    const idle = new TestClient(audience, null);
    const second = new TestClient(audience, 'tab-2');
    await audience.run(2_000);
    expect(second.isConnected).toBe(true);
    expect(idle.member.server).toBeNull();
    expect(counts(servers)).toEqual([0, 1, 0]);
  });

  it('can reach only the port for clients', async () => {
    const [audience] = await audienceWith([1]);
    const curious = new TestClient(audience, 'tab-1', 'quorum');
    await audience.run(2_000);
    expect(curious.isConnected).toBe(false);
    expect(curious.closed[0]).toBe('the other side closed the connection');
  });

  it('connects to the first server that opens, however late', async () => {
    const audience = new TestAudience();
    const early = new TestClient(audience);
    await audience.run(20_000);
    expect(early.isConnected).toBe(false);
    await audience.open(1);
    await audience.run(6_000);
    expect(early.isConnected).toBe(true);
  });

  it('stays with its server during an election, but leaves one that finds no leader', async () => {
    const [audience, [first, second]] = await audienceWith([1, 2]);
    if (first === undefined || second === undefined) throw new Error('a server is missing');
    second.serve(false);
    const client = new TestClient(audience);
    await audience.run(1_000);
    expect(counts([first, second])).toEqual([1, 0]);
    second.serve(true);
    first.serve(false);
    first.hangUp();
    await audience.run(1_500);
    expect(counts([first, second])).toEqual([1, 0]);
    first.serve(true);
    await audience.run(200);
    expect(client.isConnected).toBe(true);
    first.serve(false);
    first.hangUp();
    await audience.run(6_000);
    expect(client.isConnected).toBe(true);
    expect(counts([first, second])).toEqual([0, 1]);
  });

  it('waits for a relay that is slower than WebRTC may be', async () => {
    const [audience] = await audienceWith([1]);
    audience.relayMs = 4_000;
    const client = new TestClient(audience, 'tab-1');
    await audience.run(20_000);
    expect(client.isConnected).toBe(true);
  });

  it('stays connected while a busy server sends its keep-alives late', async () => {
    const [audience, servers] = await audienceWith([1, 2]);
    const client = new TestClient(audience, 'tab-1');
    await audience.run(20_000);
    const isLinkDown = (): boolean =>
      servers.some(({ events }) =>
        events.some((event) => 'state' in event && event.state === 'down'),
      );
    for (const tickMs of [900, 1_500, 2_500, 2_500]) {
      for (const server of servers) server.tickMs = tickMs;
      await audience.run(4 * tickMs);
    }
    expect(client.closed).toEqual([]);
    expect(isLinkDown()).toBe(false);
  });

  it('returns to a follower that it lost a while ago, rather than to the leader', async () => {
    const [audience, servers] = await audienceWith([1, 2, 3]);
    for (const [index, server] of servers.entries()) {
      server.isLeader = index === 0;
      server.serve(true);
    }
    const client = new TestClient(audience);
    const findHome = () => servers[(client.member.server?.sid ?? 0) - 1];
    await audience.run(15_000, 50);
    const first = findHome();
    first?.freeze();
    await audience.run(3_400, 50);
    expect(client.closed).toEqual([]);
    await audience.run(1_600, 50);
    expect(client.closed).toHaveLength(1);
    first?.thaw();
    await audience.run(35_000, 50);
    expect(findHome()).not.toBe(first);
    findHome()?.close();
    await audience.run(3_000, 50);
    expect(findHome()).toBe(first);
  });

  it('says goodbye, which frees its place at once', async () => {
    const [audience, servers] = await audienceWith([1]);
    const client = new TestClient(audience);
    await audience.run(1_000);
    expect(counts(servers)).toEqual([1]);
    client.member.leave();
    await audience.run(10);
    expect(counts(servers)).toEqual([0]);
  });
});

describe('the choice of a server for a new client', () => {
  const server = (sid: number, clientCount = 0, serving = true): FoundServer => ({
    tab: String(sid),
    sid,
    isNearby: false,
    view: stateWith(),
    report: reportWith({ serving, clientCount }),
  });
  const picks = (found: readonly FoundServer[], avoided: readonly string[] = []): Set<number> => {
    const random = testRandom(1);
    const sids = Array.from(
      { length: 100 },
      () => pickServer(found, new Set(avoided), random)?.sid,
    );
    return new Set(sids.filter((sid) => sid !== undefined));
  };

  it('requires a server that is running and has a free place', () => {
    expect(picks([server(2, 300), server(3, 0, false)])).toEqual(new Set());
    expect(picks([server(2, 299), server(3, 0, false)])).toEqual(new Set([2]));
  });

  it('falls on the leader only if no other server has room', () => {
    const leader: FoundServer = {
      ...server(1),
      report: reportWith({ state: 'LEADING' }),
    };
    expect(picks([leader, server(2, 299)])).toEqual(new Set([2]));
    expect(picks([leader, server(2, 300)])).toEqual(new Set([1]));
  });

  it('falls on an observer only if no follower has room', () => {
    const observer: FoundServer = {
      ...server(4),
      report: reportWith({ state: 'OBSERVING' }),
    };
    expect(picks([observer, server(2, 299)])).toEqual(new Set([2]));
    expect(picks([observer, server(2, 300)])).toEqual(new Set([4]));
  });

  it('avoids a server that the client lost before, unless it is the only one', () => {
    expect(picks([server(1, 0), server(2, 200)], ['1'])).toEqual(new Set([2]));
    expect(picks([server(1, 0)], ['1'])).toEqual(new Set([1]));
  });
});

it('a client keeps old and new connections to a server that it knows to be frozen, and only then', async () => {
  const [audience, [server]] = await audienceWith([1]);
  const [old, unaware] = [new TestClient(audience, 'tab-1'), new TestClient(audience, 'tab-1')];
  await audience.run(5_000);
  server?.freeze();
  const fresh = new TestClient(audience, 'tab-1');
  old.knowsOfFreeze = fresh.knowsOfFreeze = true;
  await audience.run(60_000);
  expect(unaware.closed).not.toEqual([]);

  // The news of the thaw can arrive before the next keep-alive.
  old.knowsOfFreeze = false;
  await audience.run(3_000);
  server?.thaw();
  fresh.knowsOfFreeze = false;
  await audience.run(15_000);
  expect([old.closed, fresh.closed, allConnected([old, fresh])]).toEqual([[], [], true]);
});
