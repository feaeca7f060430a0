/** Tells the user why this tab's server has no vote. Pure. */

import type { Member } from '../../room/membership/admin.ts';

/** Null if this tab's server is a voter. */
export function describeObserver(members: readonly Member[], isWatchOnly: boolean): string | null {
  if (!members.some(({ isSelf, kind }) => isSelf && kind === 'observer')) return null;
  if (isWatchOnly)
    return 'This tab has a watch-only link, so it is an observer: it copies the data but has no vote.';
  return members.some(({ kind, disk }) => kind === 'participant' && disk === 'none')
    ? 'This tab is an observer: it copies the data but has no vote.'
    : 'Every voting seat is taken, so this tab is an observer: it copies the data but has no vote.';
}
