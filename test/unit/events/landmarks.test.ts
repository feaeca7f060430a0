/** What a room's timeline calls a fault. */

import { expect, it } from 'vitest';
import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { findLandmarks } from '../../../src/events/narration/sentences/landmarks.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const silent = (peer: number): ProbeEvent => ({
  topic: 'room',
  type: 'presence',
  peer: sid(peer),
  state: 'silent',
});

const down = (peer: number): ProbeEvent => ({
  topic: 'room',
  type: 'link',
  peer: sid(peer),
  state: 'down',
  via: null,
  reason: '',
});

it('a silence is marked only if its link was given up, and no fault explains it', () => {
  const partition: ProbeEvent = {
    topic: 'room',
    type: 'deed',
    command: 'partition 1 2 | 3',
    parsed: { verb: 'partition', groups: [[1, 2], [3]] },
    by: 1,
    faults: [1, 2].flatMap((near) => [
      { kind: 'partition', server: near, from: 3 },
      { kind: 'partition', server: 3, from: near },
    ]),
  };
  const records = [partition, silent(3), down(3), silent(2), down(2), silent(4)].map(
    (event, at) => ({
      sid: sid(1),
      timeMs: at * 1_000,
      wallTimeMs: at * 1_000,
      sequence: at,
      event,
    }),
  );
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  timeline.add({ sid: sid(1), records, missedCount: 0 });
  expect(findLandmarks(timeline.explained, 1).map(({ label }) => label)).toEqual([
    'Partition',
    'No contact with server 2',
  ]);
});
