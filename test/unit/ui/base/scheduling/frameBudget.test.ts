import { describe, expect, it, vi } from 'vitest';
import { FrameBudget, Lateness } from '../../../../../src/ui/base/scheduling/frameBudget.ts';

const IN_TIME_MS = 16;
const LATE_MS = 100;

const frames = (lateness: Lateness, waitedMs: number, count: number, tookMs = 5): void => {
  for (let frame = 0; frame < count; frame++) lateness.drew({ waitedMs, tookMs });
};

describe('the drawing budget', () => {
  it('stays full while frames are on time, or when a single one is late', () => {
    const lateness = new Lateness();
    frames(lateness, IN_TIME_MS, 100);
    frames(lateness, LATE_MS, 1);
    frames(lateness, IN_TIME_MS, 100);
    expect(lateness.isShort).toBe(false);
    expect(lateness.allowance).toBe(new Lateness().allowance);
  });

  it('shrinks with every few late frames, and never reaches zero', () => {
    const lateness = new Lateness();
    let before = lateness.allowance;
    for (let step = 0; step < 3; step++) {
      frames(lateness, LATE_MS, 3);
      const { allowance } = lateness;
      expect(lateness.isShort).toBe(true);
      expect(allowance.flightCount).toBeLessThan(before.flightCount);
      expect(allowance.beatMs).toBeGreaterThan(before.beatMs);
      expect(allowance.eventsPerSecondCount).toBeLessThan(before.eventsPerSecondCount);
      before = allowance;
    }
    frames(lateness, LATE_MS, 100);
    expect(lateness.allowance).toBe(before);
    expect(before.flightCount).toBeGreaterThan(0);
  });

  it('shrinks when frames are on time but slow enough to halve their rate', () => {
    const lateness = new Lateness();
    frames(lateness, 2 * IN_TIME_MS, 100, 2 * IN_TIME_MS);
    const least = lateness.allowance;
    frames(lateness, LATE_MS, 100);
    expect(lateness.allowance).toBe(least);
  });

  it('grows again when frames are on time, and waits longer after a failed attempt', () => {
    const lateness = new Lateness();
    frames(lateness, LATE_MS, 3);
    const first = framesUntilMore(lateness);
    frames(lateness, LATE_MS, 3);
    const second = framesUntilMore(lateness);
    expect(first).toBeGreaterThan(20);
    expect(second).toBeGreaterThan(first);
  });

  it('recovers quickly after a short burst of late frames', () => {
    const lateness = new Lateness();
    frames(lateness, LATE_MS, 20);
    frames(lateness, IN_TIME_MS, 150);
    expect(lateness.isShort).toBe(false);
  });

  it('shrinks after one stalled frame, and grows with the first timely frame after a pause', () => {
    const lateness = new Lateness();
    frames(lateness, 300, 1);
    lateness.drew({ waitedMs: LATE_MS, tookMs: 5, idleMs: 1_000 });
    expect(lateness.isShort).toBe(true);
    lateness.drew({ waitedMs: IN_TIME_MS, tookMs: 5, idleMs: 1_000 });
    expect(lateness.isShort).toBe(false);
  });

  function framesUntilMore(lateness: Lateness): number {
    for (let count = 1; count < 1_000; count++) {
      frames(lateness, IN_TIME_MS, 1);
      if (!lateness.isShort) return count;
    }
    throw new Error('never');
  }
});

/** A fake screen: the test controls when frames happen and how long each drawing takes. */
class Screen {
  nowMs = 1_000;
  readonly #tasks: (() => void)[] = [];
  readonly #behind: (() => void)[] = [];
  /** Time for style, layout and paint in each frame. */
  renderMs = 0;
  #timers: { readonly atMs: number; readonly task: () => void }[] = [];
  readonly budget = new FrameBudget({
    now: () => this.nowMs,
    after: (delayMs, task) => void this.#timers.push({ atMs: this.nowMs + delayMs, task }),
    next: (task) => void this.#tasks.push(task),
    drawn: (task) => void this.#behind.push(task),
    draw: (drawing) => drawing(),
  });

