/**
 * The leader's write policy. Enforces "Viewers cannot edit", and who may change each part of a
 * poll. Pure.
 */

import type { WriteFacts, WritePolicy, ZnodeWrite } from '../../core/config/writePolicy.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import type { WriteRights } from '../membership/admin.ts';
import { isDemoWrite } from '../demo/viewerWrites.ts';
import { TRUSTED_SEATLESS } from '../transport/pipeMux.ts';
import { remoteOf } from '../transport/pipeNetwork.ts';
import { ANSWERS_PREFIX, AUDIENCE_PATH, COUNTER_PATH } from '../../events/recording/index.ts';
import { ANSWER_NAME, MAX_CHILD_COUNT, RECEIPT_SUFFIX } from './question.ts';

/** The source id of a server's own page. */
const OWN_PAGE = 0;
const IN_POLL = new RegExp(`^(${ANSWERS_PREFIX}[0-9a-f]{32})/(.*)$`, 's');
/**
 * An answer is the index of an option, and the counter has no data. The limit keeps viewers from
 * using either to put a message on the screen.
 */
const MAX_DATA_BYTES = 1;
/** An answer's ACL names its author and the speaker. */
const MAX_ACL_COUNT = 2;
const DIGEST_ID = /^(speaker|[0-9a-f]{32}):[A-Za-z0-9+/]{27}=$/;

/**
 * `readRights` returns null in a room without roles.
 *
 * A client cannot forge its address, because addresses come from the peer link and not from the
 * data sent over it. A learner does report its client's address itself, so the leader trusts that
 * address only if the learner may edit too. A viewer's observer therefore cannot give its clients
 * extra rights.
 */
export const createViewerPolicy =
  (readRights: () => WriteRights | null): WritePolicy =>
  ({ learner, client }, write, facts) => {
    // This check applies to editors too, because the tally relies on one answer per session.
    if (write.op === 'create' && IN_POLL.test(write.path)) return isFirstAnswer(write, facts);
    const rights = readRights();
    if (rights === null || isAudienceUpdate(write) || isDemoWrite(write, facts)) return true;
    if (rights.viewersMayEdit && !`${write.path}/`.startsWith(`${AUDIENCE_PATH}/`)) return true;
    const seats = rights.editors;
    if (learner !== null && !seats.some((sid) => remoteOf(sid) === learner)) return false;
    return [OWN_PAGE, TRUSTED_SEATLESS, ...seats].some((source) => remoteOf(source) === client);
  };

const isAudienceUpdate = ({ op, path, data }: ZnodeWrite): boolean =>
  op === 'setData' &&
  (data?.length ?? 0) <= MAX_DATA_BYTES &&
  (path === COUNTER_PATH || IN_POLL.test(path));

/**
 * A session may create one receipt per poll, which it cannot delete. It may then create only the
 * answer that matches the receipt's name.
 */
function isFirstAnswer({ path, data, flags, acl }: ZnodeWrite, facts: WriteFacts): boolean {
  const [, parent = '', name = ''] = IN_POLL.exec(path) ?? [];
  const isSmall =
    (data?.length ?? 0) <= MAX_DATA_BYTES &&
    (acl ?? []).length <= MAX_ACL_COUNT &&
    (acl ?? []).every(({ id }) => id.scheme === 'digest' && DIGEST_ID.test(id.id));
  if (!isSmall || facts.childCountOf(parent) >= MAX_CHILD_COUNT) return false;
  const own = facts.ownEphemerals();
  if (flags === CreateMode.PERSISTENT) return own.has(path + RECEIPT_SUFFIX);
  return (
    flags === CreateMode.EPHEMERAL &&
    name.endsWith(RECEIPT_SUFFIX) &&
    ANSWER_NAME.test(name.slice(0, -RECEIPT_SUFFIX.length)) &&
    ![...own].some((other) => other.startsWith(`${parent}/`))
  );
}
