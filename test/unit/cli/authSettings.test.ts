/** JAAS files and authentication settings, as `tabkeeper server` and `tabkeeper ensemble` read them. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { readEnsembleSettings } from '../../../src/cli/ensembleSettings.ts';
import { readConfig, standaloneConfig } from '../../../src/cli/serverConfig.ts';
import { requiredSchemes } from '../../../src/core/config/authConfig.ts';
import { Ensemble } from '../../../src/testing/ensemble.ts';

const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-jaas-'));
afterAll(() => rmSync(folder, { recursive: true }));

const JAAS_FILE = join(folder, 'jaas.conf');
const DIGEST = 'org.apache.zookeeper.server.auth.DigestLoginModule';
const KERBEROS = 'com.sun.security.auth.module.Krb5LoginModule';
const ALL_SECTIONS = `
Server { ${DIGEST} required user_alice="hunter2"; };
QuorumServer { ${DIGEST} required user_zk="hunter2"; };
QuorumLearner { ${DIGEST} required username="zk" password="hunter2"; };`;
const QUORUM_KEYS = ['enableSasl', 'learnerRequireSasl', 'serverRequireSasl'].map(
  (key) => `quorum.auth.${key}`,
);
const QUORUM_LINES = QUORUM_KEYS.map((key) => `${key}=true`).join('\n');

function read(lines: string, jaas: string | Buffer | null = null, flags = '') {
  const file = join(folder, 'zoo.cfg');
  writeFileSync(file, `dataDir=/data\n${lines}`);
  if (jaas === null) return readConfig(file, { JVMFLAGS: flags });
  writeFileSync(JAAS_FILE, jaas);
  return readConfig(file, {
    JVMFLAGS: `-Djava.security.auth.login.config="${JAAS_FILE}" ${flags}`,
  });
}

describe('a JAAS file', () => {
  const text = `/* Users
   of this ensemble */
KafkaServer { ${KERBEROS} required useKeyTab=true keyTab="\${unset}"; };

