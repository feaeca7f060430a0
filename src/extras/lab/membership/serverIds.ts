/**
 * Works out which servers exist in a run, whose membership commands can add servers. Pure, so that the page can use
 * it too.
 */

import type { EnsembleCommand, MembersCommand } from '../../../core/ports/command.ts';
import { MAX_SERVERS_COUNT } from '../../../inspect/runs/runLimits.ts';
import { RunTextError } from '../runTextError.ts';

/** The highest server id. It allows the maximum number of voters plus the maximum number of observers. */
export const MAX_SERVER_ID = 2 * MAX_SERVERS_COUNT;

export const serversUpTo = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => index + 1);

/**
 * The servers that the command adds. Any of them that is not a member yet is first started as a
 * non-voting follower.
 */
export function listJoiners({ verb, members }: MembersCommand): readonly number[] {
  if (verb === 'replace') return members.slice(1);
  return verb === 'add' || verb === 'join' ? members : [];
}

/**
 * The number of servers after the command. It does not depend on whether the change succeeds, so a run's text can be
 * checked without playing it.
 * @throws RunTextError if the command names a server that does not exist, or a new one that does not have the next id
 */
export function countServersAfter(command: EnsembleCommand, serverCount: number): number {
  if (!('members' in command)) return serverCount;
  const joiners = listJoiners(command);
  let count = serverCount;
  for (const server of command.members.toSorted((a, b) => a - b)) {
    if (server <= count) continue;
    if (!joiners.includes(server)) throw new RunTextError(`there is no server ${server}.`);
    if (server > MAX_SERVER_ID) {
      throw new RunTextError(`a run has at most ${MAX_SERVER_ID} servers, including removed ones.`);
    }
    if (server !== ++count) {
      throw new RunTextError(`the next new server must have the id ${count}, not ${server}.`);
    }
  }
  return count;
}
