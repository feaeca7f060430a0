/** A timeout that the page draws ends when the real one does. */

import { assert, expect, it } from 'vitest';
import { findLeaderTimeout } from '../../../src/events/model/servers/serverViews.ts';
import { momentAt, playRun } from './labRun.ts';

it.each(['freeze 3', 'powerOff 3', 'hold 3 > 1'])(
  'a follower gives up on its leader when its ring is empty: %s',
  (line) => {
    const timeline = playRun([`@1050 ${line}`], { untilMs: 15_000 });
    const timeoutAt = (atMs: number) => {
      const { servers, picture } = momentAt(timeline, atMs);
      return servers[0] && findLeaderTimeout(servers[0], servers, picture, timeline);
    };
    const end = timeline.entries.find(
      ({ atMs, record }) => atMs > 1_050 && record.sid === 1n && record.event.type === 'serving',
    );
    assert(end !== undefined);
    expect(timeoutAt(1_000)).toBeNull();
    expect(timeoutAt(1_100)?.endsAtMs).toBeCloseTo(end.atMs, -1);
    expect(timeoutAt(end.atMs + 100)).toBeNull();
  },
);

it('a session expires when its ring is empty', () => {
  const timeline = playRun(['@500 client Alice 1', '@1000 leave Alice'], { untilMs: 40_000 });
  const end = timeline.entries.find(({ record }) => record.event.type === 'expired');
  assert(end?.record.event.type === 'expired');
  const { sessionId } = end.record.event;
  expect(timeline.pictureAt(2_000).timeouts.ofSession(sessionId)?.endsAtMs).toBeCloseTo(
    end.atMs,
    -1,
  );
  expect(timeline.pictureAt(end.atMs + 100).timeouts.ofSession(sessionId)).toBeNull();
});
