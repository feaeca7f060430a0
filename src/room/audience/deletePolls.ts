/** Deletes what polls have left in the tree. Deleting needs no access to an answer itself, only to its parent. */

import { Op, type ZooKeeper } from '../../client/zooKeeper.ts';
import { ErrorCode, hasCode } from '../../core/wire/errorCodes.ts';
import { ANSWERS_PREFIX, AUDIENCE_PATH, QUESTION_PATH } from '../../events/recording/index.ts';
import { answersPath, readQuestion } from './question.ts';

/**
 * The root znode of polls in their first storage format. Its ACL allows deletion only to the
 * speaker of the room that created the znode.
 */
const FIRST_FORMAT_PATH = '/hall';
const OWN_CHILD = /^(question|counter|answers-[0-9a-f]{32})$/;

/**
 * Deletes the answers of all finished polls, including answers that an interrupted page has left
 * behind.
 */
export async function deleteEndedAnswers(zk: ZooKeeper): Promise<void> {
  // List the children before reading the question, because another page may ask a new question
  // between the two reads.
  const { children } = await zk.getChildren(AUDIENCE_PATH);
  const { data } = await zk.getData(QUESTION_PATH);
  const latest = readQuestion(new TextDecoder().decode(data ?? new Uint8Array()));
  const openPath = latest?.outcome === null ? answersPath(latest) : null;
  for (const path of children.map((name) => `${AUDIENCE_PATH}/${name}`))
    if (path.startsWith(ANSWERS_PREFIX) && path !== openPath) await deleteWithChildren(zk, path);
}

/**
 * A root znode of the polls that could not be deleted. Either its ACL names another room's speaker,
 * or a user has added znodes below it.
 */
export interface Leftover {
  readonly path: string;
  readonly cause: 'otherRoom' | 'otherZnodes';
}

/** `speaker` is the digest id with which `zk` is signed in. */
export async function deletePolls(zk: ZooKeeper, speaker: string): Promise<readonly Leftover[]> {
  return [...(await deleteFirstFormat(zk, speaker)), ...(await deleteTop(zk, AUDIENCE_PATH))];
}

async function deleteFirstFormat(zk: ZooKeeper, speaker: string): Promise<readonly Leftover[]> {
  if ((await zk.exists(FIRST_FORMAT_PATH)) === null) return [];
  const { acl } = await zk.getACL(FIRST_FORMAT_PATH);
  const users = acl?.map(({ id }) => id.id) ?? [];
  if (users.includes(speaker)) return deleteTop(zk, FIRST_FORMAT_PATH);
  // If the ACL names no speaker, the znode belongs to a user.
  return users.some((user) => user.startsWith('speaker:'))
    ? [{ path: FIRST_FORMAT_PATH, cause: 'otherRoom' }]
    : [];
}

async function deleteTop(zk: ZooKeeper, top: string): Promise<readonly Leftover[]> {
  const { children } = await zk.getChildren(top);
  // Delete the question first. Once it is gone, no phone answers, and no page recreates the
  // answers' parent znode.
  const names = children
    .filter((name) => OWN_CHILD.test(name))
    .sort()
    .reverse();
  for (const name of names) await deleteWithChildren(zk, `${top}/${name}`);
  try {
    await zk.delete(top);
    return [];
  } catch (error) {
    if (!hasCode(error, ErrorCode.NotEmpty)) throw error;
    return [{ path: top, cause: 'otherZnodes' }];
  }
}

async function deleteWithChildren(zk: ZooKeeper, parent: string): Promise<void> {
  const { children } = await zk.getChildren(parent);
  const paths = [...children.map((name) => `${parent}/${name}`), parent];
  await zk.multi(paths.map((path) => Op.delete(path)));
}
