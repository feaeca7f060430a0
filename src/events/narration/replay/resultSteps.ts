/** The steps that end the voting: a server wins, finds an existing leader, or gets no majority. Pure. */

import type { Entry } from '../../model/timeline/causalOrder.ts';
import { formatTally } from '../words/quorumText.ts';
import { type Election, listBetterLatecomers } from '../../model/elections/candidates.ts';
import type { Evidence, StepText } from './replay.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import { note, NOTES, plural } from './stepText.ts';
import { describeFound, describeWinner } from './stepWords.ts';

/** Timers may fire this much early by the clock that stamps the events. */
const TIMER_TOLERANCE_MS = 2;

/** The last notification from each supporter before the server took its role. */
function findSupport({ entries }: Excerpt, decision: EntryOf<'state'>): readonly Entry[] {
  const { cause } = decision.record.event;
  if (!('vote' in cause)) return [];
  return select(entries, 'notificationReceived', sidOf(decision))
    .filter(
      ({ atMs, record: { event } }) =>
        atMs < decision.atMs &&
        event.vote.leader === cause.vote.leader &&
        cause.supporters.includes(event.peer),
    )
    .reverse();
}

/** Returns a key event for each win. `election` is the election that led to an established epoch, if any. */
export function findWinKeys(
  excerpt: Excerpt,
  own: readonly Entry[],
  election: Election | null,
): readonly KeyEvent[] {
  return select(own, 'state')
    .filter(({ record }) => record.event.state === 'LEADING')
    .map((entry) => ({
      entry,
      kind: 'won',
      variant: String(entry.atMs),
      describe(step) {
        const text = describeWin(excerpt, entry, step);
        const isFinal = election?.reasons.some(({ record }) => record === entry.record) === true;
        // Name better candidates only under the usual rules. With a rule switched off, the
        // candidates may be ranked differently.
        const better =
          isFinal && excerpt.timeline.disabledRule === null ? listBetterLatecomers(election) : [];
        return better.length === 0 ? text : { ...text, evidence: explainLatecomers(better) };
      },
    }));
}

const explainLatecomers = (sids: readonly number[]): Evidence =>
  note(
    'Why the best candidate does not win',
    plural(
      sids,
      '{Servers} would be a better candidate, but comes too late. A leader that a majority has chosen is not replaced.',
      '{Servers} would be better candidates, but come too late. A leader that a majority has chosen is not replaced.',
    ),
  );

function describeWin(excerpt: Excerpt, decision: EntryOf<'state'>, step: StepContext): StepText {
  const { entries, membership } = excerpt;
  const { sid, event, timeMs } = decision.record;
  const { sids } = step;
  const earlier = entries.filter(({ atMs }) => atMs < decision.atMs);
  step.draw(findSupport(excerpt, decision));
  if (event.cause.kind === 'reconfigured') {
    const detail = 'The previous leader named it when the members changed.';
    return { title: `Server ${sid} takes over`, detail, sids, evidence: NOTES.leader };
  }
  const supporters = 'supporters' in event.cause ? event.cause.supporters : [];
  if (supporters.length === 0) {
    const detail = 'The recording does not say who voted for it.';
    return { title: `Server ${sid} wins`, detail, sids, evidence: NOTES.majority };
  }
  const quorum = select(earlier, 'quorumOfVotes', Number(sid)).at(-1)?.record;
  const waitMs = quorum?.event.finalizeWaitMs ?? 0;
  const hasWaited =
    waitMs > 0 && timeMs - (quorum?.timeMs ?? timeMs) >= waitMs - TIMER_TOLERANCE_MS;
  const wait = hasWaited
    ? `Server ${sid} then waited ${waitMs} ms for a better vote.`
    : 'ZooKeeper then waits 200 ms. Tabkeeper ended that wait early: all connected voters agreed.';
  const rule = 'Each server counts its own ballots (recvset).';
  return {
    ...describeWinner(sid, supporters, membership),
    sids,
    evidence: note(
      'How the voting ends',
      quorum === undefined || event.cause.kind === 'joined' ? rule : `${rule} ${wait}`,
    ),
  };
}

/** A server that was not part of the election learns its result. */
export function findLeaderFoundKeys(excerpt: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  return select(own, 'state').flatMap((entry): KeyEvent | [] => {
    const { cause, state } = entry.record.event;
    if (!('vote' in cause) || state === 'LEADING') return [];
    const supporters = cause.supporters.map(Number);
    const describe = ({ sids, draw }: StepContext): StepText => {
      draw(findSupport(excerpt, entry));
      return {
        ...describeFound(cause.vote.leader, supporters, sids),
        sids,
        evidence: cause.kind === 'joined' ? NOTES.existingLeader : NOTES.majority,
      };
    };
    return { entry, kind: 'found', variant: String(entry.atMs), describe };
  });
}

/**
 * Returns a key event for each time a server waits without a majority until something changes: another server starts,
 * the network heals or the recording ends. `changes` are the times of those changes. A timeout caused only by a slow
 * machine gets no step.
 */
export function findNoQuorumKeys(
  excerpt: Excerpt,
  own: readonly Entry[],
  changes: readonly number[],
): readonly KeyEvent[] {
  const { membership } = excerpt;
  const progress = own.filter(({ record: { event } }) =>
    ['timedOut', 'roundStarted', 'voteChanged', 'quorumOfVotes', 'state'].includes(event.type),
  );
  const timeouts = changes.flatMap((changeMs) => {
    const before = progress.filter(({ atMs }) => atMs < changeMs);
    return before[before.findLastIndex(({ record }) => record.event.type !== 'timedOut') + 1] ?? [];
  });
  return [...new Set(timeouts)].map((entry) => ({
    entry,
    kind: 'noQuorum',
    variant: String(entry.atMs),
    describe({ sids, server }) {
      const { sid, votes, ballots } = server(sidOf(entry));
      const agreeing = membership.allVoters.filter((voter) => ballots?.get(voter) === votes.at(-1));
      if (votes.length === 0 || membership.isQuorum(agreeing)) return null;
      const isCountKnown = 'recvset' in entry.record.event;
      return {
        title: `Server ${sid} finds no majority`,
        detail: isCountKnown
          ? `Its candidate has ${formatTally(membership, agreeing)}, so it keeps asking and accepts no writes.`
          : 'It keeps asking and accepts no writes.',
        sids,
        evidence: NOTES.majority,
      };
    },
  }));
}
