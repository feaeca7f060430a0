/** Starts a server in an ensemble under write load, avoiding known problems between two Apache servers. */

import { withClient } from './client.ts';
import type { MixedEnsemble } from './ensemble.ts';
import type { RecordedLoad } from './load.ts';
import type { Kind, ServerProcess } from './serverProcess.ts';

/**
 * Resolves when all serve. The load continues meanwhile, unless an Apache server joins an Apache leader. Such a leader
 * sends COMMITs between NEWLEADER and UPTODATE, on which 3.8.0 followers fail and may end with a different tree
 * (ZOOKEEPER-4394). It also sends fuzzy snapshots, after which newer followers report digest mismatches. Our leaders do
 * neither, so any difference found after this is a real fault.
 */
export async function rejoin(
  ensemble: MixedEnsemble,
  server: ServerProcess,
  kind: Kind,
  load: RecordedLoad,
): Promise<void> {
  const join = async (): Promise<void> => {
    server.start(kind);
    await ensemble.waitForServing();
  };
  const leader = await ensemble.waitForServing();
  if (kind === 'apache' && leader.kind === 'apache') await load.pausedDuring(join);
  else await join();
  // An Apache follower that loses its leader replays its log without waiting for its CommitProcessor to end. With a
  // backlog of commits, both threads then change the tree, and it reports a digest mismatch.
  await withClient([server.clientAddress], (client) => client.sync('/'));
}
