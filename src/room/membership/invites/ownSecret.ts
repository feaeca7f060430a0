/**
 * Finds the secret for a room URL that contains none, so that this browser gets the rights that it
 * has stored. Pure.
 */

import { toBase64Url } from './encoding.ts';
import { readRoomLink, type RoomSecret } from './roomLink.ts';
import type { Visit } from './visits.ts';
import { votingSecret } from './votingRight.ts';

/**
 * `right` comes from the invite link with which the tab was opened, and is undefined if that link
 * had no secret. In that case a URL with `&observer` stays a viewer’s, even in the host's browser.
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

/**
 * Whether the visit's link contains this secret, or the control secret from which it is derived.
 */
export function hasSecret(visit: Visit | null, { right, seed }: RoomSecret): boolean {
  const own = findOwnSecret(visit, false, right);
  return own?.right === right && toBase64Url(own.seed) === toBase64Url(seed);
}
