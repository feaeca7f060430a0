/**
 * Reads a server's plain and secure client addresses. Each can come from the server's own `server.N` line or from
 * keys of its own, and the two must agree (`QuorumPeerConfig.setupClientPort` and `setupSecureClientPort`).
 */

import type { Address } from '../ports/network.ts';
import { ConfigError } from './configError.ts';
import {
  ANY_IPV4_HOST,
  canonicalHost,
  isHost,
  isWildcardHost,
  joinHostPort,
  portOf,
} from './hostPort.ts';
import type { PeerConfig } from './peerConfig.ts';
import type { QuorumServer } from './quorumServer.ts';
import type { Entries } from './tlsSettings.ts';
import { parseIntegerProperty } from './zooCfgKeys.ts';

const PORT_MAX = 65_535;

/** `self` is this server's own line, if it has one. */
export function readClientAddresses(
  cfg: Entries,
  self: QuorumServer | undefined,
): Pick<PeerConfig, 'clientAddress' | 'secureClientAddress'> {
  const clientAddress = readAddress(cfg, 'clientPort', self?.clientAddress ?? null);
  const secureClientAddress = readSecureAddress(cfg, self);
  if (secureClientAddress !== null && portOf(clientAddress) === portOf(secureClientAddress)) {
    const entry = cfg.get('secureClientPort') ?? cfg.get(`server.${self?.sid}`);
    throw new ConfigError(
      entry?.line ?? null,
      `secureClientPort=${portOf(secureClientAddress)}: secureClientPort must differ from the plain client port; to serve both on one port, set client.portUnification=true`,
    );
  }
  return { clientAddress, secureClientAddress };
}

/**
 * A reconfiguration can put a secure port into the line of a server that has no key store. That server must still
 * start, because the ensemble may need its vote.
 */
function readSecureAddress(cfg: Entries, self: QuorumServer | undefined): Address | null {
  const address = readAddress(cfg, 'secureClientPort', self?.secureClientAddress ?? null);
  const isRequested = (cfg.get('secureClientPort') ?? cfg.get('ssl.keyStore.location')) !== null;
  if (address === null || isRequested) return address;
  const key = `server.${self?.sid}`;
  const message = `the secure client port ${address} of ${key} stays closed, because ssl.keyStore.location is not set`;
  cfg.warn(cfg.get(key)?.line ?? null, key, message);
  return null;
}

function readAddress(
  cfg: Entries,
  portKey: 'clientPort' | 'secureClientPort',
  lineAddress: Address | null,
): Address | null {
  const portEntry = cfg.get(portKey);
  const hostEntry = cfg.get(`${portKey}Address`);
  if (portEntry === null) {
    if (hostEntry === null) return lineAddress;
    throw new ConfigError(hostEntry.line, `${hostEntry.key} is set, but ${portKey} is not; add it`);
  }
  const isSecure = portKey === 'secureClientPort';
  const port = parseIntegerProperty(portEntry, isSecure ? 1 : 0, PORT_MAX);
  // 0 means any free port, which the one in the server's line satisfies.
  if (port === 0 && lineAddress !== null) return lineAddress;
  if (isSecure && hostEntry !== null && !isHost(hostEntry.value)) {
    const { line, key, value } = hostEntry;
    throw new ConfigError(line, `${key}=${value}: expected a host name or IP address`);
  }
  const host = hostEntry === null ? ANY_IPV4_HOST : canonicalHost(hostEntry.value);
  const address = joinHostPort(host, port);
  if (lineAddress === null) return address;
  const agrees = isWildcardHost(host) ? portOf(lineAddress) === port : lineAddress === address;
  if (agrees) return lineAddress;
  throw new ConfigError(
    portEntry.line,
    `${portKey} sets the client address to ${address}, but this server's own line says ${lineAddress}; remove ${portKey}`,
  );
}
