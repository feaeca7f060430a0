import { expect, it } from 'vitest';
import { roomConfig } from '../../../../src/room/membership/roomConfig.ts';
import { formatRoomMembers } from '../../../../src/room/membership/seats/roomMembership.ts';
import { OBSERVER_SEAT_COUNT } from '../../../../src/room/membership/seats/seats.ts';

const configOf = (servers: number, sid: number) =>
  roomConfig({ sid, members: formatRoomMembers(servers) }, true);

it('every server of a room has the same members: all voters and observers', () => {
  const { quorumVerifier } = configOf(5, 1);
  expect(quorumVerifier?.votingMembers.size).toBe(5);
  expect(quorumVerifier?.allMembers.size).toBe(5 + OBSERVER_SEAT_COUNT);
  expect(configOf(5, 7).quorumVerifier?.toString()).toBe(quorumVerifier?.toString());
});

it('a server beyond the voters is an observer', () => {
  expect(configOf(3, 3).learnerType).toBe('participant');
  expect(configOf(3, 4).learnerType).toBe('observer');
});

it('a server that looks for a leader asks again within seconds, however long it has looked', () => {
  expect(configOf(3, 1).maxNotificationIntervalMs).toBeLessThanOrEqual(5_000);
});

it('a server answers only the four-letter words that change nothing', () => {
  const { fourLetterWordWhitelist } = configOf(3, 1);
  expect(fourLetterWordWhitelist).toEqual(expect.arrayContaining(['ruok', 'mntr', 'stat']));
  expect(fourLetterWordWhitelist).not.toContain('crst');
  expect(fourLetterWordWhitelist).not.toContain('*');
});
