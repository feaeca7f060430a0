/**
 * Starts a server from its configuration, either standalone or as an ensemble member
 * (`QuorumPeerMain`).
 */

import type { PeerConfig } from '../config/peerConfig.ts';
import { QuorumMaj } from '../config/quorumMaj.ts';
import { QuorumOracleMaj, type Oracle } from '../config/quorumOracleMaj.ts';
import type { World } from '../ports/world.ts';
import { withQuorumSasl } from '../sasl/authenticatingNetwork.ts';
import type { MonitoredPeer, PeerOptions } from './runningPeer.ts';
import { StandalonePeer } from './standalonePeer.ts';
import { type MemberIdentity, newCnxnFactory, startMember } from './startMember.ts';

/** Starts the server. It runs until {@link MonitoredPeer.stop} is called or its disk fails. */
export function startPeer(config: PeerConfig, world: World, options: PeerOptions): MonitoredPeer {
  const member = ensembleOf(config, options);
  if (member !== null) return startMember(config, member, withQuorumSasl(world, config), options);
  const peer = new StandalonePeer(config, world, newCnxnFactory(config, world, options));
  peer.start();
  return peer;
}

/** The server's ensemble, or null if it is standalone (`QuorumPeerConfig.isDistributed`). */
function ensembleOf(
  config: PeerConfig,
  { oracle = DENYING_ORACLE }: PeerOptions,
): MemberIdentity | null {
  const { sid, quorumVerifier: members, standaloneEnabled, oraclePath } = config;
  if (sid === null || members === null) return null;
  if (members.votingMembers.size === 1 && standaloneEnabled) return null;
  const verifier =
    oraclePath !== null && members instanceof QuorumMaj
      ? new QuorumOracleMaj(members, oracle)
      : members;
  return { sid, verifier };
}

/** The default oracle, which never lets a server continue alone. */
const DENYING_ORACLE: Oracle = { grants: () => false };
