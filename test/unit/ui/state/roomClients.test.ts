/** A room's sessions, from a server's connections through its report to what a page concludes. */

import { expect, test } from 'vitest';
import { NOT_STARTED } from '../../../../src/core/ports/serverStatus.ts';
import { sessionId, sid } from '../../../../src/core/wire/ids.ts';
import { SessionCensus } from '../../../../src/room/member/sessionCensus.ts';
import {
  buildServerReport,
  readStatus,
  withoutSessionIds,
} from '../../../../src/room/membership/signalling/serverReport.ts';
import { SessionOwners } from '../../../../src/ui/state/sessionOwners.ts';

/** Negative, as the ids of servers above 127 are. */
const idOf = (number: number) => sessionId(BigInt(-number));

function server(number: number) {
  const remotes = new Map<number, string>();
  const census = new SessionCensus(
    number,
    () =>
      [...remotes].map(([id, remoteAddress]) => ({
        sessionId: idOf(id),
        connection: { remoteAddress },
      })),
    () => false,
  );
  const report = () =>
    buildServerReport({ ...NOT_STARTED, serving: true, leader: null, sessions: census.count() }, 1);
  return {
    report,
    connect: (id: number, remote = 'client') => {
      remotes.set(id, remote);
      if (id === 0) return;
      census.observe({
        topic: 'session',
        type: 'opened',
        sessionId: idOf(id),
        timeoutMs: 1,
        connection: id,
      });
    },
    disconnect: (id: number) => remotes.delete(id),
    end: (id: number) =>
      census.observe({ topic: 'session', type: 'closed', sessionId: idOf(id), ephemerals: [] }),
    status: () => ({ sid: sid(number), presence: 'here' as const, ...readStatus(report()) }),
  };
}

test('every session counts, whatever carries it, apart from those of pages', () => {
  const one = server(1);
  const remotes = ['client', 'client', 'trusted-client', 'page:guest', 'page', 'tab-3'];
  for (const [at, remote] of remotes.entries()) one.connect(at + 1, remote);
  // A four-letter word has no session.
  one.connect(0);
  expect(one.status().sessions?.count).toBe(4);
  const owners = new SessionOwners();
  owners.read([one.status()]);
  expect([4, 5, 6].map((id) => owners.of(idOf(id)))).toEqual([
    { kind: 'client', sid: 1 },
    { kind: 'page', sid: 1 },
    { kind: 'page', sid: 3 },
  ]);
});

test('the clients of a closed tab are lost until they have moved, and its page is not a client', () => {
  const [one, two] = [server(1), server(2)];
  const owners = new SessionOwners();
  const lostAt = (id: number, ...servers: (typeof one)[]) => {
    const statuses = servers.map(({ status }) => status());
    owners.read(statuses);
    return owners.findLostServer(idOf(id), statuses, null);
  };
  one.connect(1);
  one.connect(2, 'page');
  expect(lostAt(1, one, two)).toBeNull();
  expect([lostAt(1, two), lostAt(2, two), lostAt(3, two)]).toEqual([1, null, null]);
  two.connect(1);
  expect(lostAt(1, two)).toBeNull();
  two.disconnect(1);
  expect(lostAt(1, two)).toBe(2);
});

test('a client that left before any status was sent is known until its session ends', () => {
  const one = server(1);
  one.connect(1);
  one.disconnect(1);
  const owners = new SessionOwners();
  owners.read([one.status()]);
  expect(owners.findLostServer(idOf(1), [one.status()], null)).toBe(1);
  expect(owners.findLostServer(idOf(1), [one.status()], { kind: 'ended' })).toBeNull();
  one.end(1);
  expect(one.status().sessions?.dropped).toEqual([]);
});

test('with hundreds of clients, a report stays small, and the events say who is disconnected', () => {
  const one = server(1);
  for (let id = 1; id <= 400; id++) one.connect(id);
  for (let id = 1; id <= 200; id++) one.disconnect(id);
  expect(JSON.stringify(one.report()).length).toBeLessThan(700);
  expect(withoutSessionIds(one.report())?.sessions).toStrictEqual({ count: 200 });
  const lostAt = (kind: 'held' | 'away', at: bigint) =>
    new SessionOwners().findLostServer(idOf(7), [one.status()], { kind, sid: at });
  expect([lostAt('held', 1n), lostAt('away', 1n), lostAt('held', 2n)]).toEqual([null, 1, 2]);
});
