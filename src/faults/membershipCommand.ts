/**
 * Commands that change the ensemble's members: `add 4 5`, `remove 2`, `promote 4`, `demote 1` and `replace 2 4`. Each
 * becomes one incremental `reconfig` request. All platforms share this syntax and its meaning. Pure.
 */

import type { MembershipCommand, MembershipVerb } from '../core/ports/command.ts';
import type { ReconfigRequest } from '../core/wire/clientRequests.ts';
import { failWithUsage, FaultError } from './fault.ts';
import { splitWords } from './words.ts';

export interface Members {
  readonly voters: readonly number[];
  readonly observers: readonly number[];
}

export type MemberRole = 'participant' | 'observer';

/** ZooKeeper keeps the id in the top byte of a session id, and reserves 255 for TTL znodes. */
const MAX_SERVER_ID = 254;

const USAGE: Readonly<Record<MembershipVerb, string>> = {
  add: 'add 4 5 (new voters)',
  remove: 'remove 4 5',
  promote: 'promote 4 (an observer becomes a voter)',
  demote: 'demote 3 (a voter becomes an observer)',
  replace: 'replace 2 4 (server 4 votes instead of server 2)',
};

export const MEMBERSHIP_EXAMPLES: readonly string[] = Object.values(USAGE);

export const MEMBERSHIP_VERBS: readonly string[] = Object.keys(USAGE);

const isMembershipVerb = (word: string): word is MembershipVerb => Object.hasOwn(USAGE, word);

/**
 * Returns null if the line starts with another verb.
 * @throws FaultError if the rest of the line is invalid
 */
export function readMembershipCommand(line: string): MembershipCommand | null {
  const [verb = '', ...words] = splitWords(line) ?? [];
  if (!isMembershipVerb(verb)) return null;
  const members = parseMembers(words);
  return members !== null && (verb !== 'replace' || members.length === 2)
    ? { verb, members }
    : failWithUsage(line, { usage: USAGE[verb], parse: () => null });
}

/** Returns null unless the words are one or more different server ids. */
export function parseMembers(words: readonly string[]): readonly number[] | null {
  const members = words.map((word) => (/^\d+$/.test(word) ? Number(word) : 0));
  const isValid =
    members.length > 0 &&
    new Set(members).size === members.length &&
    members.every((server) => server >= 1 && server <= MAX_SERVER_ID);
  return isValid ? members : null;
}

export const formatMembershipCommand = ({ verb, members }: MembershipCommand): string =>
  `${verb} ${members.join(' ')}`;

/**
 * The members after the command.
 * @throws FaultError if it does not apply to these members, or leaves no voter
 */
export function membersAfter(before: Members, command: MembershipCommand): Members {
  const roles = new Map<number, MemberRole | null>([
    ...before.voters.map((server) => [server, 'participant'] as const),
    ...before.observers.map((server) => [server, 'observer'] as const),
  ]);
  for (const [index, server] of command.members.entries()) {
    roles.set(server, nextRole(command.verb, index, server, roles.get(server) ?? null));
  }
  const withRole = (wanted: MemberRole): readonly number[] =>
    [...roles].flatMap(([server, role]) => (role === wanted ? [server] : [])).sort((a, b) => a - b);
  const after = { voters: withRole('participant'), observers: withRole('observer') };
  if (after.voters.length === 0) throw new FaultError('an ensemble needs at least one voter.');
  return after;
}

function nextRole(
  verb: MembershipVerb,
  index: number,
  server: number,
  role: MemberRole | null,
): MemberRole | null {
  const refuse = (problem: string): never => {
    throw new FaultError(`server ${server} ${problem}.`);
  };
  if (verb === 'remove') return role === null ? refuse('is not a member') : null;
  if (verb === 'promote') return role === 'observer' ? 'participant' : refuse('is not an observer');
  if (verb === 'demote') return role === 'participant' ? 'observer' : refuse('is not a voter');
  if (verb === 'replace' && index === 0)
    return role === 'participant' ? null : refuse('is not a voter');
  return role === 'participant' ? refuse('is a voter already') : 'participant';
}

/** The request that turns `before` into `after`. `lineOf` returns a whole `server.N=...` line. */
export function toReconfigRequest(
  before: Members,
  after: Members,
  lineOf: (server: number, role: MemberRole) => string,
  curConfigId = -1n,
): ReconfigRequest {
  const without = (all: readonly number[], ...others: readonly (readonly number[])[]) =>
    all.filter((server) => !others.some((other) => other.includes(server)));
  const joining = [
    ...without(after.voters, before.voters).map((server) => lineOf(server, 'participant')),
    ...without(after.observers, before.observers).map((server) => lineOf(server, 'observer')),
  ];
  const leaving = without([...before.voters, ...before.observers], after.voters, after.observers);
  return {
    joiningServers: joining.join(',') || null,
    leavingServers: leaving.join(',') || null,
    newMembers: null,
    curConfigId,
  };
}
