/** Changes the voters of a test's room. */

import { isFrozen } from './frozenTab.ts';
import { reportStep } from './report.ts';
import { agreesOnVoters, findQuorum } from './roomState.ts';
import type { RoomTabs } from './roomTabs.ts';
import { closeTab } from './tabs.ts';
import { waitForQuorum } from './waiting.ts';
import type { TabEnsemble } from './tabEnsemble.ts';

/** `line` is written as in the lab: `promote 4`. */
export function changeVoters(ensemble: TabEnsemble, room: RoomTabs, line: string): Promise<void> {
  return reportStep('Change the voters', async () => {
    await waitForQuorum(room, 'the tabs to agree on the voters', agreesOnVoters);
    await ensemble.fault(line);
    await waitForQuorum(room, 'the tabs to agree on the new voters', agreesOnVoters);
  });
}

export async function removeServer(
  ensemble: TabEnsemble,
  room: RoomTabs,
  sid: number,
): Promise<void> {
  const tab = room.find(sid);
  let state = await room.read();
  if (state.tabs.length === 0) {
    await room.allLoaded();
    state = await room.read();
  }
  const isVoter = (findQuorum(state) ?? state).tabs.some(({ servers }) => servers.includes(sid));
  if (isVoter) await ensemble.demote(sid);
  else if (tab === undefined) throw new Error(`server ${sid} is neither a voter nor an open tab`);
  if (tab !== undefined && !isFrozen(tab)) await closeTab(tab);
  room.removed.add(sid);
}
