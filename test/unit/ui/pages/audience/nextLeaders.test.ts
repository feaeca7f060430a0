/** The candidates in the speaker's next-leader question, and when it is not worth asking. */

import { describe, expect, it } from 'vitest';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { nextLeaders } from '../../../../../src/ui/pages/audience/nextLeaders.ts';
import { sid as sidOf } from '../../../../../src/core/wire/ids.ts';

const member = (
  sid: number,
  presence: Member['presence'] = 'here',
  kind: Member['kind'] = 'participant',
): Member => ({
  sid: sidOf(sid),
  kind,
  isSelf: sid === 1,
  disk: 'here',
  presence,
  state: 'FOLLOWING',
  serving: true,
  zxid: null,
  loggedZxid: null,
  epoch: null,
  clientCount: 0,
  link: null,
});
const led = { leader: sidOf(2), serving: true };

describe('the next-leader question', () => {
  it('offers the voters that are present and not currently leading', () => {
    const members = [member(1), member(2), member(3), member(4, 'here', 'observer')];
    expect(nextLeaders(led, members)).toEqual({ sids: [1, 3], problem: null });
  });

  it('is not asked when too few servers would be left for an election', () => {
    expect(nextLeaders(led, [member(1), member(2), member(3, 'closed')]).problem).toMatch(
      /^Start another server/,
    );
    expect(nextLeaders({ ...led, leader: sidOf(1) }, [member(1)]).problem).toMatch(/one server/);
    expect(nextLeaders({ leader: null, serving: false }, [member(1)]).problem).not.toBeNull();
  });
});