"Server" { // clients
  ${DIGEST} REQUIRED
    user_plain=word
    user_single = 'a "b" // c'
    user_escapes="q\\"\\\\\\t\\101\\z"
    "user_a@b"="\${my.secret}!"
    user_zoë="; } /* $x";
  org.apache.kafka.common.security.plain.PlainLoginModule optional user_kafka="";
};
`;
  const crlf = `\uFEFF${text.replaceAll('\n', '\r\n')}`;

  test.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte order mark and CRLF', Buffer.from(crlf)],
    ['UTF-16', Buffer.from(crlf, 'utf16le')],
    ['Latin-1', Buffer.from(text, 'latin1')],
  ])('may have comments, quotes, escapes, properties and foreign sections in %s', (_, bytes) => {
    expect(read('', bytes, '-Dmy.secret=$1').config.jaas).toEqual({
      Server: {
        user_plain: 'word',
        user_single: 'a "b" // c',
        user_escapes: 'q"\\\tAz',
        'user_a@b': '$1!',
        user_zoë: '; } /* $x',
        user_kafka: '',
      },
    });
  });

  test.each([
    ['user_a="hunter2"\n};', 3, 'expected ; after the last option'],
    ['user_a="hunter2";\n}', 4, 'expected ; after the }'],
    ['user_a="hunter2";\n', 3, 'or } to end the section'],
    ['user_a="hunter2";\nuser_b="hunter2";\n};', 4, 'only its last option ends with ;'],
    ['user_a="hunter2;\n};', 3, 'a quoted value does not end'],
    ['user_a=top hunter2;\n};', 3, 'expected = after'],
    ['user_a=hunter2!;\n};', 3, 'needs quotes'],
    ['user_a=“hunter2”;\n};', 3, 'curly quotes'],
    ['user_a=;\n};', 3, 'expected a value'],
    ['# hunter2\n;};', 3, 'comments start with //'],
    ['/* hunter2\n;};', 3, 'comment does not end'],
    ['user_a="${hunter2}";\n};', 3, 'the value of user_a refers to a ${property} that is not set'],
    [';};\nServer {};', 4, 'section Server appears twice'],
    [`;\n${KERBEROS} required;};`, 4, 'uses Kerberos, which is not supported'],
    [';\ncom.example.Ldap required;};', 4, 'an unknown login module'],
  ])(
    'that is broken is reported with its line and without the password: %j',
    (rest, line, cause) => {
      const attempt = () => read('', `Server {\r\n${DIGEST} required\r\n${rest}`);
      expect(attempt).toThrow(`${JAAS_FILE}, line ${line}: `);
      expect(attempt).toThrow(cause);
      expect(attempt).not.toThrow('hunter2');
    },
  );

  test('that is missing stops the server', () => {
    expect(() => read('', null, '-Djava.security.auth.login.config=/no/jaas.conf')).toThrow(
      'the JAAS file /no/jaas.conf cannot be read',
    );
  });
});

describe('the authentication settings', () => {
  test('are read without warnings', () => {
    const lines = `${QUORUM_LINES}
authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
quorum.auth.learner.loginContext=QuorumLearner
enforce.auth.enabled=true
enforce.auth.schemes=sasl, digest
superUser=alice
audit.enable=false`;
    const { config, warnings } = read(
      lines,
      ALL_SECTIONS,
      '-Dzookeeper.superUser.2=bob -Dzookeeper.fips-mode=false',
    );
    expect(warnings).toEqual([]);
    expect(config).toMatchObject({
      quorumServerRequireSasl: true,
      hasSaslProvider: true,
      enforceAuthSchemes: ['sasl', 'digest'],
      saslSuperUsers: ['bob', 'alice'],
    });
  });

  test.each([
    ['quorum.auth.kerberos.servicePrincipal=zk/_HOST', 'Kerberos is not supported'],
    ['kerberos.removeHostFromPrincipal=true', 'Kerberos is not supported'],
    ['authProvider.1=com.example.Provider', 'cannot load Java classes'],
    ['DigestAuthenticationProvider.enabled=false', 'cannot apply'],
    ['DigestAuthenticationProvider.digestAlg=SHA3-256', 'cannot apply'],
    ['ensembleAuthName=prod', 'cannot apply'],
    ['audit.enable=true', 'there is no audit log'],
    ['quorum.auth.enableSASL=true', 'write quorum.auth.enableSasl'],
    ['zookeeper.sessionRequireClientSASLAuth=true', 'write sessionRequireClientSASLAuth'],
    ['superuser=alice', 'write superUser'],
    ['enforce.auth.enable=true', 'there is no such key'],
    ['quorum.auth.enableSasl=yes', 'expected true or false'],
    ['quorum.auth.learnerRequireSasl=true', 'also needs quorum.auth.enableSasl=true'],
    [
      'quorum.auth.serverRequireSasl=true\nquorum.auth.enableSasl=true',
      'also needs quorum.auth.learnerRequireSasl',
    ],
    ['quorum.auth.enableSasl=true', 'also needs a JAAS file'],
    ['sessionRequireClientSASLAuth=true', 'also needs a JAAS file'],
    ['enforce.auth.enabled=true', 'also needs enforce.auth.schemes'],
    ['enforce.auth.schemes=ldap\nenforce.auth.enabled=true', 'the enabled schemes are digest, ip'],
  ])('stop the server for %j', (lines, message) => {
    expect(() => read(lines)).toThrow(/^line 2: /);
    expect(() => read(lines)).toThrow(message);
  });

  test.each([
    [`${QUORUM_LINES}\nfips-mode=true`, 'fips-mode=true forbids DIGEST-MD5'],
    [
      `${QUORUM_LINES}\nquorum.auth.learner.saslLoginContext=Server`,
      'a section Server with a username and a password',
    ],
    ['sasl.serverconfig=Clients', 'a section Clients'],
  ])('stop the server if they do not fit the JAAS file: %j', (lines, message) => {
    expect(() => read(lines, ALL_SECTIONS)).toThrow(message);
  });

  test('keep passwords out of errors and warnings', () => {
    expect(() => read('DigestAuthenticationProvider.superDigest=super:hunter2')).toThrow(
      /^(?!.*hunter2).*expected user:/,
    );
    const { warnings } = read('SASLAuthenticationProvider.superPassword="hunter2"');
    expect(warnings).toHaveLength(1);
    expect(JSON.stringify(warnings)).not.toContain('hunter2');
  });
});

test('a test ensemble takes the same settings from --set and JVMFLAGS', async () => {
  writeFileSync(JAAS_FILE, ALL_SECTIONS);
  const flags = [...QUORUM_KEYS, 'sessionRequireClientSASLAuth'].map(
    (key) => [key, 'true'] as const,
  );
  const { settings, warnings } = readEnsembleSettings(flags, {
    JVMFLAGS: `-Djava.security.auth.login.config="${JAAS_FILE}"`,
  });
  expect(warnings).toEqual([]);
  const ensemble = await Ensemble.start({ servers: 3, settings });
  onTestFinished(() => ensemble.close());
  const sasl = { username: 'alice', password: 'hunter2' };
  await expect(ensemble.connect({ sasl: { ...sasl, password: 'x' } })).rejects.toThrow(
    /SASL authentication failed/,
  );
  const zk = await ensemble.connect({ sasl });
  expect(await zk.create('/a')).toBe('/a');
});

test('a test ensemble reads the setting jaasFile, and refuses what it cannot apply', async () => {
  writeFileSync(JAAS_FILE, ALL_SECTIONS);
  const ensemble = await Ensemble.start({ settings: { jaasFile: JAAS_FILE } });
  onTestFinished(() => ensemble.close());
  const zk = await ensemble.connect({ sasl: { username: 'alice', password: 'hunter2' } });
  expect(await zk.whoAmI()).toContainEqual({ authScheme: 'sasl', user: 'alice' });
  expect(() => readEnsembleSettings([], { zookeeper_audit_enable: 'true' })).toThrow(
    'cannot apply',
  );
});

describe('a security setting under a name that the server would ignore', () => {
  const args = { clientPort: 2181, dataDir: '/data', tickTime: null, maxClientCnxns: null };

  test.each([
    [{ JVMFLAGS: '-Denforce.auth.enabled=true' }, 'write -Dzookeeper.enforce.auth.enabled'],
    [{ SERVER_JVMFLAGS: '-DsslQuorum=true' }, 'write -Dzookeeper.sslQuorum'],
    [{ JVMFLAGS: '-Dssl.crl=true' }, 'write -Dzookeeper.ssl.crl'],
    [{ JVMFLAGS: '-DZookeeper.sessionRequireClientSASLAuth=true' }, 'write -Dzookeeper.session'],
    [{ JVMFLAGS: '-DQuorum.auth.enableSasl=true' }, 'write -Dquorum.auth.enableSasl'],
    [{ ZOOKEEPER_SSLQUORUM: 'true' }, 'write zookeeper_sslQuorum'],
    [{ ZOOKEEPER_SECURE_CLIENT_PORT: '2281' }, 'write zookeeper_secureClientPort'],
    [{ ZOOKEEPER_AUDIT_ENABLE: 'true' }, 'there is no audit log'],
  ])('stops a server and a test ensemble: %j', (environment, message) => {
    expect(() => standaloneConfig(args, environment)).toThrow(message);
    expect(() => readEnsembleSettings([], environment)).toThrow(message);
  });

  test('stops the server if it restricts a monitoring port that is open', () => {
    const flags = '-Dadmin.enableServer=false';
    expect(read('', null, flags).monitoring.admin).toBeNull();
    expect(() => read('admin.enableServer=true', null, flags)).toThrow(
      'write -Dzookeeper.admin.enableServer',
    );
  });

  test('is told apart from the settings of other programs, and from one that is off', () => {
    const environment = {
      SSL_CERT_FILE: '/ca.pem',
      SUPERUSER: 'postgres',
      KERBEROS_REALM: 'EXAMPLE.COM',
      ZOOKEEPER_HOME: '/zk',
      ZOOKEEPER_SSL_QUORUM: 'false',
      JVMFLAGS: '-Djavax.net.ssl.trustStore=/t -Dssl.KeyManagerFactory.algorithm=PKIX',
    };
    expect(standaloneConfig(args, environment).warnings).toEqual([]);
    expect(readEnsembleSettings([], environment).warnings).toEqual([]);
  });
});

test.each([
  { secureClientAddress: '127.0.0.1:0' },
  { sslQuorum: true },
  { 'enforce.auth.enabled': true },
])('a test ensemble refuses the setting %j instead of running unprotected', async (setting) => {
  const started = Ensemble.start({ settings: { snapCount: 100, ...setting } });
  await expect(started.then((ensemble) => ensemble.close())).rejects.toThrow(
    /has no TLS|settings has no option/,
  );
});

describe('requireClientAuthScheme=sasl', () => {
  const LINE = 'requireClientAuthScheme=sasl';
  const ENFORCE = 'enforce.auth.enabled=true\nenforce.auth.schemes';

  test.each([
    [LINE, ''],
    [`${LINE}\nsessionRequireClientSASLAuth=false`, ''],
    [`${LINE}\n${ENFORCE}=digest`, ''],
    [`zookeeper.${LINE}`, ''],
    ['', `-Dzookeeper.${LINE}`],
  ])('stops the server if nothing enforces it: %j %s', (lines, flags) => {
    expect(() => read(lines, ALL_SECTIONS, flags)).toThrow('set sessionRequireClientSASLAuth=true');
  });

  test.each(['sessionRequireClientSASLAuth=true', `${ENFORCE}=sasl`])('starts with %j', (lines) => {
    expect(requiredSchemes(read(`${LINE}\n${lines}`, ALL_SECTIONS).config)).toEqual(['sasl']);
  });
});
