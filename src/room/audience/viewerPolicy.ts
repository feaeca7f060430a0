/** Enforces "Viewers cannot edit" on the leader. Pure. */

import type { WritePolicy, ZnodeWrite } from '../../core/config/writePolicy.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { isDemoWrite } from '../demo/viewerWrites.ts';
import { TRUSTED_SEATLESS } from '../transport/pipeMux.ts';
import { remoteOf } from '../transport/pipeNetwork.ts';
import { AUDIENCE_PATH, COUNTER_PATH } from './question.ts';

/** The source id of a server's own page. */
const OWN_PAGE = 0;
const ANSWER_PATH = new RegExp(`^${AUDIENCE_PATH}/answers-[0-9a-f]{32}/[0-9a-f]{32}$`);
/** An answer is the number of an option, and the counter has no data. Neither is a place for a message to the screen. */
const MAX_DATA_BYTES = 1;

/**
 * `editors` returns the seats whose holders have proven `vote`, or null while viewers may edit.
 *
 * Addresses in a room come from peer links, not from the bytes on them. A server's word on its client counts only if
 * that server is an editor itself, so nothing that a viewer's observer forwards can add a right.
 */
export const createViewerPolicy =
  (editors: () => readonly number[] | null): WritePolicy =>
  ({ learner, client }, write, facts) => {
    const seats = editors();
    if (seats === null || isAudienceWrite(write) || isDemoWrite(write, facts)) return true;
    if (learner !== null && !seats.some((sid) => remoteOf(sid) === learner)) return false;
    return [OWN_PAGE, TRUSTED_SEATLESS, ...seats].some((source) => remoteOf(source) === client);
  };

function isAudienceWrite({ op, path, data, flags }: ZnodeWrite): boolean {
  if ((data?.length ?? 0) > MAX_DATA_BYTES) return false;
  if (op === 'setData') return path === COUNTER_PATH || ANSWER_PATH.test(path);
  return op === 'create' && flags === CreateMode.EPHEMERAL && ANSWER_PATH.test(path);
}
