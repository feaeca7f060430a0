/**
 * The znodes through which a speaker and an audience communicate. Only the answers have an ACL, because an ACL that
 * depends on the room's secret would lock a restored room out. The leader protects the rest (`viewerPolicy.ts`). Pure.
 */

import {
  anyText,
  flag,
  listOf,
  matching,
  maybe,
  nonNegative,
  nullable,
  readOrNull,
  shape,
  where,
  whole,
} from '../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../core/base/json.ts';
import { ANSWERS_PREFIX } from '../../events/recording/index.ts';

/** The data of the polls' root znode. The number is the version of the polls' storage format. */
export const POLLS_MARK = 'Tabkeeper polls 2';

/** Maximum number of answers and receipts in one poll, which is enough for 1,000 phones. */
export const MAX_CHILD_COUNT = 2_000;
export const MAX_OPTION_COUNT = 7;
/** Maximum length of a question or an option, so that it fits on a phone. */
export const MAX_TEXT_LENGTH = 160;

/** A poll question. A room stores only its latest one. */
export interface PollQuestion {
  /** Random, so that answers to different questions are never confused. */
  readonly id: string;
  readonly text: string;
  readonly options: readonly string[];
  /** The digest id that may read the answers. */
  readonly reader: string;
  /** Set if the question asks which server will lead after `epoch`. `sids` holds the server id for each option. */
  readonly leaderAfter: { readonly epoch: number; readonly sids: readonly number[] } | null;
  /**
   * The question is being asked again, without its old answers. This happens when a backup with an
   * open poll is restored into another room.
   */
  readonly isRepeated?: boolean | undefined;
  /** Set while the answers are counted for the last time. Phones can no longer answer then. */
  readonly closing: Pick<PollOutcome, 'right'> | null;
  /** Null until the final count is complete. */
  readonly outcome: PollOutcome | null;
}

export interface PollOutcome {
  /** The index of the correct option, or null if none is correct or none was named. */
  readonly right: number | null;
  /** The number of answers for each option. */
  readonly counts: readonly number[];
}

/** The parent znode of a question's answers. */
export const answersPath = ({ id }: Pick<PollQuestion, 'id'>): string => ANSWERS_PREFIX + id;

/** The name of an answer's znode, which is derived from a secret of the phone. */
export const ANSWER_NAME = /^[0-9a-f]{32}$/;

/**
 * The suffix of a receipt: an ephemeral znode that is created together with an answer. The answer
 * is persistent, so it does not record which session created it. The receipt does, which lets the
 * leader reject a second answer from that session.
 */
export const RECEIPT_SUFFIX = '-receipt';

export const serializeQuestion = (question: PollQuestion): string => JSON.stringify(question);

const shortText = where(
  anyText,
  'a short, non-empty string',
  (text) => text !== '' && text.length <= MAX_TEXT_LENGTH,
);
const numbers = listOf(nonNegative, Infinity);

const questionField = where(
  shape<PollQuestion>({
    id: matching(/^[0-9a-f]{32}$/),
    isRepeated: maybe(flag),
    text: shortText,
    options: where(listOf(shortText, MAX_OPTION_COUNT), 'an option', ({ length }) => length > 0),
    reader: shortText,
    leaderAfter: nullable(shape({ epoch: whole, sids: numbers })),
    closing: nullable(shape({ right: nullable(nonNegative) })),
    outcome: nullable(shape<PollOutcome>({ right: nullable(nonNegative), counts: numbers })),
  }),
  'an outcome that fits the options',
  ({ options, closing, outcome }) =>
    ((outcome ?? closing)?.right ?? 0) < options.length &&
    (outcome === null || outcome.counts.length === options.length),
);

/** Returns null if the text is not a valid question. Any client with a voting link can write the znode. */
export const readQuestion = (text: string): PollQuestion | null =>
  readOrNull(questionField, tryParseJson(text));
