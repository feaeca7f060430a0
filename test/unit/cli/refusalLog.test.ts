import { expect, test } from 'vitest';
import { RefusalLog } from '../../../src/cli/refusalLog.ts';
import type { ConnectionEvent } from '../../../src/core/ports/probe.ts';

const closed = (
  reason: string,
  more: Partial<Extract<ConnectionEvent, { type: 'closed' }>> = {},
): ConnectionEvent => ({
  topic: 'connection',
  type: 'closed',
  connection: 7,
  port: 'client',
  reason,
  by: 'us',
  remote: '10.0.0.5:40122',
  ...more,
});

test('the log has a line with the address for each unusual refusal, and none for everyday events', () => {
  const refusals = new RefusalLog({ now: () => 0 });
  const lines = (event: ConnectionEvent): readonly string[] => refusals.linesFor(event);
  expect(lines(closed('client_zxid_ahead'))).toEqual([
    expect.stringMatching(/^Refused a client at 10\.0\.0\.5: it has seen newer data/),
  ]);
  expect(lines(closed('too_many_connections', { detail: 'it has 60 connections' }))).toEqual([
    'Refused a client at 10.0.0.5: it has 60 connections',
  ]);
  const twin = { port: 'election', by: 'fault', remote: '[::1]:3888' } as const;
  expect(lines(closed('claims our own sid 1', twin))).toEqual([
    'Refused [::1] at the election port: claims our own sid 1',
  ]);
  expect(lines(closed('client_closed_session'))).toEqual([]);
  expect(lines(closed('server 1 is dialled back', { port: 'election' }))).toEqual([]);
  expect(lines(closed('auth_failed', { by: 'them' }))).toEqual([]);
});

test('the log has at most ten lines a minute in a flood of refusals, and counts the others', () => {
  let nowMs = 0;
  const refusals = new RefusalLog({ now: () => nowMs });
  const flood = (): string[] =>
    Array.from({ length: 1_000 }, (_, i) =>
      refusals.linesFor(closed('slow_reader', { remote: `10.0.0.${i % 50}:${i}` })),
    ).flat();
  const first = flood();
  expect(first).toHaveLength(10);
  expect(new Set(first).size).toBe(10);
  nowMs = 59_999;
  expect(flood()).toEqual([]);
  nowMs = 60_000;
  expect(flood()).toEqual(['Refused 1990 more connections for similar reasons', ...first]);
});

test('a client that keeps trying a server without a quorum is logged once', () => {
  const refusals = new RefusalLog({ now: () => 0 });
  const lines = [1, 2, 3].flatMap((port) =>
    refusals.linesFor(closed('not_serving', { remote: `10.0.0.5:${port}` })),
  );
  expect(lines).toEqual([expect.stringMatching(/at 10\.0\.0\.5: .* not part of a quorum/)]);
});

test('an idle connection is logged only if it never asked for a session', () => {
  const refusals = new RefusalLog({ now: () => 0 });
  expect(refusals.linesFor(closed('connection_expired'))).toEqual([]);
  expect(refusals.linesFor(closed('connection_expired', { detail: 'it did not ask' }))).toEqual([
    'Refused a client at 10.0.0.5: it did not ask',
  ]);
});

test.each([
  ['client', 'us', 'not_serving', 'client_zxid_ahead'],
  ['election', 'fault', 'invalid length #', 'claims our own sid 1'],
] as const)(
  'routine refusals at the %s port do not hide another reason',
  (port, by, routine, serious) => {
    const refusals = new RefusalLog({ now: () => 0 });
    const flood = Array.from({ length: 100 }, (_, i) =>
      refusals.linesFor(
        closed(routine.replace('#', `${i}`), { port, by, remote: `10.0.0.${i}:1` }),
      ),
    );
    expect(flood.flat()).toHaveLength(10);
    expect(refusals.linesFor(closed(serious, { port, by }))).toHaveLength(1);
  },
);

test('reasons that quote a peer’s text neither flood the log nor hide a client’s refusal', () => {
  const refusals = new RefusalLog({ now: () => 0 });
  const flood = Array.from({ length: 500 }, (_, i) =>
    refusals.linesFor(closed(`unknown user ${'x'.repeat(i)}`, { port: 'quorum', by: 'fault' })),
  );
  expect(flood.flat()).toHaveLength(40);
  expect(refusals.linesFor(closed('client_zxid_ahead'))).toHaveLength(1);
});
