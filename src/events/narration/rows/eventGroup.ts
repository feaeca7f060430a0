/** One row of a room's Events tab: a thing that happened, with the events that it consists of. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import { type ExplanationText, wordExplanation } from '../sentences/explanationText.ts';
import type { Heading } from '../words/sentence.ts';
import type { ReplaySubject } from '../replay/replay.ts';
import type { Explained } from '../../model/timeline/select.ts';
import type { Explanation } from '../../model/timeline/explainer.ts';
import { readDeparture } from '../../model/timeline/departures.ts';
import type { SyncMethod } from '../../model/servers/serverFacts.ts';
import type { Write } from '../../model/writes/writes.ts';
import type { MessageScope } from './messageScope.ts';
import type { EnsembleCommand } from '../../../core/ports/command.ts';
import type { Epoch, Zxid } from '../../../core/wire/ids.ts';

/**
 * The name that a program, such as the demo, gives to one of its writes. The log view hides a minor
 * write, as it hides a session transaction.
 */
export interface WriteName {
  readonly text: string;
  readonly isMinor: boolean;
}

/** A text, and the other views that can show what it describes. */
export interface EventLine {
  readonly text: string;
  readonly replay?: ReplaySubject | undefined;
  readonly messages?: MessageScope | undefined;
}

/** The voters that ran after a departure. */
export interface Remaining {
  readonly count: number;
  readonly voterCount: number;
  readonly isQuorum: boolean;
}

/** The facts that a row states, as data, so that no code has to parse the row's text. */
export type RowSubject =
  /** `started` lists the voters that the row names as having just started. */
  | {
      readonly kind: 'election';
      readonly leader: number;
      readonly epoch: Epoch;
      readonly started: readonly number[];
    }
  | { readonly kind: 'search'; readonly sids: readonly number[] }
  | { readonly kind: 'join'; readonly sid: number; readonly method: SyncMethod | null }
  | {
      readonly kind: 'departure';
      readonly sid: number;
      readonly end: 'closed' | 'crashed';
      readonly wasLeader: boolean;
      readonly remaining: Remaining | null;
    }
  /** `command` is null for the end of a fault. */
  | { readonly kind: 'command'; readonly command: EnsembleCommand | null }
  /** `listed` holds the writes whose fate the row states. */
  | { readonly kind: 'writes'; readonly first: Zxid; readonly listed: readonly Write[] }
  /** The row states nothing beyond the events that it quotes. */
  | { readonly kind: 'events' };

export interface EventGroup extends EventLine {
  readonly subject: RowSubject;
  /** Stays the same while the group grows. */
  readonly id: string;
  readonly kind: 'election' | 'recovery' | 'fault' | 'write' | 'guests' | 'other';
  readonly atMs: number;
  /**
   * The moment to show for this row, if it differs from `atMs`. For example, a write is in no log yet when it is
   * proposed.
   */
  readonly momentMs?: number;
  /**
   * The event that gives the row's time of day. If the group's own events have been evicted, this is an earlier event.
   */
  readonly record: ProbeRecord;
  readonly sinceRecordMs?: number;
  /**
   * A second text. It gives the outcome if `text` gives the cause, and the cause if `text` gives
   * the outcome.
   */
  readonly detail: string;
  /** The explanation of the deciding event, or null if that event was not recorded. */
  readonly deciding: Explanation | null;
  readonly sids: readonly number[];
  readonly lines: readonly EventLine[];
}

/** Whether the event is a main one: a change in who leads or serves, a departure, or a warning. */
export const isMain = ({ weight, record: { event } }: Explanation): boolean =>
  weight === 'turn' || event.type === 'warning' || readDeparture(event) !== null;

/** The servers that take part in an event. A tab that only reports a fault or a departure does not. */
export function listInvolved({ record: { sid, event }, why }: Explained): readonly number[] {
  if (event.type === 'presence') return [Number(event.peer)];
  if (event.type === 'deed' && event.parsed !== undefined) {
    const { parsed } = event;
    if ('servers' in parsed) return parsed.servers;
    if ('members' in parsed) return parsed.members;
    if ('between' in parsed) return parsed.between;
    if ('way' in parsed) return [parsed.way.from, parsed.way.to];
    if ('server' in parsed) return [parsed.server];
    return [...why.membership.allVoters, ...('groups' in parsed ? parsed.groups.flat() : [])];
  }
  const facts = event.type === 'state' ? event.cause : event;
  return [
    sid,
    ...('supporters' in facts ? facts.supporters : []),
    ...('learner' in facts ? [facts.learner] : []),
    ...('leader' in facts && facts.leader !== undefined ? [facts.leader] : []),
  ].map(Number);
}

const MAX_LINE_COUNT = 60;

/** The parts of a group that follow from its entries. */
export function summarize(
  deciding: Explained,
  entries: readonly Explained[] = [deciding],
): Omit<EventGroup, 'kind' | 'text'> {
  const listed = entries.filter(
    ({ why, record }) => isMain(why) || ['voteChanged', 'syncChosen'].includes(record.event.type),
  );
  return {
    // Use the lowest explanation id, so that the row's id is stable. Ids increase in order of
    // arrival, so a late report cannot change the lowest.
    id: `event ${entries.reduce((lowest, { why }) => Math.min(lowest, why.id), Infinity)}`,
    subject: { kind: 'events' },
    atMs: deciding.atMs,
    record: deciding.record,
    detail: '',
    deciding: deciding.why,
    sids: [...new Set(entries.flatMap(listInvolved))],
    lines: entries.length > 1 ? toLines(listed) : [],
  };
}

export const toLines = (entries: readonly Explained[]): readonly EventLine[] =>
  entries.slice(-MAX_LINE_COUNT).map(({ why }) => ({ text: wordExplanation(why).sentence }));

export const headingOf = ({
  sentence,
  heading,
}: Pick<ExplanationText, 'sentence' | 'heading'>): Heading =>
  heading ?? { text: sentence.replace(/\.$/, ''), detail: '' };
