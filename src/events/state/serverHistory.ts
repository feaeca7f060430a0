/** Collects the facts about each server that the picture lacks, such as whom it follows and why it left. Pure. */

import type { PresenceVerb, StateCause } from '../../core/ports/probe.ts';
import type { Explanation } from '../text/reasons.ts';

export interface ServerHistory {
  /** The cause of its current state. */
  cause: StateCause | null;
  /** The server that it follows, or followed before the current election. */
  leader: number | null;
  /** Whether it has established its epoch, or synced with its leader, since it entered its current state. */
  isSynced: boolean;
  /** The last command that was applied to its process. */
  command: PresenceVerb | null;
  /** Whether it has exited and not started again. */
  hasStopped: boolean;
  /** How its tab or process ended, until it has a state again. A tab is back before its server runs. */
  departure: 'closed' | 'crashed' | null;
  /** The leader that has established its epoch with this server's support, since this server's last change of state. */
  supported: number | null;
  /** Whether its data tree differs from the leader's. */
  hasDiverged: boolean;
  /** The event that best explains its current state. */
  reason: Explanation | null;
}

export const emptyHistory = (): ServerHistory => ({
  cause: null,
  leader: null,
  isSynced: false,
  command: null,
  hasStopped: false,
  departure: null,
  supported: null,
  hasDiverged: false,
  reason: null,
});

/** `explanations` must be in chronological order. They may start at any point of a run. */
export function readHistories(
  explanations: readonly Explanation[],
): ReadonlyMap<number, ServerHistory> {
  const histories = new Map<number, ServerHistory>();
  for (const explanation of explanations) {
    const sid = subjectOf(explanation);
    const history = histories.get(sid) ?? emptyHistory();
    histories.set(sid, history);
    if (update(history, explanation)) history.reason = explanation;
    const { event } = explanation.record;
    for (const supporter of event.type === 'established' ? event.supporters : []) {
      const other = histories.get(Number(supporter));
      if (other !== undefined) other.supported = sid;
    }
  }
  return histories;
}

/** The server that an event is about, which is not always the one that reported it. */
export function subjectOf({ sid, record: { event } }: Explanation): number {
  if (event.type === 'presence') return Number(event.peer);
  return event.type === 'syncChosen' ? Number(event.learner) : sid;
}

/** Returns whether the event explains the server's state. */
function update(history: ServerHistory, { record: { event } }: Explanation): boolean {
  switch (event.type) {
    case 'state':
      history.cause = event.cause;
      history.isSynced = false;
      history.hasStopped = false;
      history.departure = null;
      history.supported = null;
      if (event.cause.kind === 'started') history.leader = null;
      if ('vote' in event.cause) history.leader = Number(event.cause.vote.leader);
      if ('leader' in event.cause && event.cause.leader !== undefined)
        history.leader = Number(event.cause.leader);
      return true;
    case 'established':
      history.isSynced = true;
      return true;
    case 'upToDate':
      history.isSynced = true;
      history.leader = Number(event.leader);
      return false;
    case 'stopped':
      history.hasStopped = true;
      return true;
    case 'presence':
      history.command = event.byHand ?? null;
      if (event.byHand === 'start') history.hasStopped = false;
      if (event.state === 'closed' || event.state === 'crashed') history.departure = event.state;
      return event.state !== 'here';
    case 'loaded':
      history.hasStopped = false;
      history.hasDiverged = false;
      return false;
    case 'synchronizing':
      if (event.sync === 'SNAP') history.hasDiverged = false;
      return false;
    case 'digestMismatch':
      history.hasDiverged = true;
      return true;
    case 'syncChosen':
    case 'voteChanged':
    case 'quorumOfVotes':
      return true;
    default:
      return false;
  }
}
