/** Decides what a reconfiguration does to this server's client ports (`QuorumPeer.processReconfig`). */

import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumServer } from '../config/quorumServer.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Address } from '../ports/network.ts';
import type { ClientAddresses } from '../server/clientPorts.ts';

/**
 * A port follows the server's own line. If the line no longer has it, the port closes, unless it came from
 * `clientPort` or `secureClientPort` at the start. A server that is removed from the ensemble keeps both ports.
 */
export function findClientAddresses(
  current: ClientAddresses,
  config: PeerConfig,
  previous: QuorumVerifier,
  active: QuorumVerifier,
): ClientAddresses {
  const lineIn = (verifier: QuorumVerifier | null): QuorumServer | undefined =>
    config.sid === null ? undefined : verifier?.allMembers.get(config.sid);
  const line = lineIn(active);
  const addressOf = (port: keyof ClientAddresses): Address | null => {
    if (line === undefined || line[port] === lineIn(previous)?.[port]) return current[port];
    const isStatic = config[port] !== null && lineIn(config.quorumVerifier)?.[port] === null;
    return line[port] ?? (isStatic ? current[port] : null);
  };
  return {
    clientAddress: addressOf('clientAddress'),
    secureClientAddress: addressOf('secureClientAddress'),
  };
}
