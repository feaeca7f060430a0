/**
 * What a room's servers refuse to clients without `vote`: writes while "Viewers cannot edit" is on, most changes of a
 * poll, and the four-letter words that ignore ACLs. Pure.
 */

import type {
  WriteFacts,
  WritePolicy,
  ZnodeWrite,
  WordPolicy,
} from '../../core/config/writePolicy.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import type { WriteRights } from '../membership/admin.ts';
import { isDemoWrite } from '../demo/viewerWrites.ts';
import { TRUSTED_SEATLESS } from '../transport/pipeMux.ts';
import { remoteOf } from '../transport/pipeNetwork.ts';
import { ANSWERS_PREFIX, AUDIENCE_PATH, COUNTER_PATH } from '../../events/recording/index.ts';
import { parseSeatAddress } from '../membership/seats/seats.ts';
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

/** `dump` names every ephemeral znode, and a short value could be guessed from the digests that `hash` prints. */
const PRIVATE_WORDS: readonly string[] = ['dump', 'hash'];

/**
 * A client cannot forge its address, because addresses come from the peer link and not from the data sent over it. A
 * seat's address belongs to a member that has proven `vote` on that link.
 */
const hasVote = (client: string | null): boolean =>
  client !== null &&
  (client === remoteOf(OWN_PAGE) ||
    client === remoteOf(TRUSTED_SEATLESS) ||
    parseSeatAddress(client) !== null);

/** `readRights` returns null in a room without roles. */
export const createWordPolicy =
  (readRights: () => WriteRights | null): WordPolicy =>
  (client, word) =>
    PRIVATE_WORDS.includes(word) && readRights() !== null && !hasVote(client)
      ? `${word} is not executed because it ignores ACLs. It needs a link that can join as a server.\n`
      : null;

/** `readRights` returns null in a room without roles. */
export const createViewerPolicy =
  (readRights: () => WriteRights | null): WritePolicy =>
  ({ client }, write, facts) => {
    // This check applies to editors too, because the tally relies on one answer per session.
    if (write.op === 'create' && IN_POLL.test(write.path)) return isFirstAnswer(write, facts);
    const rights = readRights();
    if (rights === null || isAudienceUpdate(write) || isDemoWrite(write, facts)) return true;
    if (rights.viewersMayEdit && !`${write.path}/`.startsWith(`${AUDIENCE_PATH}/`)) return true;
    return hasVote(client);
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
