/** The events behind the latest change of the voters. Pure. */

import { Membership } from '../../recording/membership.ts';
import type { Explanation } from '../timeline/explainer.ts';

interface Activation {
  readonly report: Explanation;
  /** The report's position in the event stream. */
  readonly index: number;
}

interface VoterChange {
  /** The old voters, with the new ones as `next`. */
  readonly joint: Membership;
  readonly commit: Explanation | null;
  /** Each server's first report that the new voters are active, oldest first. */
  readonly activations: readonly Activation[];
}

export interface ReconfigFacts {
  /** Each server's last report of its configurations. */
  readonly reports: ReadonlyMap<number, Explanation>;
  readonly change: VoterChange | null;
  /** The position in the event stream at which a server last started. */
  readonly startIndex: number;
}

export const NO_RECONFIG: ReconfigFacts = { reports: new Map(), change: null, startIndex: 0 };

export function reconfigFactsAfter(
  facts: ReconfigFacts,
  why: Explanation,
  index: number,
): ReconfigFacts {
  const { event } = why.record;
  const { change } = facts;
  const version = change?.joint.next?.version ?? -1n;
  if (event.type === 'state' && event.cause.kind === 'started')
    return { ...facts, startIndex: index };
  if (event.type === 'committed' && change !== null && event.zxid === version)
    return { ...facts, change: { ...change, commit: why } };
  if (event.type !== 'membership') return facts;

  const reports = new Map(facts.reports).set(why.sid, why);
  const joint = Membership.reportedIn(event);
  if (joint?.nextVoters && joint.nextVoters.version > version)
    return { ...facts, reports, change: { joint, commit: null, activations: [] } };
  if (
    change === null ||
    event.active.version !== version ||
    change.activations.some(({ report }) => report.sid === why.sid)
  )
    return { ...facts, reports };
  const activations = [...change.activations, { report: why, index }];
  return { ...facts, reports, change: { ...change, activations } };
}
