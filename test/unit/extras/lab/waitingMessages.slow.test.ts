/** Compares the held messages in the cluster diagram with those on the simulated network. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import { sid } from '../../../../src/core/wire/ids.ts';

function play(seed: number) {
  const timeline = new Timeline({ self: 0, membership: Membership.ofCount(3), isLab: true });
  const setup = { participantCount: 3, observerCount: 0, seed, pace: 'quick', withoutRule: null };
  const playback = new Playback(
    { setup: { ...setup, pace: 'quick' }, commands: [] },
    {
      record: (record) => timeline.add({ sid: sid(0), records: [record], missedCount: 0 }),
      client: () => {},
    },
  );
  return { playback, timeline };
}

const faults = fc.constantFrom(
  'hold 1 2',
  'hold 2 > 3',
  'hold 3 > 1',
  'partition 1 | 2 3',
  'break 1 2',
  'break 2 3',
  'powerOff 3',
  'start 3',
  'release 1 2',
  'heal',
);

it('Packets are drawn waiting exactly where the network holds them', async () => {
  let waitingCount = 0;
  const steps = fc.array(fc.tuple(faults, fc.integer({ min: 1, max: 1_500 })), { maxLength: 8 });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 500 }), steps, (seed, doings) => {
      const { playback, timeline } = play(seed);
      playback.do('start 1 2 3');
      playback.playUntil(500);
      for (const [command, forMs] of doings) {
        playback.do(command);
        playback.playUntil(playback.position.timeMs + forMs);
        const { ensemble, time } = playback.world;
        const nameOf = (server: number) => ensemble.machine(server).name;
        const held = ensemble.simulation.network
          .onTheWay()
          .filter((segment) => segment.held && segment.port === 'quorum');
        const shown = timeline.waitingAt(time.nowMs, timeline.pictureAt(time.nowMs));
        const packets = shown.flatMap(({ from, to, sent }) =>
          sent?.event.topic === 'packet' ? [{ from, to, at: sent.event.offsetBytes }] : [],
        );
        const carries = (
          segment: (typeof held)[number],
          { from, to, at }: (typeof packets)[number],
        ) =>
          segment.from === nameOf(from) &&
          segment.to === nameOf(to) &&
          segment.offsetBytes <= at &&
          at < segment.endBytes;
        for (const packet of packets) {
          expect(held.some((segment) => carries(segment, packet))).toBe(true);
        }
        const picture = timeline.pictureAt(time.nowMs);
        const sids = ensemble.sids.map(Number);
        for (const segment of held.filter(({ offsetBytes, endBytes }) => offsetBytes < endBytes)) {
          const [from, to] = [segment.from, segment.to].map((name) =>
            sids.find((each) => nameOf(each) === name),
          );
          if (from === undefined || to === undefined) continue;
          if (segment.leftMs <= (picture.links.heldSinceMs(from, to) ?? Infinity)) continue;
          expect(packets.some((packet) => carries(segment, packet))).toBe(true);
        }
        waitingCount += packets.length;
      }
    }),
    { numRuns: 60, seed: 1 },
  );
  expect(waitingCount).toBeGreaterThan(50);
});
