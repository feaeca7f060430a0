import { describe, expect, it } from 'vitest';
import { computeDurabilityCurves } from '../../../../src/extras/lab/durabilityCurves.ts';
import { WriteTracker, hasWrite } from '../../../../src/extras/lab/writeTracker.ts';
import { type WriteTiming, measureWriteTimings } from '../../../../src/extras/lab/writeTimings.ts';
import { describeCurves } from '../../../../src/extras/lab/pages/lab/whatif/whatIfText.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import { listMinimalMajorities } from '../../../../src/extras/lab/powerCut.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { servingLeader } from '../../../../src/extras/lab/servingLeader.ts';
import { RUN, WRITE, writing } from './writingRun.ts';

const timings = (run: Run, at: number, count: number): readonly WriteTiming[] =>
  [...measureWriteTimings({ run, at, count })].filter((fate) => fate !== null);

/** The slow way: cuts the power at that time, in the same world as the write. */
function survives(afterMs: number, survivors: readonly number[], salt: string): boolean {
  const write = new WriteTracker(RUN, WRITE);
  const playback = new Playback(RUN, write);
  playback.playTo({ eventCount: 0, commandCount: WRITE + 1, timeMs: 0 });
  const askedMs = playback.position.timeMs;
  if (salt !== 'seed0') playback.world.reroll(salt);
  playback.playUntil(askedMs + afterMs);
  const { world } = playback;
  world.inject({ verb: 'powerOff', servers: [1, 2, 3] });
  world.inject({ verb: 'start', servers: survivors });
  playback.playUntil(askedMs + 5_000);
  const leader = servingLeader(world.ensemble);
  return leader !== null && write.id !== null && hasWrite(world.ensemble, leader, write.id);
}

describe('The point of no return', () => {
  it('comes before the client’s answer in every continuation', () => {
    const all = timings(RUN, WRITE, 60);
    for (const { safeAfterMs, answeredAfterMs } of all) {
      expect(safeAfterMs).not.toBeNull();
      expect(answeredAfterMs).toBeGreaterThan(safeAfterMs ?? Infinity);
    }
    const { points, continuationCount, durableAfterMs } = computeDurabilityCurves(all);
    expect(continuationCount).toBe(60);
    for (const { safeCount, answeredCount } of points) {
      expect(safeCount).toBeGreaterThanOrEqual(answeredCount);
    }
    expect(points[0]).toEqual({ afterMs: 0, safeCount: 0, answeredCount: 0 });
    expect(points.at(-1)).toMatchObject({ safeCount: 60, answeredCount: 60 });
    expect(points.find(({ safeCount }) => safeCount === 60)?.afterMs).toBe(durableAfterMs);
    expect(durableAfterMs).toBeGreaterThan(1);
    expect(durableAfterMs).toBeLessThan(3);
  });

  it('matches the result of separate power cuts', () => {
    const found = timings(RUN, WRITE, 6);
    found.forEach(({ safeAfterMs }, index) => {
      const survivors = listMinimalMajorities(3)[index % 3] ?? [];
      const salt = `seed${Math.floor(index / 3)}`;
      const ms = safeAfterMs ?? NaN;
      expect(survives(ms - 0.001, survivors, salt)).toBe(false);
      expect(survives(ms, survivors, salt)).toBe(true);
    });
  });

  it('never comes for a write that cannot reach a quorum or is refused', () => {
    const cutOff = writing(100, 'partition 1 | 2 | 3', 'set alice /hello 43').run;
    const refused = writing(100, 'create alice /hello 43').run;
    for (const run of [cutOff, refused]) {
      const all = timings(run, run.commands.length - 1, 3);
      expect(all).toEqual(
        Array(3).fill({
          safeAfterMs: null,
          answeredAfterMs: null,
          ...(run === refused && { isRefused: true }),
        }),
      );
      expect(computeDurabilityCurves(all).durableAfterMs).toBeNull();
    }
  });

  it('never comes for a write that a later fault of the run has lost', () => {
    const lost = [
      writing(0.01, 'crash 1').run,
      writing(0.01, 'partition 1 3 | 2', 'hold 3 > 1').run,
    ];
    for (const run of lost) {
      const { durableAfterMs } = computeDurabilityCurves(timings(run, WRITE, 6));
      expect(durableAfterMs).toBeNull();
    }
    const kept = writing(50, 'crash 3').run;
    expect(computeDurabilityCurves(timings(kept, WRITE, 6)).durableAfterMs).toBeLessThan(3);
  });

  it('never comes for a write that the run loses to a wiped disk, long after its reply', () => {
    const curvesWith = (...commands: readonly string[]) => {
      const playback = writing(0);
      for (const command of commands) {
        playback.playUntil(playback.position.timeMs + 2_000);
        playback.do(command);
      }
      return computeDurabilityCurves(timings(playback.run, WRITE, 6));
    };
    const lost = curvesWith('crash 1 2 3', 'wipe 1 2', 'start 1 2', 'start 3');
    expect(lost.durableAfterMs).toBeNull();
    expect(describeCurves(lost)).toBe(
      'A later fault of this run loses the write, so it is never safe.',
    );
    expect(curvesWith('crash 1', 'wipe 1', 'start 1').durableAfterMs).toBeLessThan(3);
    expect(curvesWith('crash 1 2 3').durableAfterMs).toBeLessThan(3);
  });

  it('is separate for each write, even if a client sends two at once', () => {
    const { run } = writing(0, 'create alice /hello 43');
    const [first] = timings(run, WRITE, 1);
    const [second] = timings(run, WRITE + 1, 1);
    expect(first?.safeAfterMs).toBeGreaterThan(0);
    expect(first?.answeredAfterMs).toBeGreaterThan(0);
    expect(second).toEqual({ safeAfterMs: null, answeredAfterMs: null, isRefused: true });
  });
});
