import { expect, it } from 'vitest';
import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { OpenSessions } from '../../../src/testing/shared/openSessions.ts';

const OF_SESSION = { topic: 'session', sessionId: sessionId(7n) } as const;
const attached = (connection: number): ProbeEvent => ({
  ...OF_SESSION,
  type: 'reattached',
  valid: true,
  connection,
});
const detached = (connection: number): ProbeEvent => ({
  ...OF_SESSION,
  type: 'disconnected',
  reason: '',
  connection,
});
const LOADED: ProbeEvent = {
  topic: 'storage',
  type: 'loaded',
  snapshot: null,
  zxid: zxid(0n),
  nodeCount: 0,
  replayedCount: 0,
  tookMs: 0,
};

type Report = readonly [server: number, timeMs: number, event: ProbeEvent];

it.each<[string, readonly Report[], number | null]>([
  [
    'its former server reports late',
    [
      [2, 20, attached(1)],
      [1, 10, attached(1)],
    ],
    2,
  ],
  [
    'its former connection closes late',
    [
      [1, 10, attached(1)],
      [1, 20, attached(2)],
      [1, 30, detached(1)],
    ],
    1,
  ],
  [
    'it has disconnected',
    [
      [1, 10, attached(1)],
      [1, 20, detached(1)],
    ],
    null,
  ],
  ['its server is down', [[3, 10, attached(1)]], null],
  [
    'its server has restarted',
    [
      [1, 10, attached(1)],
      [1, 20, LOADED],
    ],
    null,
  ],
])('the server of a session if %s', (_what, reports, expected) => {
  const sessions = new OpenSessions();
  for (const [server, timeMs, event] of reports) {
    sessions.add({ sid: sid(server), timeMs, wallTimeMs: timeMs, sequence: 0, event });
  }
  expect([...sessions.list((server) => server !== 3)]).toEqual([['0x7', expected]]);
});
