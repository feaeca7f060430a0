/** The names and `server.N` lines of simulated servers, and the user who may reconfigure them. */

import type { LearnerType } from '../../core/config/quorumServer.ts';
import type { Sid } from '../../core/wire/ids.ts';

/** With `reconfigEnabled`, only the super user may write `/zookeeper/config`. */
export const SUPER_USER = {
  credentials: 'super:test',
  digest: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=',
} as const;

const DEFAULT_PORTS = { quorum: 2_888, election: 3_888, client: 2_181 };

export const machineName = (sid: Sid | number): string => `server-${sid}`;

export function serverLine(sid: Sid | number, role: LearnerType, ports = DEFAULT_PORTS): string {
  const host = machineName(sid);
  return `server.${sid}=${host}:${ports.quorum}:${ports.election}:${role};${host}:${ports.client}`;
}
