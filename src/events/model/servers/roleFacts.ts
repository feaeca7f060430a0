/**
 * What a server knows about its current role, like ZooKeeper's Leader, Follower and Observer beans. It is computed
 * from the server's own events. Pure.
 */

import type { ProbeEvent } from '../../../core/ports/probe.ts';

export interface RoleFacts {
  /** How long the server took to settle on the leader; null if there was no election. */
  readonly electionMs: number | null;
  readonly wasSlowed?: boolean | undefined;
  /** The learners connected to this server. A learner that has just reconnected may appear twice. */
  readonly learners: readonly { readonly sid: number; readonly isObserver: boolean }[];
  /** How a learner caught up, and from whom: the leader, or for an observer perhaps a follower. */
  readonly sync: { readonly from: number; readonly kind: 'DIFF' | 'TRUNC' | 'SNAP' } | null;
}

const NO_FACTS: RoleFacts = { electionMs: null, learners: [], sync: null };

/**
 * Returns the facts after `event`. They stay null until the start of a role is seen, because the
 * list of learners would otherwise be incomplete.
 */
export function roleFactsAfter(facts: RoleFacts | null, event: ProbeEvent): RoleFacts | null {
  if (event.topic === 'election' && event.type === 'decided') {
    return { ...NO_FACTS, electionMs: event.tookMs, wasSlowed: event.isSlowed };
  }
  if (event.topic === 'peer' && event.type === 'state') {
    const isElected = event.cause.kind === 'elected' || event.cause.kind === 'joined';
    return {
      ...NO_FACTS,
      ...(isElected &&
        facts !== null && { electionMs: facts.electionMs, wasSlowed: facts.wasSlowed }),
    };
  }
  if (facts === null || event.topic !== 'zab') return facts;
  if (event.type === 'synchronizing') {
    return { ...facts, sync: { from: Number(event.leader), kind: event.sync } };
  }
  if (event.type === 'learnerRegistered') {
    const learner = { sid: Number(event.learner), isObserver: event.learnerType === 'observer' };
    return { ...facts, learners: [...facts.learners, learner] };
  }
  if (event.type !== 'learnerDropped') return facts;
  const oldest = facts.learners.find(({ sid }) => sid === Number(event.learner));
  return { ...facts, learners: facts.learners.filter((learner) => learner !== oldest) };
}
