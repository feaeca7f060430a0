/** What a page makes of the events and reports of a server that a full disk has stopped. */

import { expect, test } from 'vitest';
import type { ProbeEvent, ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { withCauseCode } from '../../../src/events/recording/codecs/olderEvents.ts';
import { narrate } from '../../../src/events/narration/sentences/narrator.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';

const toRecord = (event: object, at = 0) =>
  ({ sid: sid(1), timeMs: at, wallTimeMs: at, sequence: at + 1, event }) as ProbeRecord;

test('the placeholder that older servers give for the file is not shown', () => {
  const event = { topic: 'storage', type: 'failed', kind: 'full', file: 'any', message: 'full' };
  expect(narrate(toRecord(withCauseCode(event as ProbeEvent)))?.text).toBe(
    'Server 1 had a disk error (full): full',
  );
});

test('its last role is not the LOOKING that it reports until its process has ended', () => {
  const seat = (state: string | null) => ({
    topic: 'room',
    type: 'seat',
    peer: sid(1),
    seat: { kind: 'participant', disk: 'here', presence: 'here', state, serving: false, epoch: 1n },
  });
  const events = [
    { topic: 'peer', type: 'state', state: 'FOLLOWING', cause: { kind: 'reconfigured' } },
    seat('FOLLOWING'),
    { topic: 'peer', type: 'stopped', cause: 'disk', reason: 'no space is left' },
    seat('LOOKING'),
    seat(null),
  ];
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(3) });
  timeline.add({ sid: sid(1), records: events.map(toRecord), missedCount: 0 });
  expect(timeline.pictureAt(Infinity).lastRoles.get(1)?.state).toBe('FOLLOWING');
});
