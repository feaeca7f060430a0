/** What the editor completes. `test/unit/extras/simulate/pages/code/completion.test.ts` keeps these lists in step with the real API. */

import type * as clientApi from '../../../../../client/api.ts';
import type * as recipes from '../../../../../client/recipes/recipes.ts';
import type { Exercise } from '../../../exercises/exercises.ts';
import type { ClientContext, Helpers, ProgramContext } from '../../../program.ts';

/** For each name: its parameters, which are empty if it is not a function, and what it does. */
export type ApiEntries<Name extends string = string> = Readonly<
  Record<Name, readonly [parameters: string, description: string]>
>;

export const CLIENT_MEMBERS: ApiEntries = {
  create: ['(path, data?, { mode, acl, ttlMs }?)', 'Creates a znode and returns its path.'],
  create2: ['(path, data?, { mode, acl, ttlMs }?)', 'Creates a znode. Returns { path, stat }.'],
  delete: ['(path, version?)', 'Deletes a znode if it has no children and its version matches.'],
  exists: ['(path, watcher?)', 'Returns the znode’s stat, or null. The watch fires once.'],
  getData: [
    '(path, watcher?)',
    'Returns { data, stat }, with data as bytes. The watch fires once.',
  ],
  setData: [
    '(path, data, version?)',
    'Replaces the data if the version matches. Returns the stat.',
  ],
  getChildren: ['(path, watcher?)', 'Returns { children, stat }, unsorted. The watch fires once.'],
  getEphemerals: ['(prefix?)', 'Returns the paths of this session’s ephemeral znodes.'],
  getAllChildrenNumber: ['(path)', 'Returns the number of znodes below this one, at any depth.'],
  sync: ['(path?)', 'Waits until this client’s server has caught up with the leader.'],
  multi: ['(ops)', 'Applies all operations or none. Build them with Op.'],
  transaction: ['()', 'Collects operations for a multi. Send them with commit().'],
  addWatch: ['(path, mode?, watcher?)', 'Sets a persistent watch, which stays after it fires.'],
  removeWatches: ['(path, type?, watcher?)', 'Removes one watch, or all of a type, from a path.'],
  getACL: ['(path)', 'Returns { acl, stat }.'],
  setACL: ['(path, acl, version?)', 'Replaces a znode’s access control list.'],
  addAuth: ['(scheme, auth)', 'Adds an identity to this session.'],
  whoAmI: ['()', 'Returns the identities that the server has for this client.'],
  getConfig: ['(watcher?)', 'Reads the ensemble’s configuration.'],
  reconfigure: ['(request)', 'Changes the ensemble’s members, if the servers allow it.'],
  on: ['(event, listener)', 'Listens to “state” or “watch”. Returns a function that stops it.'],
  connected: [
    '({ timeout }?)',
    'Resolves when the client is connected. Rejects if the session has ended.',
  ],
  close: ['()', 'Closes the session, which deletes its ephemeral znodes.'],
  state: ['', 'The connection’s state, such as “connected”, “disconnected” or “expired”.'],
  readOnly: ['', 'Whether the client is connected to a read-only server.'],
  lossReason: ['', 'Why the last connection was lost, or null.'],
  session: ['', 'The session’s id and password.'],
  sessionId: ['', 'The session’s id, as in the ephemeralOwner of its znodes.'],
  sessionTimeoutMs: ['', 'Milliseconds of silence after which the session expires.'],
  lastZxid: ['', 'The newest transaction whose effect this client has seen.'],
};

