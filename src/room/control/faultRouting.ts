/** Decides which servers of a room must hear of a fault, and in what order. */

import type { Fault } from '../../core/ports/command.ts';
import { FaultError } from '../../faults/fault.ts';
import type { SharedFaults } from './sharedFaults.ts';

interface Delivery {
  /** Whether the leader must confirm that the fault's session is open. */
  readonly checksSession: boolean;
  /**
   * Sends the order to one server. If `isCheck` is true, a refusal from this server cancels the
   * fault for all servers.
   */
  ask(sid: number, isCheck: boolean): Promise<string | null>;
  /** Called once the fault can no longer be refused for the room as a whole. */
  accepted(): void;
}

/**
 * Whether the fault requires an open session. Releasing a held client does not: that must work
 * after the session has expired, and without a leader.
 */
export const needsOpenSession = (fault: Fault, shared: SharedFaults): boolean =>
  'client' in fault && !(fault.verb === 'releaseClient' && shared.hasDelayed(fault.client));

/**
 * Calls `ask` for each affected server. Resolves with null on success, or with the messages of the
 * servers that did not confirm the fault.
 */
export async function routeFault(
  fault: Fault,
  servers: readonly number[],
  leader: number | null,
  { checksSession, ask, accepted }: Delivery,
): Promise<string | null> {
  const recipients = recipientsOf(fault, servers, leader, checksSession);
  const [first, ...others] = recipients;
  const askAll = async (sids: readonly number[]): Promise<string | null> => {
    const answers = await Promise.all(sids.map((sid) => ask(sid, false)));
    const problems = [...new Set(answers)].filter((answer) => answer !== null);
    return problems.length === 0 ? null : problems.join(' ');
  };
  if (checksSession && fault.verb !== 'expire' && first !== undefined) {
    // Ask the leader first, so that the others never act on an unknown client.
    const refusal = await ask(first, true);
    if (refusal !== null) return refusal;
    accepted();
    return askAll(others);
  }
  accepted();
  return askAll(recipients);
}

/**
 * Returns the servers that must receive the order. For a client fault, the leader comes first, since it knows all
 * sessions.
 */
function recipientsOf(
  fault: Fault,
  servers: readonly number[],
  leader: number | null,
  checksSession: boolean,
): readonly number[] {
  if ('servers' in fault) return [...new Set(fault.servers)];
  if ('server' in fault) return [fault.server];
  if ('between' in fault) return fault.between;
  if ('way' in fault) return fault.way.both ? [fault.way.from, fault.way.to] : [fault.way.to];
  if (!checksSession) return servers;
  if (leader === null) {
    throw new FaultError(
      'There is no leader at the moment, and only the leader knows all sessions.',
    );
  }
  return fault.verb === 'expire' ? [leader] : [...new Set([leader, ...servers])];
}
