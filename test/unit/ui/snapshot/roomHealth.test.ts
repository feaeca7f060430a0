import { describe, expect, it } from 'vitest';
import type { Member } from '../../../../src/room/membership/admin.ts';
import { describeStep } from '../../../../src/ui/panels/guide/hintSteps.ts';
import { listNeededGuests } from '../../../../src/ui/snapshot/roomHealth.ts';
import { describeAdvice } from '../../../../src/ui/views/headline/healthMessage.ts';
import { describeCard } from '../../../../src/events/narration/cards/cardText.ts';
import { listReclaims } from '../../../../src/ui/pages/room/voterChanges.ts';
import { snapshotOf } from './snapshotOf.ts';
import { epoch, sid, zxid } from '../../../../src/core/wire/ids.ts';

function voter(number: number, member: Partial<Member>): Member {
  return {
    sid: sid(number),
    kind: 'participant',
    isSelf: false,
    disk: 'here',
    presence: 'here',
    state: 'LOOKING',
    serving: false,
    zxid: zxid(0n),
    loggedZxid: null,
    epoch: null,
    clientCount: 0,
    link: null,
    ...member,
  };
}

const gone = { presence: 'absent', state: null, zxid: null } as const;

const roomOf = (voters: readonly Partial<Member>[], options?: Parameters<typeof snapshotOf>[1]) =>
  snapshotOf(
    voters.map((member, index) => voter(index + 1, member)),
    options,
  );
const assess = (...voters: readonly Partial<Member>[]) => roomOf(voters).room.health;

describe('without a leader', () => {
  it('a quorum of present servers elects a leader', () => {
    expect(assess({}, {}, gone)).toEqual({ kind: 'electing' });
  });

  it('another tab helps if a missing server’s data is in this browser, or if that server never had any', () => {
    const expected = {
      kind: 'lostQuorum',
      upCount: 1,
      missingCount: 1,
      remedy: { kind: 'openTab' },
    };
    expect(assess({}, { ...gone, disk: 'here' }, { ...gone, disk: 'elsewhere' })).toEqual(expected);
    expect(assess({}, { ...gone, disk: 'none' }, { ...gone, disk: 'elsewhere' })).toEqual(expected);
  });

  it('another tab does not help if the data of too many servers is in other browsers', () => {
    const away = { ...gone, disk: 'elsewhere' } as const;
    expect(assess(away, away, away)).toEqual({
      cause: { kind: 'away', isSharingOff: false, unused: [] },
      kind: 'lostData',
      upCount: 0,
      sids: [sid(1), sid(2), sid(3)],
    });
    expect(assess({}, away, away)).toEqual({
      cause: { kind: 'away', isSharingOff: false, unused: [] },
      kind: 'lostData',
      upCount: 1,
      sids: [sid(2), sid(3)],
    });
  });

  it('a running server that lost its data counts as missing', () => {
    const empty = { disk: 'here', zxid: zxid(-1n) } as const;
    expect(assess({}, empty, empty)).toEqual({
      cause: { kind: 'wiped' },
      kind: 'lostData',
      upCount: 1,
      sids: [sid(2), sid(3)],
    });
    expect(assess({}, empty, { ...gone, disk: 'here' })).toEqual({
      kind: 'lostQuorum',
      upCount: 1,
      missingCount: 1,
      remedy: { kind: 'openTab' },
    });
  });

  it.each([
    ['stopped', { state: null, zxid: null }],
    ['frozen in this browser', { presence: 'silent' }],
  ] as const)('a server that is %s must be resumed, since its seat is taken', (_how, stalled) => {
    const found = roomOf([{}, stalled, { ...gone, disk: 'elsewhere' }]);
    expect(found.room.health).toMatchObject({
      upCount: 1,
      remedy: { kind: 'resume', sids: [sid(2)] },
    });
    expect(describeAdvice(found)?.detail).toBe(
      'Server 2 is stopped or frozen. Bring it back to reach 2 of 3.',
    );
  });

  it('a tab that hears nobody says that, and does not blame the others', () => {
    const voters = [{ isSelf: true }, { presence: 'silent' }, { presence: 'silent' }] as const;
    const found = roomOf(voters);
    expect(describeAdvice(found)).toMatchObject({
      title: 'This tab hears no other server.',
      detail: 'A quorum needs 2 of 3. Check that the other tabs are awake, or reload this one.',
    });
    const alone = roomOf(voters, { circumstances: { roomServerProblem: 'it does not answer' } });
    expect(describeAdvice(alone)?.detail).toMatch(/awake, and that the room server runs/);
  });

  it('a guest that hears nobody is not told to have their tabs reopened', () => {
    const silent = { presence: 'silent', disk: 'elsewhere' } as const;
    expect(describeAdvice(roomOf([{ isSelf: true }, silent, silent]))?.trouble?.text).toMatch(
      /^This tab hears nothing from servers 2 and 3\. Check the network/,
    );
  });

  it('the network is suspected if the silent servers may have a quorum without a closed one', () => {
    const silent = { presence: 'silent', disk: 'elsewhere' } as const;
    const closed = { ...gone, presence: 'closed', disk: 'elsewhere' } as const;
    expect(assess(closed, silent, silent)).toMatchObject({
      sids: [2n, 3n],
      cause: { kind: 'silent' },
    });
    expect(assess(closed, closed, silent)).toMatchObject({ cause: { kind: 'away' } });
  });

  it('a link that cannot vote is not offered another tab', () => {
    const free = { ...gone, disk: 'none' } as const;
    const found = roomOf([{}, free, free], { circumstances: { mayVote: false } });
    expect(found.room.health).toMatchObject({ remedy: { kind: 'askHost' } });
    expect(describeAdvice(found)?.detail).toContain('Ask the person who invited you');
  });
});

