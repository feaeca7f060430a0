/** The commands that a room refuses. A refused command has no effect. */

import { expect, it, vi } from 'vitest';
import { withoutControl } from '../../../../src/room/membership/invites/invitations.ts';
import { controlledRoom } from './controlledRoom.ts';

it.each([0, NaN, 3_600_001])('a fault of %d ms', async (durationMs) => {
  const { host, give } = await controlledRoom();
  expect((await give('disk 1 slow', durationMs)).answer).toMatch(/^A fault lasts 1 to 3600000 ms/);
  expect(host.control.faults).toEqual([]);
});

it('cutting off a client that the leader does not know, or without a leader', async () => {
  const { room, host, leader, third, viewer, give } = await controlledRoom();
  expect((await give('cut 0x1')).answer).toContain('no session 0x1');
  for (const { tab } of [leader, third]) tab.close();
  await room.run(2_000);
  expect((await give('cut 0x1')).answer).toContain('no leader');
  expect([host.control.faults, viewer.control.faults]).toEqual([[], []]);
});

it('a change of the voters or the settings without the control right', async () => {
  const { room, leader } = await controlledRoom();
  const tab = room.open(room.addBrowser(), withoutControl(room.link));
  await room.run(4_000);
  const { control } = tab.seated;
  const request = { joiningServers: null, leavingServers: '3', newMembers: null, curConfigId: -1n };
  expect((await control.reconfigure(request))?.text).toContain('does not let it');
  await expect(control.setViewersCannotEdit(true)).rejects.toThrow('does not let it');
  await room.run(4_000);
  expect(leader.tab.session.roster.voters.sids).toEqual([1, 2, 3]);
});

it('a demotion that leaves too few voters in sync, although their tabs say that they serve', async () => {
  const { room, leader, third, give } = await controlledRoom();
  const { roster } = leader.tab.session;
  vi.spyOn(roster, 'occupiedSeats').mockReturnValue(roster.occupiedSeats());
  third.tab.close();
  await room.run(1_000);
  expect((await give('demote 1')).answer).toMatch(/^Too few/);
  expect(roster.voters.sids).toEqual([1, 2, 3]);
});

it('joining another copy that has left', async () => {
  const { host } = await controlledRoom();
  await expect(host.tab.session.seating.histories.joinOther()).rejects.toThrow('have left');
});
