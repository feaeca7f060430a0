/**
 * The writes that a viewer needs to take part in the demo. None of these writes can put a message
 * on the screen. Pure.
 */

import type { WriteFacts, ZnodeWrite } from '../../core/config/writePolicy.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { Perms } from '../../core/wire/dataRecords.ts';
import { COLOUR, DEMO_PATH, MICROPHONE, WORKERS } from '../../events/recording/index.ts';
import { decodeText, DEMO_MARK, isPhoneName } from './layout.ts';

/**
 * Matches the name that `withLock` gives a lock znode, without the sequence number that the server
 * appends.
 */
const LOCK_NAME = /^_c_[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}-lock-$/;

export function isDemoWrite(
  { op, path, data, flags, acl }: ZnodeWrite,
  facts: WriteFacts,
): boolean {
  const slash = path.lastIndexOf('/');
  const [parent, name] = [path.slice(0, slash), path.slice(slash + 1)];
  const isMicrophone = parent === DEMO_PATH + MICROPHONE;
  if (!isMicrophone && parent !== DEMO_PATH + WORKERS) return false;
  if (decodeText(facts.dataOf(DEMO_PATH)) !== DEMO_MARK) return false;
  const own = facts.ownEphemerals();
  // The host may have just skipped the turn and deleted its znode. Allow the delete, which then
  // fails with NoNode.
  if (op === 'delete') return own.has(path) || (isMicrophone && !facts.exists(path));
  const isNamed = isMicrophone
    ? flags === CreateMode.EPHEMERAL_SEQUENTIAL && LOCK_NAME.test(name)
    : flags === CreateMode.EPHEMERAL && isPhoneName(name);
  const isOpen =
    acl?.length === 1 &&
    acl.every(
      ({ perms, id }) => perms === Perms.ALL && id.scheme === 'world' && id.id === 'anyone',
    );
  return (
    op === 'create' &&
    isNamed &&
    isOpen &&
    (data?.length ?? 0) === 0 &&
    facts.exists(DEMO_PATH + COLOUR) &&
    ![...own].some((other) => other.startsWith(`${parent}/`))
  );
}
