import { expect, test } from 'vitest';
import type {
  LabClientEvent,
  RequestResult,
  LabClientRequest,
} from '../../../src/lab/labClient.ts';
import type { LabClientRecord } from '../../../src/lab/labMessages.ts';
import {
  clientStatus,
  clientsAfter,
  describeClient,
  nextName,
  retryCommand,
} from '../../../src/ui/lab/clients/clientViews.ts';
import { sessionId, zxid } from '../../../src/core/wire/ids.ts';

const news = (name: string, ...all: readonly LabClientEvent[]): readonly LabClientRecord[] =>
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
  expect(clientStatus(only(news('Alice', connected, asked(create))))).toContain(
    'waits for an answer',
  );
  const unsure = only(
    news('Alice', connected, asked(create), lost(false), answered(create, { kind: 'unknown' })),
  );
  expect(clientStatus(unsure)).toContain('cannot know whether it was done');
  expect(retryCommand(unsure)).toBe('create Alice "/a b" "" ephemeral');
});

test('a client believes that it holds the lock until it learns that its session has ended', () => {
  const holding = news('Alice', connected, asked(lock), answered(lock, done));
  expect(only(holding).hasLock).toBe(true);
  expect(only([...holding, ...news('Alice', lost(false))]).hasLock).toBe(true);
  expect(only([...holding, ...news('Alice', lost(true))]).hasLock).toBe(false);
});

test('an error is shown in everyday words where such a wording exists', () => {
  const request: LabClientRequest = { ...lock, data: 'Bob' };
  const told = (error: string): string => {
    const refused = { kind: 'refused', zxid: zxid(1n), error } as const;
    return describeClient(only(news('Bob', connected, answered(request, refused))));
  };
  expect(told('NodeExists')).toBe(
    'Bob is connected to server 1. Last answer: no, /lock exists already (create /lock Bob).',
  );
  expect(told('BadVersion')).toContain('refused, BadVersion');
});

test('each new client gets an unused name', () => {
  expect(nextName([])).toBe('Alice');
  expect(nextName(clientsAfter([...news('Alice', connected), ...news('Carol', connected)]))).toBe(
    'Bob',
  );
});
