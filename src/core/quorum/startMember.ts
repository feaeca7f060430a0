/**
 * Starts an ensemble member and creates its client port, which outlives the roles. It is separate
 * from `quorumPeerMain` so that the browser bundle, whose servers are always members, leaves out
 * the standalone server.
 */

import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { World } from '../ports/world.ts';
import { versionText } from '../server/fourLetterWords.ts';
import { ServerCnxnFactory } from '../server/serverCnxnFactory.ts';
import type { Sid } from '../wire/ids.ts';
import { QuorumPeer } from './quorumPeer.ts';
import type { MonitoredPeer, PeerOptions } from './runningPeer.ts';

export const RELEASE = versionText('4.0.0', '2027-01-10 00:00 UTC');

export interface MemberIdentity {
  readonly sid: Sid;
  readonly verifier: QuorumVerifier;
}

export function startMember(
  config: PeerConfig,
  { sid, verifier }: MemberIdentity,
  world: World,
  options: PeerOptions,
): MonitoredPeer & Pick<QuorumPeer, 'learnConfig' | 'listLastSent'> {
  const cnxnFactory = newCnxnFactory(config, world, options);
  const peer = new QuorumPeer(config, sid, verifier, world, cnxnFactory, options.configStore);
  peer.start();
  return peer;
}

export function newCnxnFactory(
  config: PeerConfig,
  world: World,
  options: PeerOptions,
): ServerCnxnFactory | null {
  const { clientAddress, secureClientAddress } = config;
  const { maxClientCnxns, fourLetterWordWhitelist, dataDir, dataLogDir } = config;
  // A reconfiguration can open a port later.
  if (clientAddress === null && secureClientAddress === null && !config.reconfigEnabled)
    return null;
  return new ServerCnxnFactory(world, {
    clientAddress,
    secureClientAddress,
    maxClientCnxns,
    // Read-only clients use `isro` to look for a read-write server.
    fourLetterWordWhitelist: config.readOnlyModeEnabled
      ? [...fourLetterWordWhitelist, 'isro']
      : fourLetterWordWhitelist,
    wordPolicy: config.wordPolicy,
    version: RELEASE,
    dataDir,
    dataLogDir,
    environment: options.environment,
    fileDescriptors: options.fileDescriptors,
  });
}
