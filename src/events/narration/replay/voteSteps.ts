/** The steps of the voting: first votes, new rounds and changed votes. Pure. */

import type { StateCause, VoteView } from '../../../core/ports/probe.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { serverListTitle } from '../words/sentence.ts';
import { isCounted, votesForNobody } from '../../model/elections/ballotBox.ts';
import type { StepText } from './replay.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import { NOTES, plural } from './stepText.ts';
import {
  describeAsking,
  describeOwnVotes,
  explainComparison,
  explainLooking,
  nameSwitch,
  SWITCH_REASONS,
} from './stepWords.ts';

type Casting = EntryOf<'roundStarted' | 'voteChanged'>;

/** The messages in which these servers announce the votes that they have just cast. */
function findAnnouncements(
  { entries }: Excerpt,
  castings: readonly Casting[],
  step: StepContext,
): readonly Entry[] {
  return castings.flatMap((casting) =>
    select(entries, 'notificationSent', sidOf(casting)).filter(
      ({ atMs, record: { event } }) =>
        atMs > casting.atMs &&
        event.state === 'LOOKING' &&
        event.vote.leader === casting.record.event.vote.leader &&
        step.server(Number(event.peer)).absence === null,
    ),
  );
}

/** `own` are the events of the servers whose votes are narrated. */
export function findFirstVoteKeys(excerpt: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  const states = select(own, 'state');
  return select(own, 'roundStarted').map((entry) => {
    const state = states.findLast((each) => sidOf(each) === sidOf(entry) && each.atMs < entry.atMs);
    const cause = state?.record.event.cause;
    const { vote } = entry.record.event;
    return {
      entry,
      kind: 'vote',
      variant: `${cause?.kind === 'started'} ${explainLooking(cause, [])} ${isCounted(vote)} ${vote.leader === entry.record.sid || vote.leader}`,
      describe: (step) => describeFirstVotes(excerpt, vote, cause, step),
    };
  });
}

function describeFirstVotes(
  excerpt: Excerpt,
  vote: VoteView,
  cause: StateCause | undefined,
  step: StepContext,
): StepText {
  const { sids } = step;
  const castings = select(step.entries, 'roundStarted').toSorted(
    (one, other) => sidOf(one) - sidOf(other),
  );
  step.draw(findAnnouncements(excerpt, castings, step));
  if (!isCounted(vote)) {
    const isObserver = votesForNobody(vote);
    return {
      ...describeAsking(isObserver, sids),
      sids,
      evidence: isObserver ? NOTES.observer : NOTES.majority,
    };
  }
  // The earliest recorded vote can be for another server, because a text log may lack a server's
  // first vote.
  if (!sids.includes(Number(vote.leader))) {
    return {
      title: plural(
        sids,
        `{Servers} votes for server ${vote.leader}`,
        `{Servers} vote for server ${vote.leader}`,
      ),
      detail: 'No earlier vote is recorded.',
      sids,
      evidence: NOTES.majority,
    };
  }
  const words = describeOwnVotes(cause, sids);
  return {
    title: words.title,
    detail: `${words.detail} This starts a round: one attempt to elect a leader.`,
    sids,
    evidence: {
      kind: 'votes',
      heading: 'A vote names a candidate, and says how new its log is',
      rows: castings.map(({ record }) => ({
        label: `Server ${record.sid}’s vote`,
        vote: record.event.vote,
      })),
      decidedBy: null,
    },
  };
}

/**
 * Returns the notification that caused a change of vote or round: the last one received from the server that `change`
 * names.
 */
const findTrigger = (
  { entries }: Excerpt,
  change: EntryOf<'voteChanged' | 'roundAdopted'>,
): Entry | [] =>
  select(entries, 'notificationReceived', sidOf(change)).findLast(
    ({ atMs, record }) => atMs < change.atMs && record.event.peer === change.record.event.from,
  ) ?? [];

export function findRoundKeys(excerpt: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  return select(own, 'roundAdopted').map((entry) => {
    const { round } = entry.record.event;
    const describe = ({ sids, entries, draw }: StepContext): StepText => {
      draw(select(entries, 'roundAdopted').flatMap((each) => findTrigger(excerpt, each)));
      return {
        title: plural(
          sids,
          `{Servers} moves to round ${round}`,
          `{Servers} move to round ${round}`,
        ),
        detail: 'A vote from that later round has arrived, so the count starts again.',
        sids,
        evidence: NOTES.round,
      };
    };
    return { entry, kind: 'round', variant: String(round), describe };
  });
}

