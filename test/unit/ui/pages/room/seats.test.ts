/** Records the room's members in the timeline. */

import { afterEach, expect, it, vi } from 'vitest';
import { sid, zxid } from '../../../../../src/core/wire/ids.ts';
import type { Member } from '../../../../../src/room/membership/admin.ts';
import { recordSeats } from '../../../../../src/ui/pages/room/seats.ts';

afterEach(() => vi.useRealTimers());

function recordLeader() {
  vi.useFakeTimers({ now: 0 });
  let leader = { sid: sid(2), presence: 'here', state: 'LEADING', zxid: zxid(1n) } as Member;
  const listeners = new Set<() => void>();
  const server = {
    sid: 1,
    roomControl: { isSlowMotion: false },
    members: () => [leader],
    onChange: (listener: () => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const recorded: string[] = [];
  const stop = recordSeats(server, Date.now, ({ records }) => {
    for (const { timeMs, event } of records)
      if (event.type === 'seat')
        recorded.push(`${timeMs} ${event.seat?.state} ${event.seat?.zxid}`);
  });
  const change = (changes: Partial<Member>): void => {
    vi.advanceTimersByTime(100);
    leader = { ...leader, ...changes };
    for (const listener of listeners) listener();
  };
  return { recorded, change, stop };
}

it('records only the last of several quick writes', () => {
  const { recorded, change } = recordLeader();
  change({ zxid: zxid(2n) });
  change({ zxid: zxid(3n) });
  vi.runAllTimers();
  expect(recorded).toEqual(['0 LEADING 1', '500 LEADING 3']);
});

it('does not bring back a leader that closed just after a write', () => {
  const { recorded, change } = recordLeader();
  change({ zxid: zxid(2n) });
  change({ presence: 'closed', state: null, zxid: null });
  vi.runAllTimers();
  expect(recorded).toEqual(['0 LEADING 1', '200 null null']);
});

it('records nothing once it is stopped', () => {
  const { recorded, change, stop } = recordLeader();
  change({ zxid: zxid(2n) });
  stop();
  change({ state: 'LOOKING' });
  vi.runAllTimers();
  expect(recorded).toEqual(['0 LEADING 1']);
});
