/** Key stores and trust stores for TLS between the servers of an ensemble on this machine. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Identity, issue } from '../../unit/platform/node/tls/certificates.ts';
import { HOST } from './serverProcess.ts';

/**
 * Writes the stores of one server that trusts `authority`, and returns its lines for `zoo.cfg`.
 * Unless `isTrusted`, its own certificate is self-signed.
 */
export function writeQuorumStores(
  folder: string,
  authority: Identity,
  isTrusted = true,
): readonly string[] {
  // Java looks up the name of an IP address, and expects that name.
  const hosts = [HOST, 'localhost'];
  const { key, cert } = issue('server', { hosts, ...(isTrusted && { issuer: authority }) });
  const [keyStore, trustStore] = [join(folder, 'server.pem'), join(folder, 'ca.pem')];
  writeFileSync(keyStore, key + cert);
  writeFileSync(trustStore, authority.cert);
  return [
    'sslQuorum=true',
    `ssl.quorum.keyStore.location=${keyStore}`,
    `ssl.quorum.trustStore.location=${trustStore}`,
  ];
}
