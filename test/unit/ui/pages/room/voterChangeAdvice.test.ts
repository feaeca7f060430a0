/** What a room's page says before it changes the voters. */

import { expect, it } from 'vitest';
import { previewVoterChange } from '../../../../../src/room/membership/seats/voterChange.ts';
import { adviseVoterChange } from '../../../../../src/ui/pages/room/voterChangeAdvice.ts';

interface Room {
  guests?: number[];
  absent?: number[];
  /** Present, but halted by a fault. */
  down?: number[];
  unused?: number[];
  /** The observers that could get a vote. By default, those that the change promotes. */
  observers?: number[];
}

function adviceOf(before: number[], after: number[], room: Room = {}) {
  const { guests = [], absent = [], down = [], unused = [], observers = after } = room;
  const sids = [1, 2, 3, 4, 5, 6, 7];
  const occupied = sids
    .filter((sid) => ![...down, ...absent, ...unused].includes(sid))
    .map((sid) => ({ sid, isServing: true, mayVote: true }));
  const seats = sids.map(
    (sid) =>
      ({
        sid,
        isVoter: before.includes(sid),
        owner: unused.includes(sid) ? 'nobody' : guests.includes(sid) ? 'guest' : 'thisBrowser',
        isAbsent: absent.includes(sid) || unused.includes(sid),
        isServing: occupied.some((seat) => seat.sid === sid),
        isPromotable: !before.includes(sid) && observers.includes(sid),
        isSelf: sid === 1,
      }) as const,
  );
  return adviseVoterChange(previewVoterChange(before, after, occupied), seats);
}

const FIVE = [1, 2, 3, 4, 5];

it.each<[number[], number[], Room]>([
  [FIVE, [...FIVE, 6], { guests: [4, 5, 6] }],
  [[1], [1, 2], { guests: [2] }],
  [[1, 2, 3], [1, 3], { guests: [3] }],
  [[1, 2, 3], [1, 3, 4], { guests: [3, 4], absent: [2] }],
])('going from %j to %j with %j warns that the room would depend on its guests', (...change) => {
  expect(adviceOf(...change)).toEqual({
    text: expect.stringMatching(/^If the guests leave, this room stops for good\./),
    isWarning: true,
  });
});

it.each<[number[], number[], Room, number[]]>([
  [FIVE, [...FIVE, 6], { guests: [4, 5, 6], absent: [4] }, [4, 6]],
  [[1, 2, 3], [1, 3], { guests: [3], observers: [5] }, [2, 5]],
  [[1, 2, 3], [1, 3, 4], { guests: [3, 4], absent: [2], observers: [4, 5] }, [2, 5]],
])(
  'the warning about going from %j to %j with %j offers a replacement that needs none',
  (before, after, room, members) => {
    expect(adviceOf(before, after, room)).toMatchObject({
      text: expect.stringMatching(/^If the guests leave, this room stops for good\./),
      isWarning: true,
      alternative: { command: { verb: 'replace', members } },
    });
    const replaced = before.map((sid) => (sid === members[0] ? Number(members[1]) : sid));
    expect(adviceOf(before, replaced, room)?.isWarning).toBeUndefined();
  },
);

it('does not say that the room would stop if this browser can still take an unused seat', () => {
  expect(adviceOf([1, 2, 3], [1, 2, 3, 4], { guests: [4], unused: [3] })).toEqual({
    text: expect.stringMatching(/^This browser would have only 2 of the 4.*Open server 3/),
    isWarning: true,
  });
});

it('does not warn a browser that has no majority to lose', () => {
  expect(adviceOf([1, 2, 3], [1, 2, 3, 4], { guests: [2, 3, 4] })?.isWarning).toBeUndefined();
});

it('recommends and offers replacing a guest’s absent voter instead of a promotion', () => {
  expect(adviceOf([1, 2, 3], [1, 2, 3, 4], { guests: [3], absent: [3] })).toEqual({
    text: expect.stringContaining('replace it with server 4'),
    alternative: { label: 'Replace server 3…', command: { verb: 'replace', members: [3, 4] } },
  });
});

it.each<[number[], number[], Room, string]>([
  [
    FIVE,
    [1, 2, 3, 5],
    { guests: [4, 5], absent: [4, 5] },
    'Server 5 is absent too. Remove it next, and the quorum shrinks to 2 of 3.',
  ],
  [[1, 2, 3, 5], [1, 2, 3], { guests: [5], absent: [5] }, 'survives 1 failure instead of 0'],
  [[1, 2, 3], [1, 2, 4], { absent: [3] }, 'survives 1 failure instead of 0'],
  [[1, 2, 3], [1, 2], { guests: [3], absent: [3] }, 'Add a server next'],
  [FIVE, [1, 2, 3, 4], { guests: [5], absent: [4, 5] }, 'Get server 4 running next'],
  [FIVE, [1, 2, 3, 4], { unused: [4, 5] }, 'This reduces fault tolerance'],
  [[1, 2, 3], [1, 2], { absent: [3] }, 'This reduces fault tolerance'],
  [FIVE, [1, 2, 3, 4], {}, 'will survive 1 failure instead of 2'],
  [[1, 2, 3], [1, 2], {}, 'If any running voter then fails'],
  [[1, 2, 3], [1, 2], { down: [3] }, 'With all voters running'],
  [[1], [1, 2], {}, 'stops serving if either one fails'],
  [[1, 2, 3], [1, 2, 3, 4], { guests: [4] }, '4 voters survive no more failures than 3'],
  [[1, 2, 3], [1, 2, 3, 4], { absent: [3] }, '4 voters survive no more failures than 3'],
])('going from %j to %j with %j says: %s', (before, after, room, text) => {
  expect(adviceOf(before, after, room)).toEqual({ text: expect.stringContaining(text) });
});

it.each<[number[], number[], Room]>([
  [[1, 2, 3, 4], FIVE, { guests: [4, 5] }],
  [[1, 2, 3, 4], [1, 2, 3], {}],
  [[1, 2, 3], [1, 2, 4], { down: [3] }],
])('going from %j to %j with %j needs no advice', (...change) => {
  expect(adviceOf(...change)).toBeNull();
});
