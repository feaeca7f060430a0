/** What a room's page offers and says about its guests and their voters. */

import { expect, it } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { lacksLeaderWithoutFault } from '../../../../../src/ui/pages/room/lateTimers.ts';
import type { RoomRight } from '../../../../../src/room/membership/invites/roomLink.ts';
import { describeObserver } from '../../../../../src/ui/pages/room/observerText.ts';
import { listReclaims, listVoterChanges } from '../../../../../src/ui/pages/room/voterChanges.ts';
import { chooseNewRoomSize } from '../../../../../src/ui/panels/storage/newRoomSize.ts';
import { countGuests } from '../../../../../src/ui/snapshot/seatOwners.ts';
import { snapshotOf } from '../../snapshot/snapshotOf.ts';

const down = { state: null, serving: false } as const;
const leader = { state: 'LEADING' } as const;
const self = { isSelf: true } as const;
const own = {};
const guest = { disk: 'elsewhere' } as const;
const gone = { ...down, ...guest, presence: 'absent' } as const;
const unused = { ...down, presence: 'absent', disk: 'none' } as const;
const observer = { kind: 'observer', state: 'OBSERVING' } as const;

const membersOf = (members: readonly Partial<Member>[]): readonly Member[] =>
  members.map((member, index) => ({
    sid: sid(index + 1),
    kind: 'participant',
    isSelf: false,
    disk: 'here',
    presence: 'here',
    state: 'FOLLOWING',
    serving: true,
    zxid: null,
    loggedZxid: null,
    epoch: null,
    clientCount: 0,
    link: null,
    ...member,
  }));

const room = (...members: Partial<Member>[]) =>
  snapshotOf(membersOf(members), { circumstances: { mayControl: true } });

const offered = (...members: Partial<Member>[]) =>
  listReclaims(room(...members)).map(
    ({ command }) => `${command.verb} ${command.members.join(' ')}`,
  );

it.each(['absent', 'closed', 'crashed', 'silent', 'cutOff'] as const)(
  'a guest’s voter that is %s can be removed',
  (presence) => {
    expect(offered(self, leader, { ...gone, presence })).toEqual(['remove 3']);
  },
);

const tabWith = (right: RoomRight, hasBareAddress = false) => ({ right, hasBareAddress });

it('it is replaced only with an observer of this browser that is in sync, preferably this tab', () => {
  const syncing = { ...observer, serving: false };
  const others = [{ ...observer, ...guest }, syncing];
  expect(offered(self, leader, gone, ...others)).toEqual(['remove 3']);
  expect(offered(self, leader, gone, ...others, observer)).toEqual(['replace 3 6']);
  expect(offered(own, leader, gone, observer, { ...observer, ...self })).toEqual(['replace 3 5']);
});

it('its menu also prefers this browser’s observer, and otherwise offers a guest’s', () => {
  const firstOf = (...members: Partial<Member>[]) =>
    listVoterChanges(3, room(self, leader, gone, ...members))[0];
  expect(firstOf({ ...observer, ...guest }, observer)).toEqual({
    verb: 'replace',
    members: [3, 5],
  });
  expect(firstOf({ ...observer, ...guest })).toEqual({ verb: 'replace', members: [3, 4] });
});

it('nothing is offered for this browser’s voter, an unused seat or a guest who is there', () => {
  for (const third of [
    { ...down, presence: 'closed' } as const,
    unused,
    guest,
    { ...guest, ...down },
  ])
    expect(offered(self, leader, third)).toEqual([]);
});

it('nothing is offered without a quorum, or without full control', () => {
  expect(offered({ ...self, state: 'LOOKING', serving: false }, gone, gone)).toEqual([]);
  const members = membersOf([self, leader, gone]);
  expect(listReclaims(snapshotOf(members, { circumstances: { mayControl: false } }))).toEqual([]);
});

it('an observer is told why it has no vote, but only a reason that holds', () => {
  const tab = { ...observer, ...self };
  expect(describeObserver(room(own, leader, own, tab), tabWith('vote'))).toContain('seat is taken');
  expect(describeObserver(room(own, leader, own), tabWith('watch'))).toBeNull();
  expect(describeObserver(room(own, leader, own), tabWith('watch', true))).toBeNull();
  expect(describeObserver(room(own, leader, unused), tabWith('watch'))).toBeNull();
  expect(describeObserver(room(own, leader, unused), tabWith('watch', true))).toContain('Invite');
  expect(describeObserver(room(own, leader, own, tab), tabWith('control'))).toContain(
    'make it a voter',
  );
  expect(describeObserver(room(own, leader, unused, tab), tabWith('vote'))).toMatch(
    /^This tab is an observer: [^.]+\.$/,
  );
  expect(describeObserver(room({ ...leader, ...self }, observer), tabWith('vote'))).toBeNull();
  expect(describeObserver(room(own, leader, gone, tab), tabWith('control'))).toMatch(
    /^Press Replace on server 3 /,
  );
});

it('a busy computer is blamed only in a room without a leader and without a fault', () => {
  const looking = { state: 'LOOKING', serving: false } as const;
  const electing = membersOf([{ ...looking, ...self }, looking, looking]);
  const faults = [{ server: 2, kind: 'partition', from: 1 }] as const;
  const snapshots = [
    snapshotOf(electing),
    snapshotOf(electing, { faults }),
    room(self, leader, own),
  ];
  expect(snapshots.map(lacksLeaderWithoutFault)).toEqual([true, false, false]);
});

it('another browser’s server, an audience’s phones and viewers count as guests', () => {
  const thirds = [own, gone, unused, guest, { clientCount: 3 }, { viewerCount: 2 }];
  expect(thirds.map((third) => countGuests(room(self, leader, third).room))).toEqual([
    0, 0, 0, 1, 3, 2,
  ]);
});

it.each([
  [3, [self, own, own, gone, gone, gone], 3],
  [3, [self, own, own, own, gone, observer], 5],
  [1, [self, own, gone], 3],
  [1, [self, gone, observer], 1],
  [5, [self, gone, gone], 5],
])(
  'a new room is as large as the old one began (%i), or as this browser’s voters',
  (servers, members, size) => {
    const shareUrl = `http://localhost/#room=a&servers=${servers}&key=${'A'.repeat(22)}`;
    expect(chooseNewRoomSize({ shareUrl, members: () => membersOf(members) })).toBe(size);
  },
);
