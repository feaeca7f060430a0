/** `tabkeeper/recipes`: coordination recipes on top of `tabkeeper/client`, for Node and for pages. */

export { type CachedTree, watchTree } from './cache.ts';
export { type ElectionOptions, getLeader, type Leadership, runForLeader } from './election.ts';
export { type GroupOptions, joinGroup } from './group.ts';
export { type LockOptions, withLock } from './lock.ts';
export type { Lease } from './queue.ts';
export { type AbortOptions, retry } from './retry.ts';
export type { Connect } from './session.ts';
export { increment, UnknownOutcomeError, update } from './update.ts';
export { waitForDeletion } from './waiting.ts';
