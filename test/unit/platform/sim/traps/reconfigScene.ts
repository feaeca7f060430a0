/** Helpers for scenarios with dynamic reconfiguration. */

import type { PeerConfig } from '../../../../../src/core/config/peerConfig.ts';
import type { ReconfigRequest } from '../../../../../src/core/wire/clientRequests.ts';
import type { Sid } from '../../../../../src/core/wire/ids.ts';
import { serverLine, SUPER_USER } from '../../../../../src/platform/sim/members.ts';
import type { ScriptedClient } from '../../../../sim/scriptedClient.ts';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';

interface Options {
  readonly voters?: number;
  readonly observers?: number;
  /** Servers that follow without being members. */
  readonly joiners?: number;
  readonly config?: Partial<PeerConfig>;
}

/** A serving ensemble with `reconfigEnabled`. The voter with the highest sid leads. */
export async function reconfigurable(options: Options = {}): Promise<ScriptedEnsemble> {
  const { voters = 3, observers = 0, joiners = 0 } = options;
  const ensemble = new ScriptedEnsemble({
    seed: 1,
    participantCount: voters,
    observerCount: observers,
    config: {
      reconfigEnabled: true,
      standaloneEnabled: false,
      superDigest: SUPER_USER.digest,
      maxNotificationIntervalMs: 1_600,
      ...options.config,
    },
  });
  ensemble.startAll();
  await ensemble.untilServing();
  for (let count = 0; count < joiners; count++) ensemble.start(ensemble.addServer());
  await ensemble.untilServing();
  return ensemble;
}

export async function operatorOn(
  ensemble: ScriptedEnsemble,
  sid: Sid | number,
): Promise<ScriptedClient> {
  const client = await ensemble.connect(sid);
  client.authenticate(SUPER_USER.credentials);
  return client;
}

/** Sends a `reconfig` through that server and waits for the reply. Resolves with the new configuration's text. */
export async function reconfig(
  ensemble: ScriptedEnsemble,
  sid: Sid | number,
  request: Partial<ReconfigRequest>,
): Promise<string> {
  const client = await operatorOn(ensemble, sid);
  return ensemble.simulation.settle(client.reconfig(request));
}

export const voterLines = (...sids: readonly number[]): string =>
  sids.map((sid) => serverLine(sid, 'participant')).join(',');

export const observerLines = (...sids: readonly number[]): string =>
  sids.map((sid) => serverLine(sid, 'observer')).join(',');

/** The voters in that server's active configuration. */
export const votersOf = (ensemble: ScriptedEnsemble, sid: Sid | number): readonly number[] =>
  [...(ensemble.loadedPeer(sid)?.quorumVerifier().votingMembers.keys() ?? [])].map(Number);

export const hasNextConfig = (ensemble: ScriptedEnsemble, sid: Sid | number): boolean =>
  (ensemble.loadedPeer(sid)?.lastSeenQuorumVerifier() ?? null) !== null;

/** Waits until every running server serves and has these voters. */
export async function untilVoters(
  ensemble: ScriptedEnsemble,
  voters: readonly number[],
): Promise<void> {
  await ensemble.until(
    () => ensemble.running.every((sid) => votersOf(ensemble, sid).join() === voters.join()),
    `every server counts [${voters.join(', ')}] as the voters`,
  );
  await ensemble.untilServing();
}
