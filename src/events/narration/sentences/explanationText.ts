/** The words for an explanation: its sentence, the numbers behind it, and ZooKeeper's rule. Pure. */

import type { ProbeEvent, VoteView, ZabEvent } from '../../../core/ports/probe.ts';
import { sessionIdToString, type Sid, sidOfSession } from '../../../core/wire/ids.ts';
import type { Explanation } from '../../model/timeline/explainer.ts';
import { narrate } from './narrator.ts';
import { describeRule, type RuleDescription } from './rules.ts';
import { type Heading, idList, withClientName } from '../words/sentence.ts';
import { voteText } from '../words/quorumText.ts';
import { zxidText } from '../words/zxidText.ts';

export interface ExplanationFact {
  readonly label: string;
  readonly value: string;
}

export interface ExplanationText extends RuleDescription {
  /** A whole sentence in the past tense. */
  readonly sentence: string;
  readonly heading?: Heading | undefined;
  readonly facts: readonly ExplanationFact[];
}

/** Maximum number of session ids listed in one explanation. A program may have thousands of sessions. */
const NAMED_COUNT = 20;

/** Caches the texts, because views ask for the same ones in every render. */
const texts = new WeakMap<Explanation, ExplanationText>();

export function wordExplanation(why: Explanation): ExplanationText {
  const text = texts.get(why) ?? buildText(why);
  texts.set(why, text);
  return text;
}

function buildText(why: Explanation): ExplanationText {
  const { event } = why.record;
  const sentence = narrate(why.record, why.membership);
  if (sentence === null) throw new Error(`The event ${event.type} has a weight, but no sentence`);
  return {
    sentence: sentence.text,
    heading: sentence.heading,
    facts: listFacts(event),
    ...describeRule(event, sentence.source),
    ...describeExpiries(why),
  };
}

function describeExpiries({
  sid,
  expiries = [],
}: Explanation): Pick<ExplanationText, 'sentence' | 'facts'> | null {
  const last = expiries.at(-1)?.event;
  if (last?.type !== 'expired') return null;
  const named = expiries
    .slice(0, NAMED_COUNT)
    .flatMap(({ event, clientName }) =>
      event.type === 'expired'
        ? withClientName(sessionIdToString(event.sessionId), clientName)
        : [],
    )
    .join(', ');
  return {
    sentence: `Server ${sid} expired ${expiries.length} sessions opened at server ${sidOfSession(last.sessionId)}, after ${last.timeoutMs} ms without a heartbeat.`,
    facts: [{ label: 'Sessions', value: expiries.length > NAMED_COUNT ? `${named}, …` : named }],
  };
}

function listFacts(event: ProbeEvent): readonly ExplanationFact[] {
  if (event.type === 'voteChanged')
    return [voteFact('Old vote', event.oldVote), voteFact('New vote', event.vote)];
  if (event.type === 'syncChosen') return syncFacts(event);
  const facts = event.type === 'state' ? event.cause : event;
  if ('syncLimitTicks' in facts)
    return [
      {
        label: 'Timeout',
        value: `${facts.syncLimitTicks} ticks (syncLimit) of ${facts.tickTimeMs} ms`,
      },
    ];

  if (!('supporters' in facts) || event.type === 'committed' || event.type === 'newLeaderAcked')
    return [];
  return [
    ...('vote' in facts ? [voteFact('Vote', facts.vote)] : []),
    ...supporterFacts(facts.supporters),
  ];
}

const voteFact = (label: string, vote: VoteView): ExplanationFact => ({
  label,
  value: voteText(vote),
});

/** Empty if no supporters are known. Text logs do not always name them. */
const supporterFacts = (sids: readonly Sid[]): readonly ExplanationFact[] =>
  sids.length === 0 ? [] : [{ label: 'Servers in favour', value: idList(sids) }];

const syncFacts = (
  event: Extract<ZabEvent, { type: 'syncChosen' }>,
): readonly ExplanationFact[] => [
  {
    label: `Server ${event.learner}’s last zxid`,
    value: zxidText(event.learnerZxid),
  },
  {
    label: 'Leader’s last zxid',
    value: zxidText(event.leaderZxid),
  },
  {
    label: 'Leader’s cached log',
    value:
      event.maxCommittedLog === 0n
        ? 'empty'
        : `${zxidText(event.minCommittedLog)} to ${zxidText(event.maxCommittedLog)}`,
  },
  { label: 'Reason', value: event.reason },
];
