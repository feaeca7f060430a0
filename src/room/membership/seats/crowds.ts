/**
 * Spreads newcomers who arrive together over the unused seats. If all of them claimed the lowest one, each would lose
 * many times, and every claim goes to every tab. Pure.
 */

import type { RoomRecord } from './bindings.ts';
import { needsGrant, occupantOf, type RosterView } from './rosterView.ts';

/** Fewer rivals settle quickly. */
const MIN_RIVAL_COUNT = 4;

/**
 * Reorders the unused observers' seats among `sids`, so that we start at our place in the order of the tabs' ids. Only as
 * many seats move as the newcomers will fill, because programs expect ten tabs to be servers 1 to 10.
 */
export function spreadOverSeats(
  view: RosterView,
  { held }: RoomRecord,
  sids: readonly number[],
): readonly number[] {
  const rivals = view.members.filter(
    ({ isForeign, state }) => !isForeign && state.seat.kind === 'none',
  );
  if (rivals.length < MIN_RIVAL_COUNT) return sids;
  const isVacant = (sid: number): boolean => occupantOf(view, sid) === null;
  const observerCount = Math.max(0, rivals.length + 1 - view.voters.filter(isVacant).length);
  const shared = sids
    .filter((sid) => !needsGrant(view, sid) && !(sid in held) && isVacant(sid))
    .slice(0, observerCount);
  const place = rivals.filter(({ tab }) => tab < view.tab).length;
  return sids.map((sid) =>
    shared.includes(sid) ? (shared[(shared.indexOf(sid) + place) % shared.length] ?? sid) : sid,
  );
}
