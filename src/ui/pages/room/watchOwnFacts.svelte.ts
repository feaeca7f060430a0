/** Follows this tab's server for a page that has no views, or none yet. Call it while a component initialises. */

import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { OwnFacts } from './ownServer.ts';

export function watchOwnFacts(server: TabServer, isWanted = (): boolean => true): () => OwnFacts {
  const read = (): OwnFacts => ({ status: server.status(), faults: server.roomControl.faults });
  let facts = $state.raw(read());
  $effect(() => {
    if (!isWanted()) return undefined;
    facts = read();
    return server.onChange(() => (facts = read()));
  });
  return () => facts;
}
