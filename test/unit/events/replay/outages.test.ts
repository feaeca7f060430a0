import { expect, it } from 'vitest';
import type { ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { findOutages } from '../../../../src/events/model/servers/outages.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';

const peer = sid(2);
const SILENT: ProbeEvent = { topic: 'room', type: 'presence', peer, state: 'silent' };
const GIVEN_UP: ProbeEvent = {
  topic: 'room',
  type: 'link',
  peer,
  state: 'down',
  via: null,
  reason: '',
};
const LOOKING: ProbeEvent = {
  topic: 'peer',
  type: 'state',
  state: 'LOOKING',
  cause: { kind: 'leaderLost', leader: peer, reason: '' },
};
const CRASH: ProbeEvent = {
  topic: 'room',
  type: 'deed',
  command: 'crash 2',
  parsed: { verb: 'crash', servers: [2] },
  faults: [],
};

function listAbsences(...events: ProbeEvent[]) {
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  const records = events.map((event, at) => ({
    sid: sid(1),
    timeMs: at * 200,
    wallTimeMs: at * 200,
    sequence: at,
    event,
  }));
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  return [...findOutages(timeline.entries).values()].map(({ absence }) => absence);
}

it('a leader whose busy tab reports its crash late has crashed, and has not stopped responding', () => {
  expect(listAbsences(SILENT, LOOKING, CRASH)).toEqual(['crashed']);
});

it('a leader has stopped responding if its link was given up', () => {
  expect(listAbsences(SILENT, GIVEN_UP, LOOKING)).toEqual(['silent']);
});
