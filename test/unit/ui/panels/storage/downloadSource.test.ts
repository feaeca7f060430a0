/** Download looks at this browser's other disks only if they can have writes that this server has missed. */

import { expect, test } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import {
  describeSource,
  listOtherDisks,
} from '../../../../../src/ui/panels/storage/downloadSource.ts';

type Server = Parameters<typeof listOtherDisks>[0];

const WAITING: Server = {
  storedSids: [1, 2, 3],
  newerData: null,
  seesOtherHistory: false,
  status: () => ({ sid: sid(1), serving: false }),
  members: () => [{ isSelf: true }, { isSelf: false, hasDiverged: true }],
};

test.each<[string, Partial<Server>, readonly number[]]>([
  ['waits for a quorum', {}, [2, 3]],
  ['serves', { status: () => ({ sid: sid(1), serving: true }) }, []],
  ['has writes that the room lacks', { newerData: 'kept' }, []],
  ['has had them downloaded', { newerData: 'downloaded' }, []],
  ['belongs to another copy of the room', { seesOtherHistory: true }, []],
  ['differs from the leader', { members: () => [{ isSelf: true, hasDiverged: true }] }, []],
])('the other disks of a server that %s', (_, fields, sids) => {
  expect(listOtherDisks({ ...WAITING, ...fields })).toEqual(sids);
});

test.each([
  [false, 'participant', 'elsewhere', true],
  [false, 'participant', 'unknown', true],
  [false, 'participant', 'here', false],
  [false, 'observer', 'elsewhere', false],
  [true, 'participant', 'elsewhere', false],
] as const)(
  'serving: %s, with a %s whose disk is %s: later writes are possible: %s',
  (isServing, kind, disk, isPossible) => {
    const sentences = describeSource(null, isServing, [{ kind, disk }], []);
    expect(sentences).toEqual(isPossible ? ['Other browsers may have later writes.'] : []);
  },
);

test('a disk is called the newest only if no disk was skipped', () => {
  expect(describeSource(2, false, [], [])).toEqual([
    'It is server 2’s disk, the newest in this browser.',
  ]);
  expect(describeSource(2, false, [], [1, 3])).toEqual([
    'It is server 2’s disk, the newest usable one in this browser.',
    'Server 1’s disk is damaged and was skipped. It may have later writes.',
    'Server 3’s disk is damaged and was skipped. It may have later writes.',
  ]);
});
