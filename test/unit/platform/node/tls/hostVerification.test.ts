/** Which hosts a certificate names. */

import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { isIssuedFor } from '../../../../../src/platform/node/tls/hostVerification.ts';
import { issue } from './certificates.ts';

test.each([
  ['*.zk-hs', 'ZK-1.zk-hs', true],
  ['zk-*.zk_hs', 'zk-1.zk_hs', true],
  ['zk-1.*.svc', 'zk-1.prod.svc', true],
  ['*.zk-hs', 'zk-hs', false],
  ['*.zk-hs', 'a.b.zk-hs', false],
  ['*.zk-hs', 'a.zk-hs.example', false],
  ['zk*k', 'zk', false],
  ['a, DNS:zk, b', 'zk', false],
  ['a\nCN=zk', 'zk', false],
  ['a + CN=zk', 'zk', false],
])('a certificate for %j names %s: %s', (name, host, isNamed) => {
  for (const { cert } of [issue(name), issue(host, { hosts: ['other', name] })]) {
    expect(isIssuedFor(new X509Certificate(cert), host)).toBe(isNamed);
  }
});
