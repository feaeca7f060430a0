/**
 * Finding the server that holds a session, from the servers' events in any order and from their
 * replies.
 */

import { describe, expect, test } from 'vitest';
import type { ProbeEvent, SessionEvent } from '../../../../src/core/ports/probe.ts';
import type { EventBatch, Member } from '../../../../src/room/membership/admin.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { RoomSessions } from '../../../../src/ui/state/roomSessions.ts';
import { endingText, SessionEndings } from '../../../../src/ui/state/sessionEndings.ts';
import { holderText, serverText, SessionHolders } from '../../../../src/ui/state/sessionHolders.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { sessionId, sid } from '../../../../src/core/wire/ids.ts';

const SESSION = sessionId(0x0200_0000_0000_0007n);

const member = (of: number, more: Partial<Member> = {}): Member => ({
  sid: sid(of),
  kind: 'participant',
  isSelf: of === 1,
  disk: 'here',
  presence: 'here',
  state: 'FOLLOWING',
  serving: true,
  zxid: null,
  loggedZxid: null,
  epoch: null,
  clientCount: 0,
  link: of === 1 ? null : { state: 'up', via: 'webrtc' },
  ...more,
});

describe('the holder of a session, according to the servers’ events,', () => {
  const topic = 'session';
  const of = { topic, sessionId: SESSION } as const;
  const opened = (connection = 1): SessionEvent => ({
    ...of,
    type: 'opened',
    timeoutMs: 1,
    connection,
  });
  const reattached = (connection = 1, valid = true): SessionEvent => ({
    ...of,
    type: 'reattached',
    valid,
    connection,
  });
  const disconnected = (connection = 1): SessionEvent => ({
    ...of,
    type: 'disconnected',
    connection,
    reason: '',
  });
  const looks: ProbeEvent = {
    topic: 'peer',
    type: 'state',
    state: 'LOOKING',
    cause: { kind: 'started' },
  };
  const batchFrom = (from: number, ...events: readonly ProbeEvent[]): EventBatch => ({
    sid: sid(from),
    records: events.map((event, index) => ({
      sid: sid(from),
      timeMs: 0,
      wallTimeMs: 0,
      sequence: index,
      event,
    })),
    missedCount: 0,
  });
  const after = (...batches: readonly EventBatch[]): unknown => {
    const holders = new SessionHolders();
    for (const batch of batches) holders.read(batch);
    return holders.of(SESSION);
  };

  test('is the server that opened it, until the client reconnects elsewhere', () => {
    expect(after()).toBeNull();
    expect(after(batchFrom(2, opened()))).toEqual({ kind: 'held', sid: 2n });
    expect(after(batchFrom(2, opened(), disconnected()))).toEqual({ kind: 'away', sid: 2n });
    expect(after(batchFrom(2, opened(), disconnected()), batchFrom(3, reattached()))).toEqual({
      kind: 'held',
      sid: 3n,
    });
  });

  test('is the same whichever server’s events come first', () => {
    const left = batchFrom(2, opened(), disconnected());
    const taken = batchFrom(3, reattached());
    expect(after(taken, left)).toEqual(after(left, taken));
  });

  test('stays the same when a client reconnects to its server and the old connection ends', () => {
    expect(after(batchFrom(2, opened(1), reattached(2), disconnected(1)))).toEqual({
      kind: 'held',
      sid: 2n,
    });
  });

  test('is no longer a server that left and came back', () => {
    expect(after(batchFrom(2, opened()), batchFrom(2, looks))).toEqual({ kind: 'away', sid: 2n });
  });

  test('is gone permanently once a quorum has committed the end of the session', () => {
    const expired: SessionEvent = { ...of, type: 'expired', timeoutMs: 1 };
    const closed: SessionEvent = {
      ...of,
      type: 'closed',
      expired: true,
      timeoutMs: 1,
      ephemerals: [],
    };
    expect(after(batchFrom(2, opened()), batchFrom(1, expired))).toEqual({ kind: 'held', sid: 2n });
    expect(after(batchFrom(1, closed), batchFrom(2, opened(), disconnected()))).toEqual({
      kind: 'ended',
    });
  });

  test('stays the same when another server refuses the client', () => {
    expect(
      after(batchFrom(2, opened()), batchFrom(3, reattached(1, false), disconnected())),
    ).toEqual({
      kind: 'held',
      sid: 2n,
    });
  });

  test('is named together with the tab that runs it', () => {
    const members = [member(1), member(2), member(3, { presence: 'closed' }), member(4)];
    const isInFrame = (sid: number): boolean => sid === 4;
    expect(serverText(4n, members, isInFrame)).toBe('server 4 (this window)');
    expect(serverText(1n, members, isInFrame)).toBe('server 1 (this tab)');
    expect(serverText(2n, members, isInFrame)).toBe('server 2 (another tab)');
    expect(serverText(3n, members, isInFrame)).toBe('server 3 (offline)');
    expect(serverText(9n, members, isInFrame)).toBe('server 9');
    expect(holderText({ kind: 'held', sid: 1n }, members, isInFrame)).toBe(
      'connected to server 1 (this tab)',
    );
    expect(holderText(null, members, isInFrame)).toBe('unknown');
  });
});

