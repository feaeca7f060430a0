/** How one server got into its state. Unlike its `ServerPicture`, these facts outlive its process. Pure. */

import type {
  PresenceVerb,
  ProbeEvent,
  ProbeRecord,
  StateCause,
  VoteView,
} from '../../../core/ports/probe.ts';
import type { Epoch } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import type { Candidacy, Election } from '../elections/candidates.ts';
import type { Explanation } from '../timeline/explainer.ts';
import { readDeparture } from '../timeline/departures.ts';

export type SyncChosen = Extract<ProbeEvent, { type: 'syncChosen' }>;
export type SyncMethod = 'DIFF' | 'TRUNC' | 'SNAP';

export const methodOf = ({ sync }: SyncChosen): SyncMethod =>
  sync === 'TRUNC+DIFF' ? 'TRUNC' : sync;

/** What a server has achieved since it last began to look for a leader. */
interface Progress {
  /** The server's current vote, or its final vote once it has decided. */
  readonly vote: VoteView | null;
  readonly proposedEpoch: Epoch | null;
  /** The methods by which the server, as leader, has synchronized voters. */
  readonly syncMethods: readonly SyncMethod[];
}

export interface ServerFacts extends Progress {
  /** The last state that its events report, and the cause of that state. */
  readonly state: ServerState | null;
  readonly cause: StateCause | null;
  /** The server that it follows, or followed before the current election. */
  readonly leader: number | null;
  /** Whether it has established its epoch, or synced with its leader, since it entered its current state. */
  readonly isSynced: boolean;
  /** True if the server has stopped serving, and is about to leave its current state. */
  readonly hasStoppedServing: boolean;
  /**
   * The leader that this server helped to establish an epoch. Reset when this server changes its
   * state.
   */
  readonly supported: number | null;
  /** The server's candidacy in the running election. */
  readonly candidacy: Candidacy | null;
  /** The election that the server won to reach its current state, if any. */
  readonly election: Election | null;
  /** How the leader synchronizes this server. Null until the leader has chosen. */
  readonly sync: SyncChosen | null;
  /**
   * The last synchronization of a voter that joined this leader after its election. Reset by a later fault, or when
   * that voter looks for a leader again.
   */
  readonly catchUp: SyncChosen | null;
  /** The last command that was applied to its process. */
  readonly command: PresenceVerb | null;
  /** Whether it has exited and not started again. */
  readonly hasStopped: boolean;
  /** True if an injected full disk made the server exit. The fault may have ended since. */
  readonly hadFullDisk: boolean;
  /** How the server's tab or process ended. Reset when the server reports a state again. */
  readonly departure: 'closed' | 'crashed' | null;
  /**
   * True if a fault deleted the server's data and the server has not caught up since. Unlike the fault, this flag
   * outlives the server's tab.
   */
  readonly isWiped: boolean;
  /** True if the server's tab has returned since `departure`. */
  readonly hasReturned: boolean;
  /** The event that best explains its current state. */
  readonly reason: Explanation | null;
  /** The positions in the event stream at which it last started, took a role, and established an epoch. 0 if it never has. */
  readonly startIndex: number;
  readonly roleIndex: number;
  readonly establishedIndex: number;
}

export const NO_PROGRESS: Progress = { vote: null, proposedEpoch: null, syncMethods: [] };

/** What a change of state resets. */
export const NEW_STATE = {
  cause: null,
  isSynced: false,
  hasStoppedServing: false,
  supported: null,
  election: null,
  hasStopped: false,
  hadFullDisk: false,
  departure: null,
  reason: null,
} as const;

export const NO_FACTS: ServerFacts = {
  ...NO_PROGRESS,
  ...NEW_STATE,
  state: null,
  leader: null,
  candidacy: null,
  sync: null,
  catchUp: null,
  command: null,
  isWiped: false,
  hasReturned: false,
  startIndex: 0,
  roleIndex: 0,
  establishedIndex: 0,
};

/** The server that an event is about, which is not always the one that reported it. */
export function subjectOf({ sid, event }: ProbeRecord): number {
  if (event.type === 'presence') return Number(event.peer);
  return Number(event.type === 'syncChosen' ? event.learner : sid);
}

/** What the event at position `index` changes in the facts of its subject. */
export function findFactChanges(
  facts: ServerFacts,
  reason: Explanation,
  index: number,
): Partial<ServerFacts> | null {
  const { event, sid } = reason.record;
  switch (event.type) {
    case 'state': {
      const { state, cause } = event;
      return {
        ...NEW_STATE,
        ...(state === 'LOOKING' ? { ...NO_PROGRESS, candidacy: null } : { roleIndex: index }),
        ...('vote' in cause && { vote: cause.vote }),
        ...(cause.kind === 'started' && { startIndex: index }),
        state,
        cause,
        leader: findLeader(cause, facts.leader),
        sync: null,
        reason,
      };
    }
    case 'roundStarted': {
      const { vote } = event;
      return { vote, ...(vote.leader === sid && { candidacy: { own: vote, change: null } }) };
    }
    case 'voteChanged': {
      const own = event.oldVote.leader === sid ? event.oldVote : facts.candidacy?.own;
      return { vote: event.vote, reason, ...(own && { candidacy: { own, change: reason } }) };
    }
    case 'epochProposed':
      return { proposedEpoch: event.epoch };
    case 'syncChosen':
      return { sync: event, reason };
    // After `upToDate` or `established` the server's log grows, so clear its candidacy. Otherwise the outdated vote
    // would be used if its next vote is reported late.
    case 'upToDate':
      return { isSynced: true, candidacy: null, leader: Number(event.leader) };
    case 'established': {
      const { election } = facts;
      return {
        isSynced: true,
        candidacy: null,
        catchUp: null,
        establishedIndex: index,
        reason,
        ...(election?.epoch === null && {
          election: { ...election, epoch: event.epoch, reasons: [...election.reasons, reason] },
        }),
      };
    }
    case 'serving':
      return facts.isSynced && !event.serving ? { hasStoppedServing: true } : null;
    case 'stopped':
      return { hasStopped: true, reason };
    case 'loaded':
      return { hasStopped: false };
    case 'presence': {
      const { state, byHand = null } = event;
      const departure = readDeparture(event);
      return {
        command: byHand,
        ...(byHand === 'start' && { hasStopped: false }),
        ...(departure !== null && { departure, hasReturned: false }),
        ...(state === 'here' ? { hasReturned: true } : { reason }),
      };
    }
    case 'digestMismatch':
    case 'quorumOfVotes':
      return { reason };
    default:
      return null;
  }
}

function findLeader(cause: StateCause, previous: number | null): number | null {
  if (cause.kind === 'started') return null;
  if ('vote' in cause) return Number(cause.vote.leader);
  return 'leader' in cause && cause.leader !== undefined ? Number(cause.leader) : previous;
}
