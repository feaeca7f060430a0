/** Read-only mode between each implementation's client and the other's server. */

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { connect, CreateMode, ErrorCode } from '../../../src/platform/node/client.ts';
import { javaCommand } from '../frame/apache.ts';
import { withClient } from '../frame/client.ts';
import { mixedEnsemble } from '../frame/ensemble.ts';
import { until } from '../frame/until.ts';
import type { Kind, ServerProcess } from '../frame/serverProcess.ts';

const JAVA_CLIENT = fileURLToPath(new URL('ReadOnlyClient.java', import.meta.url));

/** Servers 1 and 2 of three are running, and `/x` has the data 41. */
async function twoOfThree(kind: Kind) {
  const ensemble = await mixedEnsemble(
    { 1: kind, 2: kind, 3: kind },
    {
      startOrder: [],
      config: ['localSessionsEnabled=true', 'localSessionsUpgradingEnabled=true'],
      jvmFlags: ['-Dreadonlymode.enabled=true'],
    },
  );
  for (const sid of [1, 2]) ensemble.server(sid).start();
  await untilAnswers(ensemble.server(1), 'rw');
  await withClient(ensemble.addresses(1), (client) => client.create('/x', '41'));
  return ensemble;
}

const untilAnswers = (server: ServerProcess, answer: 'ro' | 'rw'): Promise<unknown> =>
  until(`server ${server.sid} answers isro with ${answer}`, async () =>
    (await server.ask('isro')) === answer ? true : null,
  );

test('the Java client reads from a read-only Tabkeeper server, and writes once a quorum returns', async () => {
  const ensemble = await twoOfThree('tabkeeper');
  await ensemble.server(2).stop();
  await untilAnswers(ensemble.server(1), 'ro');

  const { folder } = ensemble.server(1).seat;
  const [java = '', ...args] = javaCommand(JAVA_CLIENT, folder, { logLevel: 'OFF' });
  const child = spawn(java, [...args, ensemble.addresses(1, 2).join(',')], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill());
  const lines: string[] = [];
  for await (const line of createInterface(child.stdout)) {
    lines.push(line);
    if (lines.length === 3) ensemble.server(2).start();
  }
  expect(lines).toEqual(['ConnectedReadOnly', 'read 41', 'NOTREADONLY', 'wrote in a new session']);
});

test('our client reads from a read-only Apache server, and then resumes or opens its session', async () => {
  const ensemble = await twoOfThree('apache');
  const open = async () => {
    const options = { canBeReadOnly: true, sessionTimeoutMs: 60_000, connectTimeoutMs: 60_000 };
    const client = await connect(ensemble.addresses(1).join(','), options);
    onTestFinished(() => void client.close());
    return client;
  };
  const early = await open();
  await early.create('/lock', null, { mode: CreateMode.EPHEMERAL });
  const { sessionId } = early;
  await ensemble.server(2).stop();
  await untilAnswers(ensemble.server(1), 'ro');

  const late = await open();
  for (const client of [early, late]) {
    expect((await client.getData('/x')).data).toEqual(new TextEncoder().encode('41'));
    expect(client.readOnly).toBe(true);
    await expect(client.setData('/x', '42')).rejects.toMatchObject({ code: ErrorCode.NotReadOnly });
  }

  ensemble.server(2).start();
  await Promise.all([early.connected(), late.connected()]);
  await late.setData('/x', '42');
  expect((await late.exists('/lock'))?.ephemeralOwner).toBe(sessionId);
  expect(early.sessionId).toBe(sessionId);
});
