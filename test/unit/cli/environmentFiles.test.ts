/** Security settings in `java.env`, and in the variables of other start scripts and of container images. */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readEnsembleSettings } from '../../../src/cli/ensembleSettings.ts';
import { readConfig } from '../../../src/cli/serverConfig.ts';

const KEY = '-Dzookeeper.sessionRequireClientSASLAuth';
const SASL = `${KEY}=true`;

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tabkeeper-env-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function read(files: Record<string, string>, environment = {}, lines = '') {
  const all = {
    'zoo.cfg': `dataDir=/data\n${lines}`,
    'jaas.conf':
      'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_a=b; };',
    'other.sh': `JVMFLAGS=${SASL}`,
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  return readConfig(join(folder, 'zoo.cfg'), {
    java_security_auth_login_config: join(folder, 'jaas.conf'),
    ...environment,
  });
}

const requiresSasl = (...args: Parameters<typeof read>): boolean =>
  read(...args).config.sessionRequireClientSASLAuth;

test.each([
  `SERVER_JVMFLAGS="-Xmx1g ${SASL}"`,
  `\ufeff# it's on\r\n\r\nexport JVMFLAGS='${SASL}' # really\r\n`,
  `ON=true; A="${KEY}=\${ON}"\nJVMFLAGS="$JVMFLAGS \\\n  $A"\nJVMFLAGS+=" -Xmx1g"\nexport JVMFLAGS`,
  `JVMFLAGS="\${UNSET:-${SASL}}"`,
  `JVMFLAGS="-Xloggc:gc-$(date +"%F %T").log -Xmx$((2 * (1 + 1)))g ${SASL}"`,
  `if [ -d /x ]; then GC=-XX:+UseG1GC; JVMFLAGS="$JVMFLAGS -Xmx1g"; fi\nJVMFLAGS="$GC ${SASL}"`,
  `: \${SERVER_JVMFLAGS:=${SASL}}`,
  `: "\${SERVER_JVMFLAGS=-Xmx1g ${SASL}}"`,
  `typeset -x SERVER_JVMFLAGS=${SASL}`,
  '. "$ZOOCFGDIR/java.env"\nsource $ZOOCFGDIR/other.sh',
])('java.env is applied: %j', (text) => {
  expect(requiresSasl({ 'java.env': text })).toBe(true);
});

test.each([
  `# JVMFLAGS=${SASL}`,
  `JVMFLAGS=-Xmx1g; : \${JVMFLAGS:=${SASL}}`,
  `CLIENT_JVMFLAGS=${SASL}`,
  `JVMFLAGS=${SASL}\nunset JVMFLAGS`,
  `JVMFLAGS=${SASL}\nJVMFLAGS=`,
])('java.env sets nothing for the server: %j', (text) => {
  expect(read({ 'java.env': text })).toMatchObject({
    config: { sessionRequireClientSASLAuth: false },
    warnings: [],
  });
});

test.each([
  [`if true; then JVMFLAGS=${SASL}; fi`, KEY],
  [`[ -f x ] && A=${SASL}; JVMFLAGS=$A`, KEY],
  [`case $A in a) ON=true;; esac; JVMFLAGS=${KEY}=$ON`, KEY],
  [`function f { JVMFLAGS=${SASL}; }`, KEY],
  [`JVMFLAGS=(-Xmx1g ${SASL})`, KEY],
  [`JVMFLAGS=-Xmx1g ${SASL}`, KEY],
  [`JVMFLAGS="${SASL}`, KEY],
  [`JVMFLAGS=${KEY}=\`cat on\``, KEY],
  ['JVMFLAGS="$(cat flags)"', 'JVMFLAGS'],
  ['. "$(dirname "$0")/other.sh"', 'what this line loads'],
])('java.env stops the server if it needs a shell: %j', (text, subject) => {
  expect(() => read({ 'java.env': `#!/bin/sh\n${text}` })).toThrow(
    `java.env, line 2: only a shell can work out ${subject},`,
  );
});

test('commands are not run, and an ordinary setting that needs one gets a warning', () => {
  const { warnings } = read({
    'java.env': 'JVMFLAGS=-Dzookeeper.snapCount=$(touch $ZOOCFGDIR/ran)',
  });
  expect(warnings[0]?.message).toContain('line 1: -Dzookeeper.snapCount has no effect');
  expect(existsSync(join(folder, 'ran'))).toBe(false);
});

test.each([
  'true ${JVMFLAGS:=-Dzookeeper.snapCount=5}',
  '[ -f x ] && : ${JVMFLAGS:=-Dzookeeper.snapCount=5}',
  'printf -v JVMFLAGS %s -Dzookeeper.snapCount=5',
  'JVMFLAGS=(-Dzookeeper.snapCount=5)',
])('a setting in a line that is not applied gets a warning: %s', (text) => {
  expect(read({ 'java.env': text }).warnings[0]?.message).toContain('snapCount has no effect');
});

test.each(['zookeeper-env.sh', 'environment'])('%s is read too', (name) => {
  expect(requiresSasl({ [name]: `JAVA_OPTS=${SASL}` })).toBe(true);
});

test('a file does not remove inherited options', () => {
  expect(requiresSasl({ 'java.env': 'JVMFLAGS=-Xmx1g' }, { JVMFLAGS: SASL })).toBe(true);
});

test.each(['KAFKA_OPTS', 'EXTRA_ARGS', 'JAVA_TOOL_OPTIONS', '_JAVA_OPTIONS'])(
  'a server applies %s, and a test ensemble names it',
  (name) => {
    const environment = { [name]: `-name zookeeper ${SASL}` };
    expect(requiresSasl({}, environment)).toBe(true);
    expect(readEnsembleSettings([], environment).warnings).toEqual([
      expect.stringContaining(`${KEY} in ${name} has no effect`),
    ]);
  },
);

test('a file of JVM options is applied', () => {
  expect(
    requiresSasl(
      { options: `# SASL\n${SASL}` },
      { JDK_JAVA_OPTIONS: `"@${join(folder, 'options')}"` },
    ),
  ).toBe(true);
});

test('a security option in a variable that no start script reads is named', () => {
  expect(read({ 'java.env': `JVM_FLAGS=${SASL}` }).warnings[0]?.message).toContain(
    `${KEY} in JVM_FLAGS`,
  );
});

test.each([
  ['ZOOKEEPER_SECURE_CLIENT_PORT', '2281'],
  ['ZOOKEEPER_SSL_KEYSTORE_LOCATION', '/keys.jks'],
  ['ZOOKEEPER_AUTH_PROVIDER_SASL', 'org.apache.zookeeper.server.auth.SASLAuthenticationProvider'],
  ['zookeeper_secure_client_port', '2281'],
  ['JVMFLAGS', '-DsecureClientPort=2281'],
  ['ZOO_TLS_CLIENT_ENABLE', 'yes'],
  ['ZOO_CFG_EXTRA', 'snapCount=5 secureClientPort=2281'],
])('%s=%s stops the server unless zoo.cfg agrees', (name, value) => {
  const lines = `secureClientPort=2281\nssl.keyStore.location=/keys.jks\nssl.clientAuth=none
authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider`;
  expect(read({}, { [name]: value }, lines).warnings).toEqual([]);
  expect(() => read({}, { [name]: value })).toThrow(/secureClientPort|keyStore|authProvider/);
});

test('a variable that contradicts zoo.cfg stops the server', () => {
  expect(() => read({}, { ZOOKEEPER_SSL_QUORUM: 'true' }, 'sslQuorum=false')).toThrow(
    'give sslQuorum the same value',
  );
});
