/** A departure or a crash is backdated only to a break that it can have caused. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const link = (state: string) => ({ type: 'link', state, via: null, reason: '' });
const presence = (state: string, tab: string) => ({ type: 'presence', state, tab });

function buildTimeline(events: Record<number, object>) {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  const records = Object.entries(events).map(([time, fields], at) => {
    const event = { topic: 'room', peer: sid(2), ...fields };
    return { sid: sid(1), timeMs: Number(time), wallTimeMs: Number(time), sequence: at + 1, event };
  });
  timeline.add({ sid: sid(1), records: records as ProbeRecord[], missedCount: 0 });
  return timeline;
}

function dateDepartures(events: Record<number, object>) {
  return buildTimeline(events)
    .entries.filter(
      ({ record: { event } }) => event.type === 'presence' && event.state === 'closed',
    )
    .map(({ atMs }) => Math.round(atMs));
}

test.each([
  ['up', 3_000],
  ['connecting', 5_000],
])('after the end of a link that was %s, a departure is at %i ms', (state, atMs) => {
  expect(
    dateDepartures({ 1: link(state), 3_000: link('down'), 5_000: presence('closed', 'a') }),
  ).toEqual([atMs]);
});

test('a reopened tab that closes at once is not dated with its predecessor', () => {
  expect(
    dateDepartures({
      1_000: link('down'),
      1_010: presence('closed', 'a'),
      2_000: presence('here', 'b'),
      3_000: presence('closed', 'b'),
    }),
  ).toEqual([1_000, 3_000]);
});

test('the tab of a stopped server is not dated by a link that has come up since', () => {
  const seat = { kind: 'participant', disk: 'here', presence: 'here', state: null };
  expect(
    dateDepartures({
      1_000: link('down'),
      1_001: { type: 'seat', seat },
      1_005: link('up'),
      3_000: link('down'),
      3_010: presence('closed', 'a'),
    }),
  ).toEqual([3_000]);
});

const broken = { topic: 'connection', type: 'closed', port: 'quorum', by: 'them', reason: '' };
const crash = (server: number) => ({
  type: 'deed',
  command: `crash ${server}`,
  parsed: { verb: 'crash', servers: [server] },
  faults: [],
  by: 1,
});

const listCommandsAndBreaks = (events: Record<number, object>) =>
  buildTimeline(events).entries.flatMap(({ record: { event } }) =>
    event.type === 'deed' ? event.command : event.type === 'closed' ? 'break' : [],
  );

test('a crash that is reported late comes before the connection that it broke, and faults keep their order', () => {
  expect(listCommandsAndBreaks({ 1_000: broken, 1_005: crash(3), 1_010: crash(2) })).toEqual([
    'crash 3',
    'crash 2',
    'break',
  ]);
});

test.each([
  ['the loss of its peer link', { 999: link('down'), 1_000: broken, 1_500: crash(2) }],
  ['something seconds earlier', { 1_000: broken, 5_000: crash(2) }],
])('a crash stays after a break that %s has caused', (_cause, events) => {
  expect(listCommandsAndBreaks(events)).toEqual(['break', 'crash 2']);
});

test('a forced expiry that is reported late comes before the end of its session', () => {
  const session = { topic: 'session', sessionId: 0x10n };
  const timeline = buildTimeline({
    1_000: { ...session, type: 'expired', timeoutMs: 10_000, isForced: true },
    1_002: { ...session, type: 'closed', ephemerals: ['/e'], expired: true },
    1_040: {
      type: 'deed',
      command: 'expire 0x10',
      parsed: { verb: 'expire', client: '0x10' },
      faults: [],
      by: 1,
    },
  });
  expect(timeline.entries.map(({ record }) => record.event.type)).toEqual([
    'deed',
    'expired',
    'closed',
  ]);
});
