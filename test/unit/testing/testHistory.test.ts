/** What the report of a failed test says has happened. */

import { expect, it } from 'vitest';
import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import { epoch, sessionId, sid } from '../../../src/core/wire/ids.ts';
import { readFault } from '../../../src/faults/fault.ts';
import { describeFaults } from '../../../src/testing/playwright/roomState.ts';
import { reportClients } from '../../../src/testing/shared/clientReport.ts';
import { SessionLabels } from '../../../src/testing/shared/sessionLabels.ts';
import { formatTime, TestHistory } from '../../../src/testing/shared/testHistory.ts';

const fault = (command: string): ProbeEvent => ({
  topic: 'room',
  type: 'deed',
  command,
  ...(command !== '' && { parsed: readFault(command, null) }),
});
const closed = (id: bigint, expired: boolean, ephemerals: string[]): ProbeEvent => ({
  topic: 'session',
  type: 'closed',
  sessionId: sessionId(id),
  expired,
  ephemerals,
});

function describeAfter(
  startMs: number,
  reports: readonly (readonly [number, ProbeEvent])[],
  tabSessions: readonly bigint[] = [],
): string[] {
  const history = new TestHistory();
  for (const id of tabSessions) history.addTabSession(sessionId(id));
  for (const [timeMs, event] of reports) {
    history.add({ sid: sid(2), timeMs, wallTimeMs: 0, sequence: 0, event });
  }
  return history
    .since(startMs)
    .map(({ timeMs, text }) => (formatTime(timeMs - startMs) + text).trim());
}

it('lists the command that expires a session before that expiry, although a tab records it later', () => {
  const lines = describeAfter(0, [
    [1_000, closed(7n, true, ['/owner'])],
    [1_020, fault('expire 0x7')],
  ]);
  expect(lines).toEqual(['1.0 s  expire 0x7', '1.0 s  session 0x7 expired, which deleted /owner']);
});

it('lists the faults, elections and expiries of this test in order, each once', () => {
  const lines = describeAfter(1_000, [
    [500, fault('freeze 1')],
    [9_000, fault('heal')],
    [9_500, closed(7n, true, ['/lock/a', '/owner'])],
    [8_000, closed(7n, true, ['/lock/a', '/owner'])],
    [8_100, closed(8n, false, ['/closed-by-its-client'])],
    [8_200, closed(9n, true, [])],
    [2_000, fault('hold 0x7')],
    [2_100, fault('')],
    [3_000, { topic: 'zab', type: 'established', epoch: epoch(4), supporters: [] }],
  ]);
  expect(lines).toEqual([
    '1.0 s  hold 0x7',
    '2.0 s  server 2 became the leader of epoch 4',
    '7.0 s  session 0x7 expired, which deleted /lock/a, /owner',
    '7.2 s  session 0x9 expired, without ephemeral znodes',
    '8.0 s  heal',
  ]);
});

it('stays short after many faults and znodes', () => {
  const history = new TestHistory();
  const paths = Array.from({ length: 100 }, (_, index) => `/${index}`);
  for (const [timeMs, event] of [
    ...paths.map(() => fault('break 1 2')),
    closed(7n, true, paths),
  ].entries())
    history.add({ sid: sid(2), timeMs, wallTimeMs: 0, sequence: 0, event });
  const lines = reportClients({
    log: { steps: [], completeFromMs: -Infinity },
    records: [],
    history: history.since(0),
    labels: new SessionLabels(),
    startMs: 0,
    endMs: 100,
  }).text.split(/\n */);
  expect([lines.length, lines[0], lines.at(-1)]).toEqual([
    21,
    'What happened (the last 20 faults and elections):',
    '0.1 s  session 0x7 expired, which deleted /0, /1, /2, /3, /4 and 95 more',
  ]);
});

it.each(['release 0x7', 'heal'])(
  'lists the sessions that were opened between a hold and "%s"',
  (end) => {
    const opened = (id: bigint): ProbeEvent => ({
      topic: 'session',
      type: 'opened',
      sessionId: sessionId(id),
      timeoutMs: 4_000,
      connection: 1,
    });
    const lines = describeAfter(0, [
      [500, opened(7n)],
      [2_000, opened(8n)],
      [1_000, fault('hold 0x7')],
      [3_000, closed(7n, true, [])],
      [4_000, opened(9n)],
      [4_500, opened(10n)],
      [5_000, fault(end)],
      [6_000, opened(11n)],
    ]);
    expect(lines).toEqual([
      '1.0 s  hold 0x7',
      '2.0 s  session 0x8 opened during a hold, and is not held',
      '3.0 s  session 0x7 expired, without ephemeral znodes',
      '4.0 s  sessions 0x9, 0xa opened during a hold, and are not held',
      `5.0 s  ${end}`,
    ]);
  },
);

it('names a hold once, although every server has it', () => {
  const faults = [2, 1].flatMap((server) =>
    [
      { part: 'session 0x7', text: 'holds the traffic of session 0x7' },
      { part: 'sleep', text: 'is frozen' },
    ].map((label) => ({ ...label, server, state: 'held', leftMs: 1, isTimed: false })),
  );
  expect(describeFaults(faults)).toEqual([
    'each of servers 1, 2 holds the traffic of session 0x7',
    'server 2 is frozen',
    'server 1 is frozen',
  ]);
  expect(describeFaults(faults, new Map([[sessionId(7n), '$& billing']]))[0]).toBe(
    'each of servers 1, 2 holds the traffic of session 0x7 "$& billing"',
  );
});

it('leaves out the expiry of a tab’s own session, unless it deleted a znode or had a fault', () => {
  const events = [
    fault('hold 0x3'),
    closed(1n, true, []),
    closed(2n, true, ['/a']),
    closed(3n, true, []),
    closed(4n, true, []),
  ];
  const lines = describeAfter(0, [...events.entries()], [1n, 2n, 3n]);
  expect(lines.join().match(/0x\d(?= expired)/g)).toEqual(['0x2', '0x3', '0x4']);
});
