/** The logs and cards of a live room whose tabs report at different times. */

import { describe, expect, it } from 'vitest';
import { epoch, makeZxid, sid, zxid } from '../../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { Seats } from '../../../../../src/ui/pages/room/seats.ts';
import type { RoomSnapshot } from '../../../../../src/ui/snapshot/roomSnapshot.ts';
import { describeCard } from '../../../../../src/events/narration/cards/cardText.ts';
import { holdEarlyWrites } from '../../../../../src/ui/views/logs/holdEarlyWrites.ts';
import {
  chooseRows,
  findRowCell,
  holdCommits,
  listLogs,
} from '../../../../../src/ui/views/logs/logRows.ts';
import { chooseShownRows } from '../../../../../src/ui/views/logs/shownRows.ts';
import { snapshotOf } from '../../snapshot/snapshotOf.ts';

const nth = (counter: number) => makeZxid(epoch(1), BigInt(counter));

/** Server 1 leads, and each server has committed this many transactions. */
const report = (...counts: readonly number[]): readonly Member[] =>
  counts.map((count, index) => ({
    sid: sid(index + 1),
    kind: index < 3 ? 'participant' : 'observer',
    isSelf: index === 0,
    disk: 'here',
    presence: 'here',
    state: index === 0 ? 'LEADING' : index < 3 ? 'FOLLOWING' : 'OBSERVING',
    serving: true,
    zxid: nth(count),
    loggedZxid: nth(count),
    epoch: epoch(1),
    clientCount: 0,
    link: null,
  }));

describe('the leader’s fifth write', () => {
  function stateOf(
    members: readonly Member[],
    changeRows = (rows: ReturnType<typeof chooseRows>) => rows,
  ) {
    const { servers, txnLogs, membership } = snapshotOf(members);
    const rows = holdCommits(changeRows(chooseRows(servers, txnLogs.logs)), membership);
    const logs = rows.flatMap(({ log }) => log ?? []);
    return findRowCell(rows[0] ?? expect.fail(), { kind: 'txn', zxid: nth(5) }, logs)?.state;
  }

  it('is dashed until a quorum of voters has it', () => {
    expect(stateOf(report(5, 4, 4))).toBe('logged');
    expect(stateOf(report(5, 4, 4, 5))).toBe('logged');
    expect(stateOf(report(6, 5, 4))).toBe('committed');
  });

  it.each([
    [null, 'committed'],
    [nth(5), 'committed'],
    [nth(4), 'logged'],
  ])('with a voter that lacks everything after %s is %s', (lacksAfter, state) => {
    expect(
      stateOf(report(6, 4, 3), (rows) =>
        rows.map((row) =>
          row.sid === 3 && row.log ? { ...row, log: { ...row.log, lacksAfter } } : row,
        ),
      ),
    ).toBe(state);
  });

  it('stays committed while no quorum serves', () => {
    const members = report(5, 4, 4).map((one): Member =>
      one.isSelf ? one : { ...one, state: 'LOOKING', serving: false },
    );
    expect(stateOf(members)).toBe('committed');
  });
});

