/** Download looks at this browser's other disks only if they can have writes that this server has missed. */

import { expect, test } from 'vitest';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';
import {
  describeContents,
  describeRefusal,
  describeSource,
  listDisksToCompare,
} from '../../../../../src/ui/panels/storage/downloadSource.ts';

type Server = Parameters<typeof listDisksToCompare>[0];

const WAITING: Server = {
  storedSids: [1, 2, 3],
  newerData: null,
  seesOtherHistory: false,
  status: () => ({ sid: sid(1), serving: false }),
  members: () => [{ isSelf: true }, { isSelf: false, hasDiverged: true }],
};

test.each<[string, Partial<Server>, readonly number[]]>([
  ['waits for a quorum', {}, [1, 2, 3]],
  ['wins a tie', { status: () => ({ sid: sid(2), serving: false }) }, [2, 1, 3]],
  ['has the only disk, which may be damaged', { storedSids: [1] }, [1]],
  ['serves', { status: () => ({ sid: sid(1), serving: true }) }, []],
  ['has writes that the room lacks', { newerData: 'kept' }, []],
  ['has had them downloaded', { newerData: 'downloaded' }, []],
  ['belongs to another copy of the room', { seesOtherHistory: true }, []],
  ['differs from the leader', { members: () => [{ isSelf: true, hasDiverged: true }] }, []],
])('the disks to compare for a server that %s', (_, fields, sids) => {
  expect(listDisksToCompare({ ...WAITING, ...fields })).toEqual(sids);
});

const OWN = { sid: 1, serving: false };
const choiceOf = (newestSid: number | null, unusableSids: readonly number[]) => ({
  newest: newestSid === null ? null : { sid: newestSid, zxid: zxid(1n) },
  unusableSids,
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
    const sentences = describeSource(choiceOf(null, []), { ...OWN, serving: isServing }, [
      { kind, disk },
    ]);
    expect(sentences).toEqual(isPossible ? ['Other browsers may have later writes.'] : []);
  },
);

test('a disk is called the newest only if no disk was skipped', () => {
  expect(describeSource(choiceOf(2, []), OWN, [])).toEqual([
    'It is server 2’s disk, the newest in this browser.',
  ]);
  expect(describeSource(choiceOf(2, [1, 3]), OWN, [])).toEqual([
    'It is server 2’s disk, the newest usable one in this browser.',
    'Server 1’s disk is damaged and was skipped. It may have later writes.',
    'Server 3’s disk is damaged and was skipped. It may have later writes.',
  ]);
});

test('if no disk is usable, the saved disk is called damaged too', () => {
  expect(describeSource(choiceOf(null, [1, 2]), OWN, [])).toEqual([
    'It is server 1’s disk, which is damaged. This browser has no usable disk.',
    'Server 2’s disk is damaged and was skipped. It may have later writes.',
  ]);
});

test.each([
  ['everything', false, null],
  ['newest', false, null],
  ['tooLarge', false, expect.stringContaining('exceed Restore’s limit')],
  ['everything', true, expect.stringContaining('it is damaged')],
  ['newest', true, expect.stringContaining('it is damaged')],
] as const)('a zip with %s (damaged: %s) says whether it opens', (contents, isDamaged, refusal) => {
  expect(describeRefusal({ contents, isDamaged })).toEqual(refusal);
  const text = describeContents({ contents, isDamaged }).join(' ');
  expect(text.includes('Restore will refuse')).toBe(refusal !== null);
  expect(text.includes('only the newest snapshot')).toBe(contents === 'newest');
  expect(text.includes('dataDir for Apache ZooKeeper')).toBe(!isDamaged);
});
