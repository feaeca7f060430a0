/** The TLS settings of `zoo.cfg`. */

import { expect, test } from 'vitest';
import { parseZooCfg } from '../../../../src/core/config/zooCfg.ts';

const stores = (prefix: string): readonly string[] => [
  `${prefix}.keyStore.location=key.p12`,
  `${prefix}.trustStore.location=trust.p12`,
];
const SECURE = [
  'secureClientPort=2281',
  ...stores('ssl'),
  'sslQuorum=true',
  ...stores('ssl.quorum'),
];

const parse = (...lines: readonly string[]) => parseZooCfg(['dataDir=/data', ...lines].join('\n'));

test('a usual file needs no plain port, causes no warning, and has ZooKeeper’s defaults', () => {
  const { config, tls, warnings } = parse(
    ...SECURE,
    'serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory',
    'authProvider.x509=org.apache.zookeeper.server.auth.X509AuthenticationProvider',
    'ssl.keyStore.type=pkcs12',
    'ssl.crl=false',
  );
  expect(warnings).toEqual([]);
  expect(config).toMatchObject({ clientAddress: null, secureClientAddress: '0.0.0.0:2281' });
  const common = { clientAuth: 'need', verifiesServerHost: true, handshakeTimeoutMs: 5_000 };
  expect(tls.client).toMatchObject({
    ...common,
    verifiesClientHost: false,
    allowsReverseDns: false,
  });
  expect(tls.quorum).toMatchObject({ ...common, verifiesClientHost: true, allowsReverseDns: true });
});

test.each([
  ['ssl.crl=true', 'revocation checks (CRL and OCSP) are not implemented'],
  ['ssl.quorum.ocsp=TRUE', 'revocation checks (CRL and OCSP) are not implemented'],
  ['ssl.context.supplier.class=a.B', 'Java classes cannot be loaded'],
  ['ssl.authProvider=custom', 'only x509 is supported'],
  ['ssl.quorum.keyStore.type=BCFKS', 'this store type is not supported'],
  ['ssl.enabledProtocols=TLSv1.1', 'only TLSv1.2 and TLSv1.3 are supported'],
  ['ssl.clientAuth=true', 'expected none, want or need'],
  ['ssl.somethingNew=true', 'is not a TLS setting that this server implements'],
  ['ssl.cipherSuites=x', 'did you mean ssl.ciphersuites?'],
  ['ssl.quorum.trustStore.location=', 'ssl.quorum.trustStore.location is not set'],
  ['sslQuorum=yes', 'expected true or false'],
  ['clientPort=2281', 'secureClientPort must differ from the plain client port'],
])('%s stops the server', (line, message) => {
  expect(() => parse(...SECURE, line)).toThrow(message);
});

test.each([
  ['ssl.quorum=true', 'did you mean sslQuorum?'],
  ['Zookeeper.sslQuorum=true', 'did you mean sslQuorum?'],
  ['sslquorum=true', 'did you mean sslQuorum?'],
  ['zookeeper.secureClientPort=2281', 'did you mean secureClientPort?'],
  ['secureClientPortAddress=127.0.0.1', 'secureClientPort is not; add it'],
  ['sslQuorum=true', 'ssl.quorum.keyStore.location is not set'],
])('%s alone does not start a server without TLS', (line, message) => {
  expect(() => parse('clientPort=2181', line)).toThrow(message);
});

test('stores that nothing uses cause a warning', () => {
  expect(parse('clientPort=2181', ...stores('ssl.quorum')).warnings).toMatchObject([
    { line: 3, message: expect.stringContaining('has no effect without sslQuorum=true') },
  ]);
});

test('protocol is the only version for clients, and the newest between servers', () => {
  const { tls } = parse(...SECURE, 'ssl.protocol=TLSv1.3', 'ssl.quorum.protocol=TLSv1.3');
  expect([tls.client?.versions, tls.quorum?.versions]).toEqual([
    ['TLSv1.3'],
    ['TLSv1.2', 'TLSv1.3'],
  ]);
  const listed = parse(...SECURE, 'ssl.protocol=TLSv1.3', 'ssl.enabledProtocols=TLSv1.1, TLSv1.2');
  expect(listed.tls.client?.versions).toEqual(['TLSv1.2']);
});

test('a password appears in no warning, error or PeerConfig', () => {
  const { config, warnings } = parse(...SECURE, 'ssl.keyStore.password="hunter2"');
  expect(warnings).toMatchObject([{ message: expect.stringContaining('remove the quotes') }]);
  expect(JSON.stringify([config, warnings])).not.toContain('hunter2');
  expect(() => parse(...SECURE, 'ssl.keystore.password=hunter2')).toThrow(
    /^(?!.*hunter2).*did you mean/,
  );
});

const parseMember = (ending: string, ...lines: readonly string[]) =>
  parseZooCfg(
    [
      'dataDir=/data\ninitLimit=5\nsyncLimit=5',
      `server.1=a:1:2${ending}`,
      'server.2=b:1:2\nserver.3=c:1:2',
      ...lines,
    ].join('\n'),
    { myid: '1', dynamicConfig: null },
  );

test('the secure port can come from the server’s own line, and secureClientPort must agree with it', () => {
  const { config, tls, warnings } = parseMember(';;a:2281', ...stores('ssl'));
  expect(config).toMatchObject({
    clientAddress: null,
    secureClientAddress: 'a:2281',
    x509Enabled: true,
  });
  expect([tls.client?.clientAuth, warnings]).toEqual(['need', []]);
  const withPort = (port: number) =>
    parseMember(';;a:2281', ...stores('ssl'), `secureClientPort=${port}`);
  expect(withPort(2281).config.secureClientAddress).toBe('a:2281');
  expect(() => withPort(2282)).toThrow("this server's own line says a:2281");
  expect(() => parseMember(';2281;2281', ...stores('ssl'))).toThrow('must differ');
});

test('a server without a key store starts although its line has a secure port, which stays closed', () => {
  const { config, warnings } = parseMember(';2181;2281');
  expect(config).toMatchObject({ clientAddress: '0.0.0.0:2181', secureClientAddress: null });
  expect(warnings).toMatchObject([{ message: expect.stringContaining('stays closed') }]);
  expect(() => parseMember(';2181;2281', 'secureClientPort=2281')).toThrow(
    'ssl.keyStore.location is not set',
  );
});
