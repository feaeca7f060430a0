/** Recognizes the writes that a room's page makes automatically, which the narration should not report. Pure. */

import type { TxnEvent } from '../../../core/ports/probe.ts';
import { errorName } from '../../../core/wire/errorCodes.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { TxnLabel } from './txnLabels.ts';
import {
  ANSWERS_PREFIX,
  AUDIENCE_PATH,
  COLOUR,
  COUNTER_PATH,
  DEMO_PATH,
  JOBS,
  LOCK,
  MICROPHONE,
  PROBLEM,
  QUESTION_PATH,
  STEP,
  WORKERS,
} from '../../recording/pagePaths.ts';

const POLL_ERRORS: readonly string[] = ['NodeExists', 'BadVersion', 'NoNode'];
const DEMO_CHILDREN = [LOCK, MICROPHONE, WORKERS, COLOUR, JOBS, PROBLEM, STEP].join('|');
/** The znodes that the demo writes with multis when it starts, runs its jobs and stops. */
const DEMO_ZNODE = new RegExp(`^${DEMO_PATH}($|(${DEMO_CHILDREN})($|/))`);
/** The znodes of the demo's workers and phones, such as `/demo/workers/Otter-2`. */
const DEMO_ENTRY = new RegExp(
  `^${DEMO_PATH}((${LOCK}|${MICROPHONE})/_c_|${WORKERS}/[A-Z][a-z]+(-\\d+)?$)`,
);

export const isPollPath = (path: string): boolean =>
  [AUDIENCE_PATH, QUESTION_PATH, COUNTER_PATH].includes(path) || path.startsWith(ANSWERS_PREFIX);

/**
 * Whether the demo or a poll expects this refusal. The parent path alone does not decide that, because a user may also
 * try `create /demo/lock/x`, or try to overwrite a poll.
 */
function isExpected(path: string | null, error: string | undefined, isInMulti: boolean): boolean {
  if (path === null) return false;
  if (isPollPath(path)) return POLL_ERRORS.includes(error ?? '');
  if (isInMulti) return DEMO_ZNODE.test(path);
  return DEMO_ENTRY.test(path) || (path === DEMO_PATH + STEP && error === 'BadVersion');
}

/**
 * Whether the page itself caused this refusal. The demo and the polls retry writes that may have succeeded, and expect
 * the error.
 */
export const isPageRefusal = (label: TxnLabel | null): boolean =>
  label?.isFailed === true && isExpected(label.path, label.error, label.isInMulti === true);

/**
 * Whether the headline may report this proposal. A poll writes automatically after an election, and that write must not
 * replace the election in the headline.
 */
export function isNewsworthy({
  txnType,
  paths,
  errorCode,
  refused,
}: Extract<TxnEvent, { type: 'proposed' }>): boolean {
  if (txnType === OpCode.createSession || txnType === OpCode.closeSession) return false;
  return refused === undefined || errorCode === undefined
    ? !isPollPath(paths?.[0] ?? '')
    : !isExpected(refused.path, errorName(errorCode), txnType === OpCode.multi);
}
