/** Opens the tabs of a test's room. */

import type { BrowserContext } from '@playwright/test';
import { voterSids } from '../../room/membership/seats/seats.ts';
import { keepRealTime } from './adapter.ts';
import type { RoomTabs } from './roomTabs.ts';
import type { TabEnsembleOptions } from './tabOptions.ts';
import { status } from './tabs.ts';
import { exposeChannels } from './testChannel.ts';
import { waitForQuorum, waitForTransport } from './waiting.ts';

/** `url` is the app's address for a new room, or else the link of the room to reopen. */
export async function openRoom(
  room: RoomTabs,
  context: BrowserContext,
  url: string,
  options: Required<TabEnsembleOptions>,
): Promise<void> {
  const { observers, transport } = options;
  await exposeChannels(context);
  // With `separateContexts`, the test may still open or embed the room in this one.
  await keepRealTime(context, url);
  await (url.includes('#') ? reopenVoters(room) : openVoters(room, options));
  await waitForQuorum(room, 'a quorum');
  for (let count = 0; count < observers; count++) await room.addSeated('&observer');
  await waitForTransport(room, transport);
  await waitForQuorum(room, 'all servers', ({ tabs }) => tabs.length === room.open.length);
}

async function openVoters(
  room: RoomTabs,
  { servers, separateContexts }: Required<TabEnsembleOptions>,
): Promise<void> {
  for (const sid of voterSids(servers)) {
    const tab = await room.add(
      separateContexts ? `&sid=${sid}` : '',
      separateContexts ? sid : undefined,
    );
    // The first browser starts the room's history, and the others join it.
    if (separateContexts && sid === 1) await room.seated(tab);
  }
}

/** The voters may have changed since the link was made, so the first tab is asked for them. */
async function reopenVoters(room: RoomTabs): Promise<void> {
  const first = await status(await room.addSeated());
  for (const sid of first.servers) if (sid !== first.sid) await room.add(`&sid=${sid}`, sid);
}
