/**
 * Warns when any server of the room reports that its tree differs from its leader's. As in ZooKeeper, no server stops,
 * since either side may be the wrong one.
 */

import type { Clock } from '../../../core/ports/clock.ts';
import type { Roster } from '../../../room/membership/seats/roster.ts';
import { activeMembers } from '../../../room/membership/seats/rosterView.ts';
import { isSeated } from '../../../room/membership/signalling/messages.ts';

const CHECK_INTERVAL_MS = 1_000;

/** Calls `warn` once for each follower and leader that differ, until the returned function is called. */
export function watchDivergence(
  roster: Roster,
  clock: Clock,
  warn: (text: string) => void,
): () => void {
  let known: readonly string[] = [];
  const check = (): void => {
    const { view } = roster;
    const warnings = [view, ...activeMembers(view).map(({ state }) => state)].flatMap(
      ({ seat, report }) =>
        isSeated(seat) && report?.hasDiverged === true && report.leader !== undefined
          ? describeDivergence(seat.sid, report.leader)
          : [],
    );
    for (const text of warnings) if (!known.includes(text)) warn(text);
    known = warnings;
    timer = clock.after(CHECK_INTERVAL_MS, check);
  };
  let timer = clock.after(CHECK_INTERVAL_MS, check);
  return () => timer.cancel();
}

const describeDivergence = (follower: number, leader: number): string =>
  `Digest mismatch: server ${follower} and its leader, server ${leader}, have different data, probably because a folder or browser profile was copied. Either may be wrong, so copy both. To keep the leader’s data, stop server ${follower} and rejoin with an empty --data and --sid ${follower}. To keep the data of server ${follower}, open it as a new room with Restore… in a page’s Storage tab.`;
