/** Whose writes the leader accepts. */

import { expect, it } from 'vitest';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { createViewerPolicy } from '../../../../src/room/audience/viewerPolicy.ts';
import { remoteOf } from '../../../../src/room/transport/pipeNetwork.ts';
import { VIEWER_ID } from '../../../../src/events/recording/index.ts';

const [PAGE, EDITOR, VIEWER] = [remoteOf(0), remoteOf(2), remoteOf(VIEWER_ID)];
const RIGHTS = { viewersMayEdit: false };
const FACTS = {
  exists: () => true,
  dataOf: () => null,
  childCountOf: () => 0,
  ownEphemerals: () => new Set<string>(),
};

it.each([
  ['a server’s own page', PAGE, true],
  ['another server’s page', EDITOR, true],
  ['a viewer', VIEWER, false],
  ['a client whose address is unknown', null, false],
])('a write from %s', (_who, client, isAllowed) => {
  const policy = createViewerPolicy(() => RIGHTS);
  expect(policy({ client }, { op: 'delete', path: '/app' }, FACTS)).toBe(isAllowed);
});

it.each([
  [1_999, true],
  [2_000, false],
])('a new session may answer a poll with %i znodes: %s', (childCount, isAllowed) => {
  const path = `/tabkeeper-polls/answers-${'a'.repeat(32)}/${'b'.repeat(32)}-receipt`;
  const write = { op: 'create', path, flags: CreateMode.EPHEMERAL, acl: [] } as const;
  const facts = { ...FACTS, childCountOf: () => childCount };
  const policy = createViewerPolicy(() => RIGHTS);
  expect(policy({ client: VIEWER }, write, facts)).toBe(isAllowed);
});

const ANSWERS = `/tabkeeper-polls/answers-${'a'.repeat(32)}`;

it.each([
  ['setData', '/tabkeeper-polls/counter', true],
  ['setData', `${ANSWERS}/${'b'.repeat(32)}`, true],
  ['setData', '/tabkeeper-polls-of-mine', true],
  ['setData', '/tabkeeper-polls', false],
  ['setData', '/tabkeeper-polls/question', false],
  ['setData', ANSWERS, false],
  ['create', '/tabkeeper-polls', false],
  ['create', ANSWERS, false],
  ['delete', '/tabkeeper-polls/counter', false],
  ['delete', `${ANSWERS}/${'b'.repeat(32)}`, false],
  ['setACL', '/tabkeeper-polls/counter', false],
] as const)('a viewer that may edit can %s %s: %s', (op, path, isAllowed) => {
  const policy = createViewerPolicy(() => ({ ...RIGHTS, viewersMayEdit: true }));
  const write = { op, path, data: new Uint8Array(1) };
  expect(policy({ client: VIEWER }, write, FACTS)).toBe(isAllowed);
  expect(policy({ client: PAGE }, write, FACTS)).toBe(true);
});
