/** Decides which of a server's connections use TLS, from its configuration. */

import { once } from 'node:events';
import type { Socket } from 'node:net';
import type { TlsSettings } from '../../../core/config/tlsSettings.ts';
import type { TransportSecurity } from '../tcpNetwork.ts';
import type { Handshake } from './handshakeConnection.ts';
import { TlsEndpoint } from './tlsEndpoint.ts';

/** The first byte of a TLS handshake. No valid ZooKeeper connection starts with it. */
const HANDSHAKE_RECORD = 0x16;

/** Loads the stores. Throws a `ConfigError` if one cannot be used. */
export function serverSecurity(
  settings: TlsSettings,
  warn: (message: string) => void,
): TransportSecurity {
  let client = settings.client === null ? null : new TlsEndpoint(settings.client, warn);
  const quorum = settings.quorum === null ? null : new TlsEndpoint(settings.quorum, warn);
  return {
    accepting(port) {
      if (port !== 'client') return quorum && acceptHandshake(quorum, settings.portUnification);
      return settings.clientPortUnification ? client && acceptHandshake(client, true) : null;
    },
    acceptingSecureClients() {
      client ??= new TlsEndpoint(settings.readClient(), warn);
      return acceptHandshake(client, false);
    },
    connecting(host) {
      if (quorum === null || !settings.sslQuorum) return null;
      return {
        timeoutMs: quorum.settings.handshakeTimeoutMs,
        run: (socket) => quorum.connect(socket, host),
      };
    },
  };
}

export function acceptHandshake(endpoint: TlsEndpoint, allowsPlaintext: boolean): Handshake {
  return {
    timeoutMs: endpoint.settings.handshakeTimeoutMs,
    async run(socket) {
      if ((await peekByte(socket)) === HANDSHAKE_RECORD) return endpoint.accept(socket);
      if (allowsPlaintext) return { socket };
      throw new Error('it sent plaintext to a TLS port');
    },
  };
}

/** Returns the first byte and leaves it in the stream. Never settles if the peer sends nothing. */
async function peekByte(socket: Socket): Promise<number | undefined> {
  socket.once('data', (chunk: Buffer) => socket.pause().unshift(chunk));
  const [chunk]: readonly Buffer[] = await once(socket.resume(), 'data');
  return chunk?.[0];
}
