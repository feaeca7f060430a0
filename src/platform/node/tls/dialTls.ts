/** The connecting side of a TLS handshake, for servers and for the client. */

import { once } from 'node:events';
import { isIP, type Socket } from 'node:net';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { certificateError, explainTlsError, TlsMismatchError } from './tlsErrors.ts';

/** Starts TLS on a connected socket. Rejects if `options` do not accept the server's certificate. */
export async function dialTls(
  socket: Socket,
  host: string,
  options: ConnectionOptions,
): Promise<TLSSocket> {
  // Server name indication does not allow IP addresses.
  const name = isIP(host) === 0 ? { servername: host } : {};
  const secured = connect({ ...name, ...options, host, socket });
  // `once` removes its listener, and an error without a listener would end the process.
  secured.on('error', () => secured.destroy());
  try {
    await once(secured, 'secureConnect');
    return secured;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const code = 'code' in error ? error.code : null;
    if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') throw new TlsMismatchError(error.message);
    if (secured.authorizationError) throw certificateError(secured.authorizationError);
    if (code !== 'ECONNRESET') throw explainTlsError(error);
    throw new Error('it closed the connection; check that this is a TLS port', { cause: error });
  }
}
