/** While time runs, captions stay long enough to read, and never after they have become false. */

import { expect, it } from 'vitest';
import type { Caption } from '../../../../../src/events/text/caption.ts';
import { describeCluster } from '../../../../../src/events/text/describeCluster.ts';
import type { Timeline } from '../../../../../src/events/timeline/timeline.ts';
import { CaptionPacer, readingMs } from '../../../../../src/ui/views/explain/captionPacer.ts';
import { eventTimes, momentAt, playRun, randomFaults } from '../../../events/labRun.ts';

interface Frame {
  /** Real time. */
  readonly nowMs: number;
  readonly shown: Caption;
  readonly present: Caption;
  readonly leaders: readonly number[];
}

/** Watches a run at `slower` times its real duration, updating at each event and whenever the pacer asks. */
function watch(run: Timeline, slower: number): readonly Frame[] {
  const pacer = new CaptionPacer();
  const frames: Frame[] = [];
  const times = eventTimes(run);
  for (const [index, atMs] of times.entries()) {
    const moment = momentAt(run, atMs);
    const present = describeCluster(moment, false);
    const leaders = moment.servers.filter(({ state }) => state === 'LEADING').map(({ sid }) => sid);
    const untilMs = (times[index + 1] ?? Infinity) * slower;
    for (let nowMs = atMs * slower; nowMs < untilMs;) {
      const { caption, recheckMs } = pacer.update(present, nowMs);
      frames.push({ nowMs, shown: caption, present, leaders });
      nowMs += Math.ceil(recheckMs ?? Infinity);
    }
  }
  return frames;
}

const textOf = ({ title, detail }: Caption): string => `${title} ${detail}`.trim();

/** The frames in which the text on screen changed. */
const changesIn = (frames: readonly Frame[]): readonly Frame[] =>
  frames.filter(({ shown }, index) => {
    const before = frames[index - 1];
    return before === undefined || textOf(before.shown) !== textOf(shown);
  });

it('gives a caption one second, plus one second per four words', () => {
  expect(
    readingMs({ title: 'No leader.', detail: 'Servers 1 and 2 are voting.', claims: [] }),
  ).toBe(3_000);
});

it('summarises a failover at real speed instead of flashing its steps', () => {
  const frames = watch(playRun(['@9000 crash 3'], { untilMs: 12_000 }), 1);
  const after = changesIn(frames).filter(({ nowMs }) => nowMs >= 9_000);
  expect(after.map(({ shown }) => shown.title)).toEqual([
    'Server 3 crashed.',
    'Server 2 is the new leader.',
  ]);
});

it('shows the steps of a failover in slow motion', () => {
  const frames = watch(playRun(['@500 powerOff 3']), 100);
  expect(changesIn(frames).map(({ shown }) => textOf(shown))).toContain(
    'No leader. Servers 1 and 2 are voting.',
  );
});

it.each([1, 2, 3, 4, 5, 6])('paces fault run %i at any speed', (seed) => {
  const run = playRun(randomFaults(seed, 3), { seed, untilMs: 15_000 });
  for (const slower of [0.1, 1, 100]) {
    const frames = watch(run, slower);
    for (const { shown, present, leaders } of frames) {
      if (shown.title.includes('lost its quorum')) expect(shown.title).toBe(present.title);
      const named = /^Server (\d) (is the (new )?leader|won)/.exec(shown.title)?.[1];
      if (named !== undefined) expect(leaders, shown.title).toContain(Number(named));
      if (/^No (leader|quorum)/.test(shown.title)) expect(leaders, shown.title).toEqual([]);
    }

    const changes = changesIn(frames);
    let flashCount = 0;
    for (const [index, next] of changes.slice(1).entries()) {
      const { shown, nowMs } = changes[index] ?? next;
      const isTrue = shown.claims.every((claim) => next.present.claims.includes(claim));
      const shownMs = next.nowMs - nowMs;
      if (isTrue) expect(shownMs, textOf(shown)).toBeGreaterThan(readingMs(shown) - 1);
      flashCount = shownMs < 1_000 ? flashCount + 1 : 0;
      expect(flashCount, textOf(shown)).toBeLessThanOrEqual(2);
    }

    const last = frames.at(-1);
    expect(last?.shown).toBe(last?.present);
  }
});
