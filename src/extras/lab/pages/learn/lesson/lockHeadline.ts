/** The headline of a lesson in which workers compete for a lock. Pure. */

import type { SceneSnapshot } from '../../../scenes/snapshots.ts';
import { LOCK } from '../../lab/clients/clientViews.ts';

/** Null unless the workers share a job or a file. */
export function describeLock({ resource, znodes, clients }: SceneSnapshot): string | null {
  if (resource === null) return null;
  const lock = znodes.find(
    ({ path, copies }) => path === LOCK && copies.some(({ data }) => data !== null),
  );
  const holder = clients.find(({ name }) => name === lock?.owner);
  const mistaken = clients.find((client) => client !== holder && client.ownedPath === LOCK);
  if (holder === undefined) {
    if (lock !== undefined) return null;
    return mistaken === undefined
      ? 'Nobody holds the lock.'
      : `${mistaken.name} has lost the lock, and does not know.`;
  }
  if (mistaken !== undefined)
    return `${holder.name} holds the lock, and ${mistaken.name} does not know.`;
  return holder.hasCrashed
    ? `${holder.name} has crashed, but still holds the lock.`
    : `${holder.name} holds the lock.`;
}