/**
 * Returns a key event for each change of vote. If a server changes its vote several times in a row, only the last
 * change is narrated, and the server's card lists the others.
 */
export function findSwitchKeys(excerpt: Excerpt, own: readonly Entry[]): readonly KeyEvent[] {
  const changes = new Set(select(own, 'voteChanged'));
  const latest = new Map<number, EntryOf<'voteChanged'>>();
  const narrated = new Set<Entry>(changes);
  for (const entry of excerpt.entries) {
    const { type } = entry.record.event;
    if (excerpt.outages.has(entry)) latest.clear();
    if (type === 'roundStarted' || type === 'timedOut') latest.delete(sidOf(entry));
    const [change] = narrated.has(entry) ? select([entry], 'voteChanged') : [];
    if (change === undefined) continue;
    const previous = latest.get(sidOf(change));
    if (previous !== undefined) changes.delete(previous);
    latest.set(sidOf(change), change);
  }
  return [...changes].map((entry) => ({
    entry,
    kind: 'switch',
    variant: `${entry.record.event.vote.leader} ${entry.record.event.decidedBy}`,
    describe: (step) => describeSwitch(excerpt, entry, step),
  }));
}

function describeSwitch(
  excerpt: Excerpt,
  first: EntryOf<'voteChanged'>,
  step: StepContext,
): StepText {
  const { vote, oldVote, decidedBy } = first.record.event;
  const { sids } = step;
  const changes = select(step.entries, 'voteChanged');
  step.deliver();
  if (sids.length === 1)
    step.draw([findTrigger(excerpt, first)].flat().filter((each) => !step.wasDrawn(each)));
  // Every voter receives the new vote. Draw only the messages to the candidate, because those are the ones that elect
  // it.
  step.draw(
    findAnnouncements(excerpt, changes, step).filter(
      ({ row }) => row?.type === 'message' && row.to === Number(vote.leader),
    ),
  );
  const title = nameSwitch(vote.leader, sids);
  if (decidedBy === 'round') {
    return {
      title,
      detail: SWITCH_REASONS.round,
      sids,
      evidence: NOTES.round,
    };
  }
  if (!isCounted(oldVote)) {
    return { title, detail: SWITCH_REASONS.noVote, sids, evidence: NOTES.majority };
  }
  const isOwn = oldVote.leader === first.record.sid;
  const name = serverListTitle([sidOf(first)]);
  return {
    title,
    detail:
      decidedBy === 'sid'
        ? explainTie(excerpt, changes, step)
        : explainComparison(vote, oldVote, decidedBy),
    sids,
    evidence: {
      kind: 'votes',
      heading:
        sids.length === 1
          ? `${name} compares the votes, left to right`
          : `${name}, for example, compares the votes from left to right`,
      rows: [
        {
          label: isOwn ? 'Its vote for itself' : `Its vote for server ${oldVote.leader}`,
          vote: oldVote,
        },
        { label: `The vote for server ${vote.leader}`, vote },
      ],
      decidedBy,
    },
  };
}

/**
 * Explains a change of vote that the server ids decided. It says that the logs were tied only if
 * they really were, because equal votes do not prove that. A vote may have waited in a queue while
 * its candidate went on writing, and the replaced vote may have been for a third server.
 */
function explainTie(
  { timeline }: Excerpt,
  changes: readonly EntryOf<'voteChanged'>[],
  step: StepContext,
): string {
  const rounds = select(timeline.explained, 'roundStarted');
  const areLogsTied = changes.every(
    ({
      atMs,
      record: {
        sid,
        event: { vote },
      },
    }) =>
      [sid, vote.leader].every((each) => {
        const own = rounds.findLast((round) => round.record.sid === each && round.atMs < atMs)
          ?.record.event.vote;
        return (
          own?.zxid === vote.zxid &&
          own.peerEpoch === vote.peerEpoch &&
          !step.server(Number(each)).isServing
        );
      }),
  );
  return areLogsTied ? SWITCH_REASONS.tiedLogs : SWITCH_REASONS.tiedVotes;
}
