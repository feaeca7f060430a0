import { expect, test } from 'vitest';
import type { RoomRecord } from '../../../../../src/room/membership/seats/bindings.ts';
import type { RosterView } from '../../../../../src/room/membership/seats/rosterView.ts';
import { listCandidates } from '../../../../../src/room/membership/seats/seatChoice.ts';

test.for([
  ['returns to its seat after a promotion', 4, 4],

  ['does not take an initial voter’s seat that it had with another link', 2, 5],
  ['does not take a promoted seat that it has not had', null, 5],
] as const)('a tab that asks for an observer’s seat %s', ([, lastSid, expected]) => {
  const view = {
    servers: 3,
    voters: [1, 2, 3, 4],
    mayVote: true,

    members: [],
    seat: { kind: 'none' },
  } as unknown as RosterView;
  const record = { held: {}, bindings: {} } as RoomRecord;
  expect(listCandidates(view, record, { sid: null, observer: true, lastSid })[0]).toBe(expected);
});

test('a tab that a test adds as an observer leaves a closed voter’s seat alone', () => {
  const view = {
    servers: 3,
    voters: [1, 2, 3, 4],
    mayVote: true,
    members: [],
    seat: { kind: 'none' },
  };
  const disks = { 2: {}, 4: {} };
  const first = (wantsNewObserver: boolean) =>
    listCandidates(view as never, { held: disks, bindings: disks } as never, {
      sid: null,
      observer: true,
      lastSid: null,
      wantsNewObserver,
    }).slice(0, 2);
  expect([first(false), first(true)]).toEqual([
    [4, 5],
    [5, 6],
  ]);
});

test('an observer’s link keeps an initial voter’s seat after a reload', () => {
  const view = {
    servers: 3,
    voters: [1, 2, 3],
    mayVote: true,
    members: [],
    seat: { kind: 'none' },
  };
  const record = { held: { 2: {} }, bindings: { 2: {} } };
  const request = { sid: null, observer: true, lastSid: 2 };
  expect(listCandidates(view as never, record as never, request)[0]).toBe(2);
});
