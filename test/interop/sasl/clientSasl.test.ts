/** Each client's SASL login has the same outcome on a Tabkeeper server as on an Apache one. */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import {
  connect,
  CREATOR_ALL_ACL,
  ErrorCode,
  type SaslCredentials,
} from '../../../src/platform/node/client.ts';
import { javaCommand } from '../frame/apache.ts';
import { mixedEnsemble } from '../frame/ensemble.ts';
import type { Kind } from '../frame/serverProcess.ts';
import { jaasFlags, temporaryFolder } from './jaasFiles.ts';

const KAZOO = fileURLToPath(new URL('kazoo_sasl.py', import.meta.url));
const ALICE = { username: 'alice', password: 'secret' };
const WRONG = { ...ALICE, password: 'guess' };
/** The name is hashed as Latin-1 and the password as UTF-8. */
const ZOE = { username: 'zoë', password: '密码🔑' };

/** Starts a standalone server and returns its address. */
async function startServer(kind: Kind, config: readonly string[] = []): Promise<string> {
  const ensemble = await mixedEnsemble(
    { 1: kind },
    {
      config: [
        'authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
        ...config,
      ],
      jvmFlags: jaasFlags({ Server: 'user_alice="secret" user_admin="root" "user_zoë"="密码🔑"' }),
      startOrder: [1],
    },
  );
  return ensemble.server(1).clientAddress;
}

/** Resolves with both outputs, whatever the exit code. */
const run = ([program = '', ...args]: readonly string[]): Promise<string> =>
  new Promise((resolve) => {
    execFile(program, args, { timeout: 60_000 }, (_, stdout, stderr) => resolve(stdout + stderr));
  });

function zkCli(address: string, { username, password }: SaslCredentials): Promise<string> {
  const jvmFlags = jaasFlags({ Client: `username="${username}" password="${password}"` });
  const java = javaCommand('org.apache.zookeeper.ZooKeeperMain', temporaryFolder(), {
    jvmFlags,
    logLevel: 'OFF',
  });
  return run([...java, '-server', address, 'whoami']);
}

const kazoo = async (address: string, { username, password }: SaslCredentials): Promise<string> =>
  (await run(['/usr/bin/python3', KAZOO, address, username, password])).trim();

async function expectOurClientWorks(address: string): Promise<void> {
  await using zoe = await connect(address, { sasl: ZOE });
  await zoe.create('/own', null, { acl: CREATOR_ALL_ACL });
  expect((await zoe.getACL('/own')).acl?.map(({ id }) => id)).toEqual([
    { scheme: 'sasl', id: 'zoë' },
  ]);
  await using alice = await connect(address, { sasl: ALICE });
  await expect(alice.getData('/own')).rejects.toMatchObject({ code: ErrorCode.NoAuth });
  await using admin = await connect(address, { sasl: { username: 'admin', password: 'root' } });
  await admin.getData('/own');
  const schemes = (await admin.whoAmI()).map(({ authScheme, user }) => `${authScheme}:${user}`);
  expect(schemes.sort()).toEqual(['ip:127.0.0.1', 'sasl:admin', 'super:']);
  await expect(connect(address, { sasl: WRONG })).rejects.toMatchObject({
    code: ErrorCode.AuthFailed,
  });
  await using anonymous = await connect(address);
  await expect(anonymous.exists('/')).rejects.toMatchObject({
    code: ErrorCode.SessionClosedRequireSaslAuth,
  });
}

describe.each(['tabkeeper', 'apache'] as const)('on %s', (kind) => {
  test('our client authenticates when SASL is required', async () => {
    await expectOurClientWorks(
      await startServer(kind, ['sessionRequireClientSASLAuth=true', 'superUser=admin']),
    );
  });

  test("Java's client and kazoo log in, and fail with a wrong password", async () => {
    const address = await startServer(kind);
    expect(await zkCli(address, ALICE)).toContain('sasl: alice');
    const refused = await zkCli(address, WRONG);
    expect(refused).toContain('AuthFailed');
    expect(refused).not.toContain('sasl: alice');
    expect(await kazoo(address, ALICE)).toBe('sasl alice');
    expect(await kazoo(address, WRONG)).toBe('AuthFailedError');
  });
});