describe('the headline of a server without a quorum', () => {
  const free = { ...gone, disk: 'none' } as const;

  it.each([
    [3, 'Open one more to reach a quorum: 2 of 3.'],
    [5, 'Open two more to reach a quorum: 3 of 5.'],
    [7, 'Open three more to reach a quorum: 4 of 7.'],
  ])('welcomes the user to a new room of %i, and reports no trouble', (count, detail) => {
    const servers = Array.from({ length: count }, (_, index) => sid(index + 1));
    const found = roomOf([{ isSelf: true }, ...servers.slice(1).map(() => free)]);
    expect(describeAdvice(found)).toEqual({
      topic: 'noQuorum',
      title: 'This tab is server 1.',
      detail,
      why: expect.stringContaining('majority') as string,
    });
  });

  it('says that the quorum is gone once the server has had a leader', () => {
    expect(describeAdvice(roomOf([{}, gone, gone], { status: { epoch: epoch(1) } }))).toMatchObject(
      {
        title: 'No quorum.',
        detail: '1 of 3 servers can vote. Open one more to resume reads and writes.',
      },
    );
  });
});

describe('a server whose data was deleted', () => {
  const actionWith = (second: Partial<Member>, third: Partial<Member>) => {
    const self = voter(1, { isSelf: true, disk: 'elsewhere', state: null });
    const members = [self, voter(2, second), voter(3, third)];
    return describeAdvice(snapshotOf(members))?.trouble?.action;
  };

  it('can start again if the voters of other browsers are a quorum, present or not', () => {
    expect(actionWith({ disk: 'elsewhere' }, { ...gone, disk: 'elsewhere' })).toBe('start');
  });

  it('needs a new room if half of the voters or more have lost their data', () => {
    expect(actionWith({}, {})).toBe('newRoom');
    expect(actionWith({}, { disk: 'elsewhere' })).toBe('newRoom');
    expect(actionWith({ disk: 'elsewhere', zxid: zxid(-1n) }, { disk: 'elsewhere' })).toBe(
      'newRoom',
    );
  });
});

it.each([
  ['here', 'Start one more server'],
  ['elsewhere', 'Bring server 3 back'],
] as const)('the hint for a missing voter whose data is %s is "%s"', (disk, title) => {
  const members = [
    voter(1, { state: 'FOLLOWING', serving: true }),
    voter(2, { state: 'LEADING', serving: true }),
    voter(3, { ...gone, disk }),
  ];
  const room = {
    snapshot: snapshotOf(members),
    right: 'control' as const,
    mayEdit: true,
    hasDemo: false,
    isInFrame: () => false,
  };
  expect(describeStep('company', room)?.title).toBe(title);
});

