/**
 * Spreads newcomers who arrive together over the unused seats. If all of them claimed the lowest one, each would lose
 * many times, and every claim goes to every tab. Pure.
 */

import type { RoomRecord } from './bindings.ts';
import { needsGrant, occupantOf, type RosterView } from './rosterView.ts';

/** Fewer rivals settle quickly, and then leave no gap in the sids. */
const MIN_RIVAL_COUNT = 4;

/** Reorders the unused observers' seats among `sids`, so that we start at our place in the order of the tabs' ids. */
export function spreadOverSeats(
  view: RosterView,
  { held }: RoomRecord,
  sids: readonly number[],
): readonly number[] {
  const rivals = view.members.filter(
    ({ isForeign, state }) => !isForeign && state.seat.kind === 'none',
  );
  if (rivals.length < MIN_RIVAL_COUNT) return sids;
  const unused = sids.filter(
    (sid) => !needsGrant(view, sid) && !(sid in held) && occupantOf(view, sid) === null,
  );
  const place = rivals.filter(({ tab }) => tab < view.tab).length;
  return sids.map((sid) =>
    unused.includes(sid) ? (unused[(unused.indexOf(sid) + place) % unused.length] ?? sid) : sid,
  );
}
