/** One server's part of the fault state, as `ServerFaults` enforces it. It can be posted to a Worker. Pure. */

import type { DiskCondition } from '../core/ports/command.ts';
import type { SessionId } from '../core/wire/ids.ts';
import {
  getClockOffsetMs,
  getLinkDelayMs,
  getDiskCondition,
  type FaultState,
  findFaults,
  getProcessState,
} from './faultState.ts';
import { tryParseSessionId } from './sessionNames.ts';

export interface ServerCondition {
  /** Also true after a power loss, because the server's connections then stay open but silent. */
  readonly isFrozen: boolean;
  readonly disk: DiskCondition;
  /** Added to the wall clock. */
  readonly clockMs: number;
  /** The delay of messages from each of these servers. `Infinity` holds them. */
  readonly delays: readonly (readonly [server: number, delayMs: number])[];
  /** The delay of each of these clients' traffic, in both directions. */
  readonly clientDelays: readonly (readonly [session: SessionId, delayMs: number])[];
  /** The servers and client sessions whose connections are broken and refused. */
  readonly cutOff: readonly (number | SessionId)[];
}

export const HEALTHY: ServerCondition = {
  isFrozen: false,
  disk: 'normal',
  clockMs: 0,
  delays: [],
  clientDelays: [],
  cutOff: [],
};

/** Returns one server's condition. `partitions` selects whether a partition holds messages or breaks connections. */
export function getServerCondition(
  state: FaultState,
  server: number,
  partitions: 'hold' | 'break',
): ServerCondition {
  const partitioned = findFaults(state, { kind: 'partition', server }).map(({ from }) => from);
  const delayed = findFaults(state, { kind: 'delay', server }).map(({ from }) => from);
  const broken = partitions === 'break' ? partitioned : [];
  const senders = [...new Set([...delayed, ...partitioned])].filter(
    (from) => !broken.includes(from),
  );
  const sessions = findFaults(state, { kind: 'cutOff', server }).flatMap(
    ({ client }) => tryParseSessionId(client) ?? [],
  );
  const clientDelays = findFaults(state, { kind: 'clientDelay', server }).flatMap(
    ({ client, delayMs }) => {
      const session = tryParseSessionId(client);
      // A cut must close the connection, which a hold would prevent.
      return session === null || sessions.includes(session) ? [] : [[session, delayMs] as const];
    },
  );
  return {
    isFrozen: ['frozen', 'poweredOff'].includes(getProcessState(state, server)),
    disk: getDiskCondition(state, server),
    clockMs: getClockOffsetMs(state, server),
    delays: senders.map((from) => [from, getLinkDelayMs(state, from, server) ?? 0]),
    clientDelays,
    cutOff: [...broken, ...sessions],
  };
}