it('guests are needed only if the running voters of this browser are no majority', () => {
  const guest = voter(3, { disk: 'elsewhere' });
  expect(listNeededGuests([voter(1, {}), voter(2, {}), guest])).toEqual([]);
  expect(listNeededGuests([voter(1, {}), voter(2, gone), guest])).toEqual([sid(3)]);
});

it.each([0, 1])(
  'a room in one window does not advise opening or closing tabs in epoch %i',
  (at) => {
    const status = { epoch: epoch(at) };
    const message = describeAdvice(
      roomOf([{}, gone, gone], { status, circumstances: { isOneWindow: true } }),
    );
    expect(message?.detail).toContain('Run one more here to');
    expect(`${message?.detail} ${message?.why}`).not.toMatch(/open|tab/i);
  },
);

it('the headline blames a second WebSocket that does not open, and not the other server', () => {
  const link = { state: 'connecting', via: null } as const;
  const members = [{ isSelf: true }, { disk: 'elsewhere', link }, gone] as const;
  const read = (hasOneWebSocket: boolean) => {
    const circumstances = { hasOneWebSocket };
    const previous = roomOf(members, { circumstances });
    return describeAdvice(roomOf(members, { circumstances, previous, nowMs: 10_000 }))?.detail;
  };
  expect(read(true)).toContain('second WebSocket');
  expect(read(false)).toContain('must be awake');
});

it('offers no reload to a server whose data was deleted, because that would cost its vote', () => {
  const findAction = (disk: Member['disk']) => {
    const others = { disk: 'elsewhere' } as const;
    const status = { stopped: 'It failed.', serving: false };
    return describeAdvice(roomOf([{ isSelf: true, disk }, others, others], { status }))?.trouble
      ?.action;
  };
  expect([findAction('elsewhere'), findAction('here')]).toEqual(['start', 'startOrReload']);
});

it('the minority’s tab advises no Heal if only its news of the majority is outdated', () => {
  const faults = [2, 3].flatMap((other) => [
    { kind: 'partition', from: 1, server: other } as const,
    { kind: 'partition', from: other, server: 1 } as const,
  ]);
  const link = { state: 'down', via: null } as Member['link'];
  const found = roomOf(
    [
      { isSelf: true, epoch: epoch(1) },
      { state: 'FOLLOWING', serving: true, epoch: epoch(1), link },
      { epoch: epoch(2) },
    ],
    { faults },
  );
  expect([found.hasQuorum, found.room.health]).toEqual([false, { kind: 'electing' }]);
});

it('a staged scene gets no advice to heal its own faults', () => {
  const held = (from: number, server: number) =>
    ({ kind: 'delay', from, server, delayMs: Infinity }) as const;
  const faults = [held(3, 1), held(3, 2)];
  const voters = [{ isSelf: true, epoch: epoch(1) }, gone, {}];
  const adviceOf = (options: Parameters<typeof snapshotOf>[1]) => {
    const previous = roomOf(voters, { faults, ...options });
    return describeAdvice(roomOf(voters, { faults, ...options, previous, nowMs: 5_000 }));
  };
  expect(adviceOf({})?.detail).toContain('Heal');
  const action = { kind: 'catchUp', method: 'TRUNC', learner: 3, hasLostWrite: true } as const;
  expect(adviceOf({ action })).toBeNull();
});

it('a seat that this browser’s own tab is taking is not called another browser’s', () => {
  const readSeat = (seat: Partial<Member>) => {
    const snapshot = roomOf([{ isSelf: true }, {}, { ...gone, disk: 'elsewhere', ...seat }], {
      circumstances: { mayControl: true },
    });
    const context = { ...snapshot, faults: [], directionOf: () => 'open' as const };
    const cards = snapshot.servers.map((server) => describeCard(server, context));
    return [cards[2]?.line, ...listReclaims(snapshot).map(({ label }) => label)];
  };
  expect(readSeat({})).toContain('Remove…');
  expect(readSeat({ isGrantedHere: true })).toEqual(['for this browser']);
});