  /** Advances time, then runs a frame. */
  frameAfter(delayMs: number): void {
    this.nowMs += delayMs;
    const due = this.#timers.filter(({ atMs }) => atMs <= this.nowMs);
    this.#timers = this.#timers.filter(({ atMs }) => atMs > this.nowMs);
    for (const { task } of due) task();
    for (const task of this.#tasks.splice(0)) task();
    this.nowMs += this.renderMs;
    for (const task of this.#behind.splice(0)) task();
  }

  drawing(tookMs: number) {
    return vi.fn(() => void (this.nowMs += tookMs));
  }
}

describe('drawings', () => {
  it('run together in the next frame, each once', () => {
    const screen = new Screen();
    const [one, other] = [screen.drawing(1), screen.drawing(1)];
    for (const drawing of [one, other, one]) screen.budget.draw(drawing);
    expect(one).not.toHaveBeenCalled();
    screen.frameAfter(10);
    expect(one).toHaveBeenCalledOnce();
    expect(other).toHaveBeenCalledOnce();
  });

  it('pause after a very slow frame, for a second at most', () => {
    const screen = new Screen();
    screen.budget.draw(screen.drawing(300));
    screen.frameAfter(10);
    const next = screen.drawing(1);
    screen.budget.draw(next);
    screen.frameAfter(699);
    expect(next).not.toHaveBeenCalled();
    screen.frameAfter(1);
    expect(next).toHaveBeenCalledOnce();
  });

  it('wait for the next beat after one has just passed', () => {
    const screen = new Screen();
    screen.budget.draw(screen.drawing(1));
    screen.frameAfter(10);
    const next = screen.drawing(1);
    screen.budget.draw(next);
    screen.frameAfter(10);
    expect(next).not.toHaveBeenCalled();
    screen.frameAfter(screen.budget.allowance.beatMs);
    expect(next).toHaveBeenCalledOnce();
  });

  it('that take too long leave the others to the next frame, in order', () => {
    const screen = new Screen();
    const [slow, second, third] = [screen.drawing(10), screen.drawing(10), screen.drawing(1)];
    for (const drawing of [slow, second, third]) screen.budget.draw(drawing);
    screen.frameAfter(10);
    expect(slow).toHaveBeenCalledOnce();
    expect(second).not.toHaveBeenCalled();
    screen.budget.draw(slow);
    screen.frameAfter(10);
    expect(second).toHaveBeenCalledOnce();
    screen.frameAfter(10);
    expect(third).toHaveBeenCalledOnce();
    screen.frameAfter(10);
    expect(slow).toHaveBeenCalledTimes(2);
  });

  it('receive the budget immediately and whenever it changes', () => {
    const screen = new Screen();
    const reported: number[] = [];
    const stop = screen.budget.onChange(({ beatMs }) => reported.push(beatMs));
    const lateBeats = (count: number): void => {
      for (let beat = 0; beat < count; beat++) {
        screen.nowMs += 1_000;
        screen.budget.draw(screen.drawing(1));
        screen.frameAfter(200);
      }
    };
    lateBeats(1);
    expect(reported).toHaveLength(2);
    stop();
    lateBeats(3);
    expect(reported).toHaveLength(2);
  });

  it('run less often when the browser is slow to render them', () => {
    const screen = new Screen();
    const before = screen.budget.allowance;
    screen.renderMs = 30;
    for (let beat = 0; beat < 3; beat++) {
      screen.budget.draw(screen.drawing(1));
      screen.frameAfter(16);
      screen.nowMs += 1_000;
    }
    expect(screen.budget.allowance.beatMs).toBeGreaterThan(before.beatMs);
  });
});

describe('held drawings', () => {
  it('skip their frames, and run together at the release without waiting for one', () => {
    const screen = new Screen();
    const [planned, added] = [screen.drawing(10), screen.drawing(10)];
    screen.budget.draw(planned);
    screen.budget.hold();
    screen.budget.draw(added);
    screen.frameAfter(100);
    expect(planned).not.toHaveBeenCalled();
    screen.budget.release();
    expect(planned).toHaveBeenCalledOnce();
    expect(added).toHaveBeenCalledOnce();
  });

  it('include those that an earlier frame had no time for', () => {
    const screen = new Screen();
    const postponed = screen.drawing(1);
    screen.budget.draw(screen.drawing(10));
    screen.budget.draw(postponed);
    screen.frameAfter(10);
    screen.budget.hold();
    screen.frameAfter(16);
    expect(postponed).not.toHaveBeenCalled();
    screen.budget.release();
    expect(postponed).toHaveBeenCalledOnce();
  });

  it('do not keep later ones from running', () => {
    const screen = new Screen();
    screen.budget.draw(screen.drawing(1));
    screen.budget.hold();
    screen.frameAfter(16);
    screen.budget.release();
    const later = screen.drawing(1);
    screen.budget.draw(later);
    screen.frameAfter(screen.budget.allowance.beatMs);
    expect(later).toHaveBeenCalledOnce();
  });
});
