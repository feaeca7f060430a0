/** A test names a session as its client library does. */

import { type EventEmitter, once } from 'node:events';
import { createRequire } from 'node:module';
import { expect, it, onTestFinished } from 'vitest';
import { Ensemble } from '../../../src/testing/ensemble.ts';
import { formatSession } from '../../../src/testing/shared/sessionRef.ts';

/** The package has no type declarations. */
const { createClient } = createRequire(import.meta.url)('node-zookeeper-client') as {
  createClient(
    hosts: string,
  ): EventEmitter & { connect(): void; close(): void; getSessionId(): Buffer };
};

it.each([
  ['our client', 0x100002f3a8d0000n, '0x100002f3a8d0000'],
  ['a log', '0x100002F3A8D0000', '0x100002f3a8d0000'],
  ['kazoo and Java', '72057796883709952', '0x100002f3a8d0000'],
  ['kazoo and Java, from server 255', '-72057391192145920', '0xff00002f3a8d0000'],
  ['Long.toHexString', '100002f3a8d0000', '0x100002f3a8d0000'],
  ['Long.toHexString, without a letter', '100002030800000', '0x100002030800000'],
  ['node-zookeeper-client', Buffer.from('0100002f3a8d0000', 'hex'), '0x100002f3a8d0000'],
  ['node-zookeeper-client, as text', '0100002f3a8d0000', '0x100002f3a8d0000'],
])('the form of %s', (_library, session, expected) => {
  expect(formatSession(session)).toBe(expected);
});

it.each([
  [Number(0x100002f3a8d0001n), 'has lost precision'],
  [Number(-0x100002f3a8d0001n), 'has lost precision'],
  ['7.205779688370995e+16', 'with all its digits'],
  [new Uint8Array(16), 'such as client.sessionId'],
  [['72057796883709952', 'password'], 'such as client.sessionId'],
  [undefined, 'such as client.sessionId'],
])('%o is refused with advice', (session, advice) => {
  expect(() => formatSession(session)).toThrow(advice);
});

it('faults and event filters take the id of a real node-zookeeper-client', async () => {
  await using ensemble = await Ensemble.start();
  const client = createClient(ensemble.connectString);
  onTestFinished(() => client.close());
  client.connect();
  await once(client, 'connected');
  const id = client.getSessionId();
  for (const sessionId of [id, id.toString('hex'), String(id.readBigInt64BE())]) {
    expect(ensemble.events('session.opened', { sessionId })).toHaveLength(1);
    ensemble.holdClient(sessionId);
    ensemble.releaseClient(sessionId);
  }
  const rounded = Number(id.readBigInt64BE()) as never;
  expect(() => ensemble.cut(rounded)).toThrow('has lost precision');
  expect(() => ensemble.events('session.opened', { sessionId: rounded })).toThrow('lost precision');
  await ensemble.expire(id);
  expect(ensemble.sessions.size).toBe(0);
});
