import { describe, expect, it } from 'vitest';
import {
  type Continuation,
  simulateContinuations,
  type ContinuationFault,
} from '../../../../src/extras/lab/continuations.ts';
import type { Playback } from '../../../../src/extras/lab/playback.ts';
import { listMinimalMajorities } from '../../../../src/extras/lab/powerCut.ts';
import { writing } from './writingRun.ts';
import { zxid } from '../../../../src/core/wire/ids.ts';
import { computeDurabilityCurves } from '../../../../src/extras/lab/durabilityCurves.ts';
import {
  describeContinuations,
  describeCurves,
  tallyContinuations,
} from '../../../../src/extras/lab/pages/lab/whatif/whatIfText.ts';
import { describeReply } from '../../../../src/extras/lab/rules/requests.ts';
import { measureWriteTimings } from '../../../../src/extras/lab/writeTimings.ts';

/** The continuations from the current moment of this run. */
function continuations(
  { run, position }: Playback,
  fault: ContinuationFault,
  count = 9,
): readonly Continuation[] {
  return [...simulateContinuations({ run, position, fault, count })].filter(
    (continuation) => continuation !== null,
  );
}

describe('The possible continuations of a moment', () => {
  it('keep the leader and the write when nothing happens', () => {
    for (const continuation of continuations(writing(1), 'nothing')) {
      expect(continuation).toEqual({ leader: 3, outageMs: 0, hasWrite: true });
    }
  });

  it('show the next leader and the time without one when the leader crashes', () => {
    const crashed = continuations(writing(100), 'leaderCrashes');
    expect(new Set(crashed.map(({ outageMs }) => outageMs)).size).toBe(crashed.length);
    for (const { leader, outageMs, hasWrite } of crashed) {
      expect([1, 2]).toContain(leader);
      expect(outageMs).toBeGreaterThan(0);
      expect(outageMs).toBeLessThan(1_000);
      expect(hasWrite).toBe(true);
    }
  });

  it('are the same when they are requested again, in any number', () => {
    for (const fault of ['nothing', 'leaderCrashes', 'powerCut'] as const) {
      const asked = continuations(writing(1), fault);
      expect(continuations(writing(1), fault, 4)).toEqual(asked.slice(0, 4));
    }
  });

  it('share the same past: reseeding cannot change which disks had saved the write before a power cut', () => {
    const timings = [0, 1, 1.5, 5].map((afterMs) => {
      const after = continuations(writing(afterMs), 'powerCut').map(({ hasWrite }) => hasWrite);
      // Three pairs can come back, each in three of nine continuations.
      expect(after.slice(3)).toEqual(after.slice(0, 6));
      return after.filter((has) => has).length;
    });
    expect(timings[0]).toBe(0);
    expect(timings.at(-1)).toBe(9);
  });

  it('count the time without a leader that a quorum can reach, whatever the old leader believes', () => {
    for (const command of ['freeze 3', 'partition 1 2 | 3']) {
      for (const { leader, outageMs } of continuations(writing(100, command), 'nothing', 3)) {
        expect([1, 2]).toContain(leader);
        expect(outageMs).toBeGreaterThan(500);
      }
    }
  });

  it('report when no leader can be elected', () => {
    const [continuation] = continuations(writing(100, 'crash 1', 'crash 2'), 'nothing', 1);
    expect(continuation).toMatchObject({ leader: null, outageMs: 5_000 });
  });

  it.each([
    ['every disk has', () => writing(100, 'crash 3', 'crash 2'), true],
    ['only a majority has', () => writing(0, 'hold 3 > 2'), true],
    ['no disk has', () => writing(0, 'crash 3', 'crash 2'), false],
  ])('judge a write that %s by the disks while there is no leader', (_, start, hasWrite) => {
    const playback = start();
    playback.playUntil(1_250);
    playback.do('crash 1 3');
    for (const continuation of continuations(playback, 'nothing', 3)) {
      expect(continuation).toMatchObject({ leader: null, hasWrite });
    }
  });
});

it('the lab lists every majority that may return', () => {
  expect(listMinimalMajorities(3)).toEqual([
    [1, 2],
    [1, 3],
    [2, 3],
  ]);
  expect(listMinimalMajorities(5)).toHaveLength(10);
});

describe('A refused write', () => {
  const refused = (): Playback => {
    const playback = writing(100, 'create alice /x/y 1');
    playback.playUntil(1_300);
    return playback;
  };

  it.each(['nothing', 'leaderCrashes', 'powerCut'] as const)(
    'is not reported as lost after %s',
    (fault) => {
      const results = continuations(refused(), fault, 3);
      expect(describeContinuations(results)).toMatch(
        /runs\. The leader refuses the last write, so it changes nothing\.$/,
      );
      expect(tallyContinuations(results).map(({ label }) => label)).not.toContain(
        'The last write survives',
      );
    },
  );

  it('is not reported as one that never becomes safe', () => {
    const { run } = refused();
    const timings = [...measureWriteTimings({ run, at: run.commands.length - 1, count: 3 })].filter(
      (timing) => timing !== null,
    );
    expect(describeCurves(computeDurabilityCurves(timings))).toBe(
      'The leader refuses this write, so there is nothing to lose.',
    );
  });

  it.each([
    ['create', 'the parent of /x/y does not exist'],
    ['set', '/x/y does not exist'],
  ] as const)('names the znode that is missing for %s', (op, text) => {
    expect(
      describeReply(
        { op, path: '/x/y', data: '', kind: 'persistent' },
        { kind: 'refused', zxid: zxid(1n), error: 'NoNode' },
      ),
    ).toBe(text);
  });
});