describe('a write that a follower reports before its leader', () => {
  const endsOf = ({ servers, txnLogs, room }: RoomSnapshot) =>
    holdEarlyWrites(chooseRows(servers, txnLogs.logs), room.earlyWrites.shownUpTo).map(
      ({ log }) => log?.runs.at(-1)?.last,
    );
  const previous = snapshotOf(report(4, 5, 4));

  it('waits for the leader’s row', () => {
    expect(endsOf(previous)).toEqual([4, 4, 4].map(nth));
    expect(endsOf(snapshotOf(report(5, 6, 4), { previous, nowMs: 100 }))).toEqual(
      [5, 5, 4].map(nth),
    );
  });

  it('waits two seconds at most, also if nothing else happens', () => {
    const waiting = snapshotOf(report(4, 6, 4), { previous, nowMs: 1_999 });
    expect([endsOf(waiting), waiting.room.expiresMs]).toEqual([[4, 4, 4].map(nth), 2_000]);
    const due = snapshotOf(report(4, 6, 4), { previous: waiting, nowMs: 2_000 });
    expect([endsOf(due), due.room.expiresMs]).toEqual([[4, 5, 4].map(nth), 3_999]);
  });

  it('is drawn at once under a fault of a server, and stays when that ends', () => {
    const faults = [{ server: 1, kind: 'disk', state: 'slow' }] as const;
    const slow = snapshotOf(report(4, 5, 4), { faults });
    expect(endsOf(slow)).toEqual([4, 5, 4].map(nth));
    expect(endsOf(snapshotOf(report(4, 5, 4), { previous: slow }))).toEqual(endsOf(slow));
  });

  it('still waits while only a client is cut off', () => {
    const faults = [{ server: 1, kind: 'cutOff', client: '0x1' }] as const;
    expect(endsOf(snapshotOf(report(4, 5, 4), { faults }))).toEqual([4, 4, 4].map(nth));
  });

  it('is drawn at once if it is of an earlier epoch', () => {
    const members = report(4, 5, 4).map((one) => ({ ...one, epoch: epoch(2) }));
    expect(endsOf(snapshotOf(members))).toEqual([4, 5, 4].map(nth));
  });
});

it('a server that has not read its disk has no epoch, and lacks no write', () => {
  const loading = { state: 'LOOKING', serving: false, isLoading: true } as const;
  const empty = { epoch: epoch(0), zxid: zxid(0n), loggedZxid: zxid(0n) };
  const members = report(4, 4, 0).map((one) =>
    one.sid === 3n ? { ...one, ...loading, ...empty } : one,
  );
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  timeline.add(new Seats(sid(1)).changes(members, 0).batch ?? expect.fail());
  const { servers, txnLogs } = snapshotOf(members, { timeline });
  expect(servers.map((server) => server.epoch)).toEqual([1n, 1n, null]);
  const logs = [...txnLogs.logs.values()];
  const cells = chooseRows(servers, txnLogs.logs).map(
    (row) => findRowCell(row, { kind: 'txn', zxid: nth(4) }, logs)?.state,
  );
  expect(cells).toEqual(['committed', 'committed', 'unknown']);
});

describe('a follower’s card', () => {
  const lineOf = (snapshot: RoomSnapshot): string =>
    describeCard(snapshot.servers[2] ?? expect.fail(), {
      ...snapshot,
      faults: snapshot.room.faults,
      directionOf: () => 'open',
    }).line;

  it('says behind once it has lacked a write for two seconds, also if nothing else happens', () => {
    const previous = snapshotOf(report(9, 9, 4));
    expect(lineOf(snapshotOf(report(9, 9, 4), { previous, nowMs: 1_999 }))).toBe(
      'epoch 1 · in sync',
    );
    expect(previous.room.expiresMs).toBe(2_000);
    expect(lineOf(snapshotOf(report(9, 9, 4), { previous, nowMs: 2_000 }))).toBe(
      'epoch 1 · 5 behind',
    );
  });

  it('stays in sync while its reports trail a stream of writes', () => {
    let previous = snapshotOf(report(1, 1, 1));
    expect(previous.room.expiresMs).toBe(Infinity);
    for (let second = 1; second < 9; second++) {
      previous = snapshotOf(report(second + 1, second, second), {
        previous,
        nowMs: 1_000 * second,
      });
      expect(lineOf(previous)).toBe('epoch 1 · in sync');
    }
    expect(previous.room.commits.recent).toHaveLength(2);
  });

  it('says behind at once under a fault', () => {
    const faults = [{ server: 3, kind: 'partition', from: 2 }] as const;
    expect(lineOf(snapshotOf(report(9, 9, 4), { faults }))).toBe('epoch 1 · 5 behind');
  });
});

it('fills the leader’s cell no later than a follower’s', () => {
  const members = report(5, 5, 5).map((member, index) =>
    index === 0 ? { ...member, zxid: nth(4) } : member,
  );
  const rows = chooseShownRows(snapshotOf(members));
  const states = rows.map(
    (row) => findRowCell(row, { kind: 'txn', zxid: nth(5) }, listLogs(rows))?.state,
  );
  expect(states).toEqual(['committed', 'committed', 'committed']);
});
