import { expect, test } from 'vitest';
import {
  formatMembershipCommand,
  membersAfter,
  readMembershipCommand,
  toReconfigRequest,
} from '../../../src/faults/membershipCommand.ts';

const BEFORE = { voters: [1, 2, 3], observers: [4] };

function after(line: string) {
  const command = readMembershipCommand(line);
  if (command === null) throw new Error('not a membership command');
  expect(formatMembershipCommand(command)).toBe(line);
  return membersAfter(BEFORE, command);
}

test.each([
  ['add 5 6', [1, 2, 3, 5, 6], [4]],
  ['remove 1 4', [2, 3], []],
  ['promote 4', [1, 2, 3, 4], []],
  ['demote 1', [2, 3], [1, 4]],
  ['replace 2 4', [1, 3, 4], []],
])('"%s" changes the members', (line, voters, observers) => {
  expect(after(line)).toEqual({ voters, observers });
});

test.each([
  ['add 1', 'server 1 is a voter already'],
  ['remove 5', 'server 5 is not a member'],
  ['promote 1', 'server 1 is not an observer'],
  ['demote 4', 'server 4 is not a voter'],
  ['replace 4 5', 'server 4 is not a voter'],
  ['remove 1 2 3', 'at least one voter'],
  ['add', 'Write it as: add 4 5'],
  ['add 5 5', 'Write it as'],
  ['add 255', 'Write it as'],
  ['replace 2', 'Write it as: replace 2 4'],
])('"%s" is refused with the reason', (line, reason) => {
  expect(() => after(line)).toThrow(reason);
});

test('other verbs are left to other parsers', () => {
  expect(readMembershipCommand('crash 3')).toBeNull();
});

test('the request lists only the differences', () => {
  const changed = { voters: [1, 4], observers: [2] };
  expect(toReconfigRequest(BEFORE, changed, (server, role) => `${server}:${role}`, 7n)).toEqual({
    joiningServers: '4:participant,2:observer',
    leavingServers: '3',
    newMembers: null,
    curConfigId: 7n,
  });
});
