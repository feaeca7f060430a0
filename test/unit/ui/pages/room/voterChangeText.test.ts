/** What the dialog for a change of voters says that the change does. */

import { expect, test } from 'vitest';
import { describeCommand } from '../../../../../src/ui/pages/room/voterChangeText.ts';

const describeReplacement = (isAbsent: boolean): string =>
  describeCommand({ verb: 'replace', members: [2, 4] }, [
    { sid: 2, isAbsent },
    { sid: 3, isAbsent: true },
  ]).effect;

test('a replaced voter that is absent may come back', () => {
  expect(describeReplacement(true)).toBe('If server 2 comes back, it will be an observer.');
});

test('a replaced voter that is present has not left, and may be the leader', () => {
  expect(describeReplacement(false)).toBe(
    'Server 2 will be an observer. If it is the leader, another voter takes over.',
  );
});
