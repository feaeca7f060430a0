/** The `tls` option of `tabkeeper/client`. */

import { X509Certificate } from 'node:crypto';
import {
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
} from 'node:tls';
import { errorMessage } from '../../../core/base/errors.ts';
import type { TransportSecurity } from '../tcpNetwork.ts';
import { dialTls } from './dialTls.ts';
import { isIssuedFor } from './hostVerification.ts';
import type { TlsOptions } from './tlsOptions.ts';

/** Netty's default, which the Java client uses. The session timeout may end an attempt earlier. */
const HANDSHAKE_TIMEOUT_MS = 10_000;

/** Throws if the option is malformed or its key cannot be loaded. */
export function clientSecurity(tls: true | TlsOptions): TransportSecurity {
  if (tls !== true && (typeof tls !== 'object' || tls === null)) {
    throw new Error('tls must be true, false or an object such as { ca, cert, key }');
  }
  const options = tls === true ? {} : tls;
  const secureContext = loadContext(options);
  const { servername, rejectUnauthorized } = options;
  const connectOptions = {
    secureContext,
    // The Java client accepts names that Node does not, such as `*.zk-hs`.
    checkServerIdentity: (host: string, certificate: PeerCertificate) =>
      isIssuedFor(new X509Certificate(certificate.raw), host)
        ? undefined
        : checkServerIdentity(host, certificate),
    ...(servername === undefined ? {} : { servername }),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
  };
  return {
    accepting: () => null,
    connecting: (host) => ({
      timeoutMs: HANDSHAKE_TIMEOUT_MS,
      run: async (socket) => ({ socket: await dialTls(socket, host, connectOptions) }),
    }),
  };
}

function loadContext({ ca, cert, key, pfx, ...others }: TlsOptions): SecureContext {
  // Node ignores a certificate without a key, which would only show as a refused connection.
  if ((cert === undefined) !== (key === undefined)) {
    throw new Error('tls.cert and tls.key must be given together');
  }
  const contents = {
    ...(ca === undefined ? {} : { ca: [ca].flat().map((one) => checkedPem('ca', one)) }),
    ...(cert === undefined ? {} : { cert: checkedPem('cert', cert) }),
    ...(key === undefined ? {} : { key: checkedPem('key', key) }),
    ...(pfx === undefined ? {} : { pfx: Buffer.from(pfx) }),
  };
  try {
    return createSecureContext({ ...others, ...contents });
  } catch (cause) {
    const message = errorMessage(cause);
    throw new Error(
      /bad decrypt|mac verify failure|bad password|interrupted or cancelled/.test(message)
        ? 'tls.passphrase is wrong or missing'
        : `the tls option cannot be used: ${message}`,
      { cause },
    );
  }
}

/** Node silently ignores a `ca` that is not PEM, such as a file name. */
function checkedPem(name: string, value: string | Uint8Array): string {
  const bytes = Buffer.from(value);
  const text = new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes);
  if (text.includes('-----BEGIN ')) return text;
  throw new Error(`tls.${name} must be the contents of a PEM file, such as readFileSync(path)`);
}
