/** Unmodified Kafka brokers on three `tabkeeper server` processes. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { jarFolder, KAFKA_POM } from '../../scripts/setup/mavenJars.mjs';
import { withClient } from '../interop/frame/client.ts';
import { type MixedEnsemble, mixedEnsemble } from '../interop/frame/ensemble.ts';
import { until } from '../interop/frame/until.ts';
import { reservePorts } from '../interop/frame/ports.ts';
import { HOST } from '../interop/frame/serverProcess.ts';

const BROKER_IDS = [0, 1];
const MESSAGES_PER_STEP = 200;

/** Runs Java with Kafka's jars until the test ends. */
function startJava(...args: string[]) {
  const java = ['java', '-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', `${jarFolder(KAFKA_POM)}/*`];
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...java, ...args]);
  const closed = once(child, 'close');
  let logTail = '';
  child.stderr.on('data', (chunk) => (logTail = (logTail + String(chunk)).slice(-8_000)));
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') console.error(`--- ${args.join(' ')}\n${logTail}`);
    child.kill('SIGKILL');
    await closed;
  });
  return { child, closed };
}

function startBroker(id: number, address: string, ensemble: MixedEnsemble) {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-kafka-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'server.properties');
  const settings = [
    `broker.id=${id}`,
    `listeners=PLAINTEXT://${address}`,
    `log.dirs=${join(folder, 'logs')}`,
    `zookeeper.connect=${ensemble.addresses().join(',')}`,
    // Its buffer would take half of the heap.
    'log.cleaner.enable=false',
  ];
  writeFileSync(file, settings.join('\n'));
  return startJava('kafka.Kafka', file).child;
}

test('two brokers keep every message when the ensemble’s leader is killed, and then the partition’s', async () => {
  const ensemble = await mixedEnsemble({ 1: 'tabkeeper', 2: 'tabkeeper', 3: 'tabkeeper' });
  const leader = await ensemble.waitForServing();
  const running = () => ensemble.running.map(({ clientAddress }) => clientAddress);
  const brokerSessions = () =>
    withClient(running(), (zk) =>
      Promise.all(
        BROKER_IDS.map(async (id) => (await zk.exists(`/brokers/ids/${id}`))?.ephemeralOwner),
      ),
    );
  const partitionState = () =>
    withClient(running(), async (zk) => {
      const { data } = await zk.getData('/brokers/topics/numbers/partitions/0/state');
      return JSON.parse(new TextDecoder().decode(data ?? undefined));
    });

  const block = await reservePorts();
  onTestFinished(() => block.release());
  const addresses = BROKER_IDS.map((id) => `${HOST}:${block.ports[id]}`);
  const brokers = addresses.map((address, id) => startBroker(id, address, ensemble));
  await until('both brokers register', async () => !(await brokerSessions()).includes(undefined));
  const sessions = await brokerSessions();

  const client = startJava(join(import.meta.dirname, 'Messages.java'), addresses.join(','));
  const [acknowledged, read]: [number[], number[]] = [[], []];
  createInterface(client.child.stdout).on('line', (line) => {
    const [kind, number] = line.split(' ');
    (kind === 'read' ? read : acknowledged).push(Number(number));
  });
  const moreMessages = () => {
    const wanted = acknowledged.length + MESSAGES_PER_STEP;
    return until(`${wanted} messages are acknowledged`, () => acknowledged.length >= wanted);
  };
  await moreMessages();

  await leader.kill();
  await ensemble.waitForServing();
  await moreMessages();

  // Messages flow without ZooKeeper. A broker's failover needs its session timeouts, watches and writes.
  const { leader: killed } = await partitionState();
  const survivor = 1 - killed;
  brokers[killed]?.kill('SIGKILL');
  await moreMessages();
  expect(await partitionState()).toMatchObject({ leader: survivor, isr: [survivor] });
  expect(await brokerSessions()).toEqual(sessions.with(killed, undefined));

  client.child.stdin.write('\n');
  expect(await client.closed).toEqual([0, null]);
  expect(read).toEqual(acknowledged);
});