export const CLIENT_EXPORTS: ApiEntries<keyof typeof clientApi> = {
  CreateMode: ['', 'The kinds of znode, for the mode option of create.'],
  ErrorCode: ['', 'The values of error.code, such as ConnectionLoss.'],
  EventType: ['', 'The types of watch event.'],
  AddWatchMode: ['', 'Whether a persistent watch covers a znode or its subtree.'],
  WatcherType: ['', 'The kinds of watch, for removeWatches.'],
  Op: ['', 'Builds the operations of a multi.'],
  KeeperError: ['', 'The error of a failed operation. It has a code and a path.'],
  MultiError: ['', 'The error of a failed multi. It has one result for each operation.'],
  Perms: ['', 'The permission bits of an ACL.'],
  OPEN_ACL_UNSAFE: ['', 'An ACL that lets anyone do anything.'],
  READ_ACL_UNSAFE: ['', 'An ACL that lets anyone read.'],
  CREATOR_ALL_ACL: ['', 'An ACL that gives the creator’s identities every permission.'],
};

export const OPERATIONS: ApiEntries<keyof typeof clientApi.Op> = {
  create: ['(path, data?, { mode, acl, ttlMs }?)', 'Creates a znode.'],
  delete: ['(path, version?)', 'Deletes a znode.'],
  setData: ['(path, data, version?)', 'Replaces a znode’s data.'],
  check: ['(path, version?)', 'Fails the multi unless the znode exists and has this version.'],
};

export const RECIPES: ApiEntries<keyof typeof recipes> = {
  retry: ['(operation)', 'Repeats an operation after ConnectionLoss. It must be safe to repeat.'],
  waitForDeletion: ['(zk, path)', 'Resolves once the znode does not exist.'],
  withLock: ['(zk, path, work)', 'Calls work while holding a lock, with a token and a signal.'],
  update: ['(zk, path, change)', 'Replaces a znode’s data with change(data), at most once.'],
  increment: ['(zk, path, amount?)', 'Adds to a counter, at most once. Returns the new value.'],
  UnknownOutcomeError: ['', 'Thrown if an update may or may not have been applied.'],
  runForLeader: ['(connect, path, lead)', 'Calls lead each time this candidate is elected.'],
  getLeader: ['(zk, path)', 'Returns the id of the candidate that is first in line, or null.'],
  joinGroup: ['(connect, path, id)', 'Keeps an ephemeral znode in place, across sessions.'],
  watchTree: ['(connect, path, onChange)', 'Reports a subtree’s znodes whenever they change.'],
};

const HELPERS: ApiEntries<keyof Helpers> = {
  sleep: ['(ms)', 'Waits in virtual time.'],
  random: ['(low, high)', 'Returns a seeded whole number. Both ends are included.'],
  log: ['(...values)', 'Adds a line to the Output tab.'],
  assert: ['(condition, message?)', 'Fails the run if the condition is false.'],
  remote: ['(service)', 'Treats an object as a service outside ZooKeeper, such as a database.'],
};

const CLIENT_CONTEXT: ApiEntries<keyof ClientContext> = {
  ...HELPERS,
  zk: ['', 'A connected ZooKeeper client.'],
  name: ['', 'This client’s name, such as “Alice”.'],
  connect: ['()', 'Opens another session, for code that recovers from an expired one.'],
  index: ['', 'This client’s position among the clients, from 0.'],
};

const PROGRAM_CONTEXT: ApiEntries<Exclude<keyof ProgramContext, keyof typeof clientApi>> = {
  ...HELPERS,
  admin: ['(task)', 'Calls task(zk) with a session that no fault affects, for set-up and checks.'],
  clients: ['(count, client)', 'Runs a function in several clients at once.'],
  isExpired: ['(zk)', 'Whether the ensemble has ended this session. Its client may not know yet.'],
  observe: ['(listener)', 'Reports everything that clients do from now on.'],
  stopFaults: ['()', 'Injects no more faults, and waits until the current ones are over.'],
};

/** What the functions in an exercise's code receive. The blank page's code is a whole program. */
export function contextOf({ solution, provides }: Exercise): ApiEntries {
  if (solution === null) return { ...PROGRAM_CONTEXT, ...CLIENT_CONTEXT };
  const provided = provides.map(
    ({ name, signature, description }) => [name, [`: ${signature}`, description]] as const,
  );
  return { ...CLIENT_CONTEXT, ...Object.fromEntries(provided) };
}
