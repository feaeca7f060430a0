/**
 * The lessons of the chapter "Inside ZAB" that other pages link to. This file must not import the
 * course. Pure.
 */

import type { ProbeEvent, StateCause } from '../../../core/ports/probe.ts';
import { votesForNobody } from '../../../events/model/index.ts';

/** The titles by lesson id. */
export const INSIDE_LESSONS = {
  'start-up': 'Start-up',
  'election-port': 'The election port',
  'rounds-and-votes': 'Rounds and votes',
  'observer-joins': 'How an observer learns the result',
  'epoch-negotiation': 'Agreeing on an epoch',
  synchronisation: 'DIFF, TRUNC and SNAP',
  'request-processors': 'The request processor chains',
} as const;

export type InsideLesson = keyof typeof INSIDE_LESSONS;

/** The lesson that teaches the rule behind an event, if there is one. */
export function findInsideLesson(event: ProbeEvent): InsideLesson | null {
  switch (event.type) {
    case 'state':
      if (event.state === 'OBSERVING' && event.cause.kind === 'joined') return 'observer-joins';
      return STATE_LESSONS[event.cause.kind] ?? null;
    case 'roundStarted':
      return votesForNobody(event.vote) ? 'observer-joins' : 'rounds-and-votes';
    default:
      return EVENT_LESSONS[event.type] ?? null;
  }
}

const STATE_LESSONS: Partial<Record<StateCause['kind'], InsideLesson>> = {
  started: 'start-up',
  elected: 'rounds-and-votes',
  joined: 'rounds-and-votes',
  olderEpoch: 'epoch-negotiation',
  epochNotAgreed: 'epoch-negotiation',
};

const EVENT_LESSONS: Partial<Record<ProbeEvent['type'], InsideLesson>> = {
  loaded: 'start-up',
  notReached: 'election-port',
  roundAdopted: 'rounds-and-votes',
  voteChanged: 'rounds-and-votes',
  quorumOfVotes: 'rounds-and-votes',
  decided: 'rounds-and-votes',
  learnerRegistered: 'epoch-negotiation',
  epochProposed: 'epoch-negotiation',
  epochAccepted: 'epoch-negotiation',
  epochAcked: 'epoch-negotiation',
  syncChosen: 'synchronisation',
  synchronizing: 'synchronisation',
  truncated: 'synchronisation',
  newLeaderAcked: 'synchronisation',
  established: 'synchronisation',
  upToDate: 'synchronisation',
  proposed: 'request-processors',
  committed: 'request-processors',
};
