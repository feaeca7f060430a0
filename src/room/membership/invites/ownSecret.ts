/** Which secret an address without one stands for. It gives this browser the rights that it has stored. Pure. */

import { toBase64Url } from './encoding.ts';
import { readRoomLink, type RoomSecret } from './roomLink.ts';
import type { Visit } from './visits.ts';
import { votingSecret } from './votingRight.ts';

/**
 * `right` is that of the link that the tab was opened with. With `&observer`, an address is a watch-only link in the host's
 * browser too, unless the tab was opened with a secret.
 */
export function findOwnSecret(
  visit: Visit | null,
  isObserver: boolean,
  right: RoomSecret['right'] | undefined,
): RoomSecret | null {
  const secret = readRoomLink(visit?.url ?? '')?.secret ?? null;
  if (secret === null || (isObserver && right === undefined)) return null;
  return right === 'vote' ? votingSecret(secret) : secret;
}

/** Whether the visit has this secret, or the one that it is derived from. */
export function hasSecret(visit: Visit | null, { right, seed }: RoomSecret): boolean {
  const own = findOwnSecret(visit, false, right);
  return own?.right === right && toBase64Url(own.seed) === toBase64Url(seed);
}
