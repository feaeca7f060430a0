/**
 * Recognizes the writes that a room's page makes by itself, which are not news. The paths are those of
 * `src/room/audience/question.ts` and `src/room/demo/layout.ts`. Pure.
 */

import type { TxnEvent } from '../../core/ports/probe.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import type { TxnLabel } from './txnLabels.ts';

// Only the page's own znodes, because a user may also try `/demo/x`.
const POLL_PATH = /^\/hall($|\/(question|counter)$|\/answers-)/;
const DEMO_PATH = /^\/demo\/(lock|microphone|workers|colour|jobs|problem|step)($|\/)/;

export const isPollPath = (path: string): boolean => POLL_PATH.test(path);

/** The demo creates its root in a multi. */
const isPagePath = (path: string | null, isInMulti: boolean): boolean =>
  path !== null && (isPollPath(path) || DEMO_PATH.test(path) || (isInMulti && path === '/demo'));

/** The demo and the polls retry writes that may have succeeded, and expect the error. */
export const isPageRefusal = (label: TxnLabel | null): boolean =>
  label?.isFailed === true && isPagePath(label.path, label.isInMulti === true);

/** Whether the headline may report this proposal. A poll settles itself after an election, which must stay the news. */
export function isNewsworthy({
  txnType,
  paths,
  refused,
}: Extract<TxnEvent, { type: 'proposed' }>): boolean {
  if (txnType === OpCode.createSession || txnType === OpCode.closeSession) return false;
  return refused === undefined
    ? !isPollPath(paths?.[0] ?? '')
    : !isPagePath(refused.path, txnType === OpCode.multi);
}
