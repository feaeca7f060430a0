/** Checks that a new tab claims nothing about the past until it has it, or knows that none will come. */

import { withoutLoadingPast } from '../../../../src/ui/views/explain/loadingPast.ts';
import { findRowFactMs, readRows } from './rowClaims.ts';
import type { Screen, SimPage } from './simPage.ts';
import type { WatchedRoom } from './watchedRoom.ts';

/** A tab hears of an event this much later at most, without counting the error of the clocks. */
const MAX_EARLY_MS = 300;

/** Returns the check for each of that page's screens. Call it when the page opens. */
export function watchPastClaims(room: WatchedRoom, page: SimPage) {
  const { timeline, tab, openedMs } = page;
  const { sid } = tab.seated;
  const isNewRoom = room.history.list('epochAccepted').length === 0;
  const hadEpoch = readEpoch(page) > 0;
  let hasClaimed = false;
  // With only observers' tabs open there is no donor to wait for, although a promotion can make one later.
  let mayMissDonor = ![...room.pages.keys()].some((other) => other !== sid && room.isVoter(other));
  return function* ({ snapshot }: Screen): Generator<string> {
    const { loadingUntilMs } = snapshot.room;
    const own = snapshot.servers.find(({ isSelf }) => isSelf);
    if (hadEpoch && own?.epoch === 0n && readEpoch(page) > 0) yield 'its disk has a later epoch';
    if (loadingUntilMs === null) {
      if (timeline.inheritance === null) {
        mayMissDonor ||= room.mayHideTabs(openedMs);
        hasClaimed = true;
      } else if (hasClaimed && !isNewRoom && !mayMissDonor) yield 'it did not wait for its past';
      return;
    }
    if (isNewRoom) yield 'a new room has no past to load';
    if (room.pages.get(sid) !== page) return;
    for (const row of withoutLoadingPast(readRows(room, sid), timeline, loadingUntilMs)) {
      const earlyMs = openedMs - (findRowFactMs(room, sid, row) ?? Infinity);
      if (earlyMs > MAX_EARLY_MS + room.clockErrorMs) yield `"${row.text}" is of the loading past`;
    }
  };
}

const readEpoch = ({ tab }: SimPage) =>
  Number(new TextDecoder().decode(tab.disk?.files.durableFiles().get('currentEpoch')));
