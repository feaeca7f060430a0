/** Brings a shared room back to the state in which a test expects it. See `TabEnsemble.reset`. */

import { evaluate } from './adapter.ts';
import { isFrozen, thaw } from './frozenTab.ts';
import type { RoomTabs } from './roomTabs.ts';
import type { TabEnsembleOptions } from './tabOptions.ts';
import type { TestClients } from './testClients.ts';
import { waitForQuorum, waitForTransport } from './waiting.ts';
import type { TabEnsemble } from './tabEnsemble.ts';

export async function resetRoom(
  ensemble: TabEnsemble,
  room: RoomTabs,
  clients: TestClients,
  options: Required<TabEnsembleOptions>,
): Promise<void> {
  await clients.failure.pass();
  room.forgetFaults();
  room.channel.losses.disarmAll();
  for (const tab of ensemble.tabs.filter(isFrozen)) await thaw(tab);
  await room.allLoaded();
  await room.channel.failpoints.disarmAll();
  for (const sid of room.away) await ensemble.restart(sid);
  await ensemble.heal();
  for (const tab of ensemble.tabs) await evaluate(tab, () => globalThis.tabkeeper?.start());
  await waitForQuorum(room, 'all servers', ({ tabs }) => tabs.length === ensemble.tabs.length);
  await waitForTransport(room, options.transport);
  const [first] = ensemble.tabs;
  if (first && (await evaluate(first, () => globalThis.tabkeeper?.slowMotion())) === true)
    await ensemble.setSlowMotion(false);
  await clients.closeSessions();
  await ensemble.clearEvents();
}
