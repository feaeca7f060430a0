/**
 * Spreads newcomers who arrive together over the unused seats. If all of them claimed the lowest one, each would lose
 * many times, and every claim goes to every tab. Pure.
 */

import type { RoomRecord } from './bindings.ts';
import { needsGrant, occupantOf, type RosterView } from './rosterView.ts';

/** With fewer rivals than this, competing claims settle quickly without spreading. */
const MIN_RIVAL_COUNT = 4;

/**
 * Rotates the unused observer seats among `sids`, so that each newcomer starts at a different seat,
 * according to the rank of its tab id. Rotates only as many seats as the newcomers will fill,
 * because programs expect ten tabs to be servers 1 to 10.
 */
export function spreadOverSeats(
  view: RosterView,
  { held }: RoomRecord,
  sids: readonly number[],
): readonly number[] {
  const rivals = view.members.filter(
    ({ isForeign, isViewer, state }) => !isForeign && !isViewer && state.seat.kind === 'none',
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
