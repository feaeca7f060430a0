/** What a follower's page draws at once when its leader is gone, while the other drawings are held. */

import { expect, onTestFinished, test } from 'vitest';
import { sid } from '../../src/core/wire/ids.ts';
import type { TabServer } from '../../src/platform/browser/tabServer.ts';
import { RoomState } from '../../src/ui/pages/room/roomState.svelte.ts';
import { frameBudget } from '../../src/ui/base/scheduling/frameBudget.ts';
import { pacedDrawing } from '../../src/ui/base/scheduling/pacedDrawing.ts';

/** Server 1 follows server 3. Then the tabs of `closed` close, and server 1 gets the status `own`. */
function lose(closed: readonly number[], own: object = {}) {
  let status = { sid: sid(1), state: 'FOLLOWING', leader: null, serving: true, stopped: null };
  let members = [1, 2, 3].map((number) => ({
    sid: sid(number),
    kind: 'participant',
    isSelf: number === 1,
    disk: 'here',
    presence: 'here',
    state: number === 3 ? 'LEADING' : 'FOLLOWING',
    serving: true,
    link: null,
  }));
  let changed = () => {};
  const server = {
    sid: 1,
    right: 'control',
    shareUrl: location.href,
    roomControl: { faults: [] },
    status: () => status,
    members: () => members,
    onChange: (listener: () => void) => (changed = listener),
  };
  const room = new RoomState(server as unknown as TabServer, true);
  room.pace(pacedDrawing);
  room.listen();
  frameBudget.hold();
  onTestFinished(() => frameBudget.release());
  status = { ...status, state: 'LOOKING', serving: false, ...own };
  members = members.map((member) =>
    closed.includes(Number(member.sid))
      ? { ...member, presence: 'closed', serving: false }
      : { ...member, state: 'LOOKING', serving: false },
  );
  changed();
  return room;
}

test('the status and the standing show the loss at once, and the members wait', () => {
  const room = lose([3]);
  expect([room.status.state, room.health.kind]).toEqual(['LOOKING', 'electing']);
  expect([room.title, room.lossTitle]).toEqual([
    'Server 1: Looking',
    'Server 1 has lost its leader.',
  ]);
  expect(room.members[2]?.presence).toBe('here');
  frameBudget.release();
  expect(room.lossTitle).toBeNull();
  expect(room.members[2]?.presence).toBe('closed');
});

test('the loss of the quorum is drawn in full, since no election can succeed', () => {
  const room = lose([2, 3]);
  expect(room.health.kind).toBe('lostQuorum');
  expect(room.lossTitle).toBeNull();
});

test('a server that has stopped is not said to have lost its leader', () => {
  const room = lose([], { stopped: 'This server was told to stop.' });
  expect(room.health.kind).toBe('stopped');
  expect(room.lossTitle).toBeNull();
});

test('a page that hears of the loss after the votes names the winner', () => {
  const room = lose([3], { state: 'LEADING', leader: sid(1) });
  expect([room.title, room.lossTitle]).toEqual(['Server 1: Leader', 'Server 1 won the election.']);
});

test('the loss comes before the demo’s story, which still names the old leader', () => {
  const room = lose([3]);
  const story = { title: 'Alice holds the lock, and server 3 is the leader.' };
  expect(room.chooseMessage(story)?.title).toBe('Server 1 has lost its leader.');
  frameBudget.release();
  expect(room.chooseMessage(story)).toBe(story);
});
