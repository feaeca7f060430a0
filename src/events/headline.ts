/** Picks the event that best explains the ensemble's current state, ignoring events that later ones supersede. Pure. */

import type { ProbeEvent, ProbeRecord } from '../core/ports/probe.ts';
import type { Membership } from './membership.ts';
import type { Epoch, Sid } from '../core/wire/ids.ts';
import type { Explanation } from './reasons.ts';

export interface Headline {
  /** Describes what server `sid` does, starting with the verb. */
  readonly sentence: string;
  readonly sid: number;
  /** The explanations that the sentence is based on, in chronological order. */
  readonly reasons: readonly Explanation[];
}

/**
 * Returns the headline, or undefined if nothing has been decided yet. `explanations` must be in chronological order.
 */
export function pickHeadline(
  explanations: readonly Explanation[],
  membership: Membership,
): Headline | undefined {
  const laterEvents = new LaterEvents(membership, lateSyncsIn(explanations));
  const deciding = explanations.findLast(({ record }) => {
    const decides = laterEvents.isStillRelevant(record);
    laterEvents.note(record);
    return decides;
  });
  if (deciding === undefined) return undefined;
  return {
    sentence: finishedSync(explanations, deciding) ?? deciding.sentence,
    sid: deciding.sid,
    reasons: [deciding],
  };
}

/** Whether the headline is stale: the leader or the epoch has changed, but the events that report it are missing. */
export function isHeadlineStale(
  { reasons, sid }: Headline,
  leader: { readonly sid: Sid; readonly epoch: Epoch | null },
): boolean {
  const event = reasons.at(-1)?.record.event;
  if (event?.type !== 'established' && event?.type !== 'syncChosen') return false;
  if (Number(leader.sid) !== sid) return true;
  return event.type === 'established' && leader.epoch !== null && leader.epoch > event.epoch;
}

/** Describes a finished synchronization in the past tense, since the event's own sentence is in the present. */
function finishedSync(explanations: readonly Explanation[], deciding: Explanation): string | null {
  const { event } = deciding.record;
  if (event.type !== 'syncChosen') return null;
  const isFinished = explanations
    .slice(explanations.indexOf(deciding))
    .some(({ record }) => record.sid === event.learner && record.event.type === 'upToDate');
  return isFinished ? `Has brought server ${event.learner} up to date (${event.sync}).` : null;
}

/**
 * The `syncChosen` events of learners that joined, or came back to, an established leader. Such an event stays the
 * headline after the learner is up to date, until something newer happens.
 */
function lateSyncsIn(explanations: readonly Explanation[]): ReadonlySet<ProbeEvent> {
  const lateSyncs = new Set<ProbeEvent>();
  const late = new Set<Sid>();
  for (const { record } of explanations) {
    const { event, sid } = record;
    if (event.topic === 'peer' && event.type === 'state' && event.state === 'LOOKING')
      late.add(sid);
    else if (event.type === 'established') late.clear();
    else if (event.type === 'syncChosen' && late.has(event.learner)) lateSyncs.add(event);
  }
  return lateSyncs;
}

/** Reads events from newest to oldest and tracks which older events they supersede. */
class LaterEvents {
  readonly #membership: Membership;
  readonly #lateSyncs: ReadonlySet<ProbeEvent>;
  /** Servers that now lead, are in sync with a leader, or have left. How they got there no longer matters. */
  readonly #settled = new Set<Sid>();
  /** Servers that have since restarted or left, which supersedes their earlier `stopped` and `failed` events. */
  readonly #restarted = new Set<Sid>();
  /** Servers that have returned, keyed by `peer` and by `viewer peer`, since each server detects losses separately. */
  readonly #back = new Set<string>();

  constructor(membership: Membership, lateSyncs: ReadonlySet<ProbeEvent>) {
    this.#membership = membership;
    this.#lateSyncs = lateSyncs;
  }

  note({ event, sid }: ProbeRecord): void {
    if (event.topic === 'zab' && (event.type === 'upToDate' || event.type === 'established')) {
      this.#settled.add(sid);
    } else if (event.topic === 'peer' && event.type === 'state' && event.cause.kind === 'started') {
      this.#restarted.add(sid);
    } else if (event.topic === 'room' && event.type === 'presence') {
      if (event.state === 'here') this.#back.add(`${event.peer}`).add(`${sid} ${event.peer}`);
      if (event.state !== 'closed' && event.state !== 'crashed') return;
      this.#settled.add(event.peer);
      this.#restarted.add(event.peer);
    }
  }

  /** Whether the event still explains the current state, given the newer events. Ignores observers' state changes. */
  isStillRelevant({ event, sid }: ProbeRecord): boolean {
    switch (event.topic) {
      case 'peer':
        if (!this.#membership.isVoter(sid)) return false;
        if (event.type === 'stopped') return !this.#restarted.has(sid);
        return event.type === 'state' && !this.#settled.has(sid);
      case 'election':
        return (
          (event.type === 'voteChanged' || event.type === 'quorumOfVotes') &&
          this.#membership.isVoter(sid) &&
          !this.#settled.has(sid)
        );
      case 'zab':
        if (event.type === 'syncChosen') {
          const isOpen = this.#lateSyncs.has(event) || !this.#settled.has(event.learner);
          return this.#membership.isVoter(event.learner) && isOpen;
        }
        return event.type === 'established';
      case 'storage':
        return (
          event.type === 'digestMismatch' || (event.type === 'failed' && !this.#restarted.has(sid))
        );
      case 'room':
        if (event.type !== 'presence' || event.state === 'here') return false;
        if (!this.#membership.isVoter(event.peer)) return false;
        return event.state === 'closed' || event.state === 'crashed'
          ? !this.#back.has(`${event.peer}`)
          : !this.#back.has(`${sid} ${event.peer}`);
      default:
        return false;
    }
  }
}