describe('a deleted ephemeral node', () => {
  test('keeps its session, why that session ended, and the other nodes deleted with it', async () => {
    const ensemble = new ScriptedEnsemble({ seed: 8, participantCount: 3 });
    const endings = new SessionEndings();
    const whileRejoining = new SessionEndings();
    ensemble.simulation.subscribe(['session'], (record) => {
      const batch = { sid: record.sid, records: [record], missedCount: 0 };
      endings.read(batch);
      whileRejoining.read(batch, () => true);
    });
    ensemble.startAll();
    await ensemble.untilServing();
    const { simulation } = ensemble;
    const make = async (server: number, ...paths: readonly string[]) => {
      const client = await ensemble.connect(server, 4_000);
      for (const path of paths) {
        await simulation.settle(client.create(path, new Uint8Array(), CreateMode.EPHEMERAL));
      }
      return client;
    };
    const silent = await make(2, '/silent', '/too');
    silent.disconnect();
    await simulation.sleep(12_000);
    const leaving = await make(3, '/left');
    await simulation.settle(leaving.close());
    await simulation.sleep(1_000);
    await make(1);

    const textOf = (path: string): string => {
      const ending = endings.of(path);
      return ending === undefined ? '' : endingText(ending);
    };
    expect(textOf('/too')).toMatch(
      /^Session 0x2[0-9a-f]+, which started on server 2, expired after 4 seconds without a heartbeat\.$/,
    );
    expect(whileRejoining.all.map(({ reason }) => reason.includes('slow motion'))).toEqual([
      false,
      true,
    ]);
    expect(endings.of('/too')?.paths).toEqual(['/silent', '/too']);
    expect(textOf('/left')).toMatch(/which started on server 3, was closed by its client\.$/);
    expect(endings.all.map(({ paths }) => paths[0])).toEqual(['/left', '/silent']);
    expect(endings.of('/never')).toBeUndefined();
  });
});

describe('the holder of a session, according to the servers’ replies,', () => {
  async function room() {
    const config = { fourLetterWordWhitelist: ['cons'] };
    const ensemble = new ScriptedEnsemble({ seed: 7, participantCount: 3, config });
    ensemble.startAll();
    await ensemble.untilServing();
    const { clock, network } = ensemble.clientMachine().boot();
    const ask = (members: readonly Member[], session: bigint) => {
      const sessions = new RoomSessions({
        members: () => members,
        roomEvents: () => Promise.reject(new Error('nobody tells')),
        clientWorld: {
          clock,
          network: {
            listen: (...args) => network.listen(...args),
            connect: (tab, ...rest) =>
              network.connect(ensemble.clientAddress(Number(tab.slice('tab-'.length))), ...rest),
          },
        },
      });
      return ensemble.simulation.settle(sessions.ask(session));
    };
    return { ensemble, ask };
  }
  const all = [member(1), member(2), member(3)];

  test('is the server that has the client, wherever the session was opened', async () => {
    const { ensemble, ask } = await room();
    const client = await ensemble.connect(2);
    const { sessionId: session } = client;
    expect(await ask(all, session)).toEqual({ kind: 'held', sid: 2n });
    client.disconnect();
    await ensemble.simulation.settle(client.connect(ensemble.clientAddress(3)));
    expect(await ask(all, session)).toEqual({ kind: 'held', sid: 3n });
    client.disconnect();
    await ensemble.simulation.sleep(100);
    expect(await ask(all, session)).toEqual({ kind: 'nowhere' });
  });

  test('is unknown if a running server cannot be asked, and does not depend on closed ones', async () => {
    const { ask } = await room();
    const withThird = (third: Partial<Member>) => [member(1), member(2), member(3, third)];
    expect(await ask(withThird({ presence: 'closed' }), SESSION)).toEqual({ kind: 'nowhere' });
    expect(await ask(withThird({ presence: 'silent' }), SESSION)).toEqual({ kind: 'unknown' });
    expect(await ask(withThird({ link: null }), SESSION)).toEqual({ kind: 'unknown' });
    const openedAt = member(2, { link: null });
    expect(await ask([member(1), openedAt, member(3)], SESSION)).toEqual({ kind: 'nowhere' });
  });
});
