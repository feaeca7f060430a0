import { expect, test } from 'vitest';
import type {
  LabClientEvent,
  RequestResult,
  LabClientRequest,
} from '../../../../../../src/extras/lab/labClient.ts';
import type { LabClientRecord } from '../../../../../../src/extras/lab/labMessages.ts';
import {
  clientStatus,
  clientsAfter,
  nextName,
  retryCommand,
} from '../../../../../../src/extras/lab/pages/lab/clients/clientViews.ts';
import { sessionId, zxid } from '../../../../../../src/core/wire/ids.ts';

const events = (name: string, ...all: readonly LabClientEvent[]): readonly LabClientRecord[] =>
  all.map((each) => ({ name, event: each, eventCount: 0, commandCount: 0, timeMs: 0 }));
const connected = { type: 'connected', server: 1, sessionId: sessionId(1n) } as const;
const lost = (expired: boolean) => ({ type: 'lost', expired }) as const;
const asked = (request: LabClientRequest) => ({ type: 'asked', id: 1, request }) as const;
const answered = (request: LabClientRequest, outcome: RequestResult) =>
  ({ type: 'answered', id: 1, request, outcome }) as const;
const create: LabClientRequest = { op: 'create', path: '/a b', data: '', kind: 'ephemeral' };
const lock: LabClientRequest = { ...create, path: '/lock' };
const done = { kind: 'done', zxid: 0n, text: null } as unknown as RequestResult;

const only = (all: readonly LabClientRecord[]) => {
  const [client] = clientsAfter(all);
  if (client === undefined) throw new Error('there is no client');
  return client;
};

test('a client waits for its reply, and does not know the outcome of a write when the reply is lost', () => {
  expect(clientStatus(only(events('Alice', connected, asked(create))))).toContain(
    'waiting for a reply',
  );
  const unsure = only(
    events('Alice', connected, asked(create), lost(false), answered(create, { kind: 'unknown' })),
  );
  expect(clientStatus(unsure)).toContain('outcome unknown');
  expect(retryCommand(unsure)).toBe('create Alice "/a b" "" ephemeral');
});

test('a client believes that it holds the lock until it learns that its session has ended', () => {
  const holding = events('Alice', connected, asked(lock), answered(lock, done));
  expect(only(holding).hasLock).toBe(true);
  expect(only([...holding, ...events('Alice', lost(false))]).hasLock).toBe(true);
  expect(only([...holding, ...events('Alice', lost(true))]).hasLock).toBe(false);
});

test('an error is shown in everyday words where such a wording exists', () => {
  const request: LabClientRequest = { ...lock, data: 'Bob' };
  const statusAfter = (error: string): string => {
    const refused = { kind: 'refused', zxid: zxid(1n), error } as const;
    return clientStatus(only(events('Bob', connected, answered(request, refused))));
  };
  expect(statusAfter('NodeExists')).toBe('create /lock Bob: /lock already exists');
  expect(statusAfter('BadVersion')).toContain('BadVersion');
});

test('each new client gets an unused name', () => {
  expect(nextName([])).toBe('Alice');
  expect(nextName(['alice', 'Carol'])).toBe('Bob');
});
