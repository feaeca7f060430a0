/**
 * Decides whether a leader can commit a write. The leader's own state is not enough: a leader that is partitioned or
 * has lost its followers stays LEADING until a timeout. Pages, the lab and the test helpers all use this rule. Pure.
 */

import type { ServerState } from '../../../core/wire/serverStates.ts';

/** A server that runs and is not frozen. A fact that is `undefined` is not known, and does not count against a leader. */
export interface RunningServer {
  readonly sid: number;
  readonly state?: ServerState | null | undefined;
  readonly serving?: boolean | undefined;
  /** The leader that this server follows, or null if it follows none. */
  readonly leader?: number | null | undefined;
  readonly epoch?: bigint | number | undefined;
}

export interface QuorumRules {
  /** Whether messages pass between two servers in both directions. */
  reaches(one: number, other: number): boolean;
  /** Whether these servers are a quorum for this leader. During a change of voters, that takes a majority of both sets. */
  isQuorum(sids: readonly number[], leader: number): boolean;
}

const agrees = <Value>(known: Value | undefined, expected: Value | undefined): boolean =>
  known === undefined || expected === undefined || known === expected;

/** Whether `leader` serves, and reaches a quorum that follows it in its epoch. */
export function canCommit(
  { sid, state, serving, epoch }: RunningServer,
  running: readonly RunningServer[],
  rules: QuorumRules,
): boolean {
  if (state !== 'LEADING' || serving !== true) return false;
  const followers = running.filter(
    (other) =>
      other.sid !== sid &&
      agrees(other.leader, sid) &&
      agrees(other.epoch, epoch) &&
      rules.reaches(sid, other.sid),
  );
  return rules.isQuorum([sid, ...followers.map((follower) => follower.sid)], sid);
}
