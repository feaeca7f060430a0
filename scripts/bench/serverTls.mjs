/** The certificate and settings for an ensemble that uses mutual TLS with its clients and between its servers. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../setup/programs.mjs';

/**
 * Issues one self-signed certificate, which every server and client presents and trusts. Returns the lines for
 * zoo.cfg as `settings`, and the options for `tls.connect` as `client`.
 */
export function createTls(folder) {
  const [keyFile, certFile, keyStore] = ['key', 'cert', 'store'].map((name) =>
    join(folder, `${name}.pem`),
  );
  const request = [
    ...['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '1', '-subj', '/CN=bench'],
    ...['-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'],
    ...['-keyout', keyFile, '-out', certFile],
  ];
  run('openssl', request, {});
  const [key, cert] = [keyFile, certFile].map((file) => readFileSync(file, 'utf8'));
  writeFileSync(keyStore, key + cert);
  const settings = [
    'sslQuorum=true',
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    ...['ssl', 'ssl.quorum'].flatMap((prefix) => [
      `${prefix}.keyStore.location=${keyStore}`,
      `${prefix}.trustStore.location=${certFile}`,
    ]),
  ];
  return { settings, client: { key, cert, ca: cert } };
}
