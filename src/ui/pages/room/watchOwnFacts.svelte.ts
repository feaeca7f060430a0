/** Follows this tab's server for a page that has no views, or none yet. Call it while a component initialises. */

import type { RoomTab } from '../../../platform/browser/roomTab.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { OwnFacts } from './ownServer.ts';

type Facts = OwnFacts & { readonly members: readonly Member[] };

export function watchOwnFacts(server: RoomTab, isWanted = (): boolean => true): () => Facts {
  const read = (): Facts => ({
    status: server.status(),
    members: server.members(),
    faults: server.roomControl.faults,
  });
  let facts = $state.raw(read());
  $effect(() => {
    if (!isWanted()) return undefined;
    facts = read();
    return server.onChange(() => (facts = read()));
  });
  return () => facts;
}
