/** Virtual time: one event queue for the whole simulation, and a `Clock` for each simulated process. */

import type { Clock, Timer } from '../../core/ports/clock.ts';

/** More events than this at one instant indicate an infinite loop. */
const MAX_EVENTS_PER_INSTANT_COUNT = 1_000_000;

/** An arbitrary fixed date. */
const START_WALL_TIME_MS = 1_700_000_000_000;

/** `task` is set to null on cancellation, so a task can be cancelled even while it is queued in a frozen process. */
interface Task {
  task: (() => void) | null;
}

class ScheduledEvent implements Task, Timer {
  readonly timeMs: number;
  readonly order: number;
  /** The clock of the process that owns the task, or null for the simulation's own tasks. */
  readonly clock: SimClock | null;
  task: (() => void) | null;
  nextSoon: ScheduledEvent | undefined;

  constructor(timeMs: number, order: number, clock: SimClock | null, task: () => void) {
    this.timeMs = timeMs;
    this.order = order;
    this.clock = clock;
    this.task = task;
  }

  cancel(): void {
    this.task = null;
  }
}

/** The event queue. Events run in time order, with ties in scheduling order. */
export class SimTime {
  #nowMs = 0;
  #order = 0;
  #eventCount = 0;
  #instantCount = 0;
  readonly #heap: ScheduledEvent[] = [];
  /** Events scheduled with no delay. A linked queue is faster for them than the heap. */
  #firstSoon: ScheduledEvent | undefined;
  #lastSoon: ScheduledEvent | undefined;

  get nowMs(): number {
    return this.#nowMs;
  }

  /**
   * The number of events run so far. It identifies a position in a run, regardless of the step sizes used to get there.
   */
  get eventCount(): number {
    return this.#eventCount;
  }

  /** `clock` identifies the process that owns the task, if any. */
  schedule(delayMs: number, task: () => void, clock: SimClock | null = null): Timer {
    if (!(delayMs >= 0)) throw new RangeError(`cannot schedule ${delayMs} ms ahead`);
    const event = new ScheduledEvent(this.#nowMs + delayMs, this.#order++, clock, task);
    if (delayMs === 0) this.#appendSoon(event);
    else push(this.#heap, event);
    return event;
  }

  #appendSoon(event: ScheduledEvent): void {
    if (this.#lastSoon === undefined) this.#firstSoon = event;
    else this.#lastSoon.nextSoon = event;
    this.#lastSoon = event;
  }

  /** Runs the next event and lets its errors propagate. Returns false if there is none. */
  step(): boolean {
    for (;;) {
      const event = this.#peek();
      if (event === undefined) return false;
      this.#remove(event);
      if (this.#run(event)) return true;
    }
  }

  /** Returns false if the event was cancelled. */
  #run(event: ScheduledEvent): boolean {
    const { task, clock } = event;
    if (task === null) return false;
    this.#advance(event.timeMs);
    this.#count();
    if (clock === null) task();
    else clock.perform(event, task);
    return true;
  }

  /** Runs all events of the next `durationMs` and advances the time by exactly that much. */
  runFor(durationMs: number): void {
    const endMs = this.#nowMs + durationMs;
    for (let next = this.#peek(); next !== undefined && next.timeMs <= endMs; next = this.#peek()) {
      this.#remove(next);
      this.#run(next);
    }
    this.#advance(endMs);
  }

  /** Advances the time without running events. Throws if one is due earlier. */
  advanceTo(untilMs: number): void {
    if (this.nextEventMs() < untilMs) throw new RangeError(`something is due before ${untilMs} ms`);
    this.#advance(untilMs);
  }

  /** Runs until `condition` holds, checking after every event. Returns false after `limitMs`. */
  runUntil(condition: () => boolean, limitMs: number): boolean {
    const endMs = this.#nowMs + limitMs;
    while (!condition()) {
      if (this.nextEventMs() > endMs) {
        if (Number.isFinite(endMs)) this.#advance(endMs);
        return false;
      }
      this.step();
    }
    return true;
  }

  /** When the next event is due; Infinity if there is none. */
  nextEventMs(): number {
    for (;;) {
      const next = this.#peek();
      if (next === undefined) return Infinity;
      if (next.task !== null) return next.timeMs;
      this.#remove(next);
    }
  }

  /**
   * Returns the next event. Heap events that are due now were scheduled before those without a delay, so they come first.
   */
  #peek(): ScheduledEvent | undefined {
    const soon = this.#firstSoon;
    const head = this.#heap[0];
    if (soon === undefined) return head;
    return head !== undefined && before(head, soon) ? head : soon;
  }

  /** Removes the event that `#peek` returned. */
  #remove(next: ScheduledEvent): void {
    if (next !== this.#firstSoon) return removeFirst(this.#heap);
    this.#firstSoon = next.nextSoon;
    next.nextSoon = undefined;
    if (this.#firstSoon === undefined) this.#lastSoon = undefined;
  }

  #advance(toMs: number): void {
    if (toMs <= this.#nowMs) return;
    this.#nowMs = toMs;
    this.#instantCount = 0;
  }

  #count(): void {
    this.#eventCount++;
    this.#instantCount++;
    if (this.#instantCount > MAX_EVENTS_PER_INSTANT_COUNT) {
      throw new Error(
        `virtual time is stuck at ${this.#nowMs} ms: a task keeps rescheduling itself`,
      );
    }
  }
}

/** A machine's clock settings, which persist across restarts. */
export interface ClockSettings {
  /** Added to the wall time. It can change at any moment. */
  wallOffsetMs: number;
  /** The speed of the monotonic clock relative to true time. A change applies from the next boot. */
  rate: number;
}

type ProcessState =
  | { state: 'running' }
  /** While `thawing`, waiting tasks run one by one and new ones queue behind them. */
  | { state: 'frozen' | 'thawing'; waiting: Task[] }
  | { state: 'ended' };

/** The clock of one server or client process. After `end`, none of its tasks run. */
export class SimClock implements Clock {
  readonly #time: SimTime;
  readonly #timepiece: ClockSettings;
  /** Fixed at boot, because a change would make pending timers fire at the wrong time. */
  readonly #rate: number;
  readonly #ran: () => void;
  #process: ProcessState = { state: 'running' };

  /** `ran` is called after each task, so that the simulation can let promises settle. */
  constructor(
    time: SimTime,
    timepiece: ClockSettings = { wallOffsetMs: 0, rate: 1 },
    ran: () => void = () => {},
  ) {
    this.#time = time;
    this.#timepiece = timepiece;
    this.#rate = timepiece.rate;
    this.#ran = ran;
  }

  now(): number {
    return this.#time.nowMs * this.#rate;
  }

  wallTime(): number {
    return Math.floor(START_WALL_TIME_MS + this.#timepiece.wallOffsetMs + this.now());
  }

  after(delayMs: number, task: () => void): Timer {
    return this.#time.schedule(Math.max(0, delayMs) / this.#rate, task, this);
  }

  soon(task: () => void): Timer {
    return this.after(0, task);
  }

  get alive(): boolean {
    return this.#process.state !== 'ended';
  }

  /** True if the process is neither frozen nor terminated. */
  get running(): boolean {
    return this.#process.state === 'running';
  }

  /** Runs a task in this process: now if it is running, after the thaw if it is frozen, never if it has exited. */
  run(task: () => void): void {
    switch (this.#process.state) {
      case 'running':
        task();
        this.#ran();
        return;
      case 'frozen':
      case 'thawing':
        this.#process.waiting.push({ task });
        return;
      case 'ended':
        return;
    }
  }

  /** @internal Called when one of this clock's events is due. */
  perform(event: Task, task: () => void): void {
    if (this.#process.state === 'frozen' || this.#process.state === 'thawing') {
      this.#process.waiting.push(event);
      return;
    }
    event.task = null;
    this.run(task);
  }

  /** Like a frozen tab or SIGSTOP: tasks wait and sockets stay open. */
  freeze(): void {
    if (this.#process.state === 'running') this.#process = { state: 'frozen', waiting: [] };
    else if (this.#process.state === 'thawing') this.#process.state = 'frozen';
  }

  thaw(): void {
    if (this.#process.state !== 'frozen') return;
    this.#process.state = 'thawing';
    this.#catchUp();
  }

  /** Runs waiting tasks in arrival order, so that byte streams stay ordered. */
  #catchUp(): void {
    this.#time.schedule(0, () => {
      if (this.#process.state !== 'thawing') return;
      const next = this.#process.waiting.shift();
      if (next === undefined) {
        this.#process = { state: 'running' };
        return;
      }
      this.#catchUp();
      const { task } = next;
      next.task = null;
      if (task === null) return;
      task();
      this.#ran();
    });
  }

  end(): void {
    this.#process = { state: 'ended' };
  }
}

function before(left: ScheduledEvent, right: ScheduledEvent): boolean {
  return left.timeMs < right.timeMs || (left.timeMs === right.timeMs && left.order < right.order);
}

function push(heap: ScheduledEvent[], event: ScheduledEvent): void {
  let index = heap.length;
  heap.push(event);
  while (index > 0) {
    const parentIndex = (index - 1) >> 1;
    const parent = heap[parentIndex];
    if (parent === undefined || !before(event, parent)) break;
    heap[index] = parent;
    index = parentIndex;
  }
  heap[index] = event;
}

function removeFirst(heap: ScheduledEvent[]): void {
  const last = heap.pop();
  if (last === undefined || heap.length === 0) return;
  let index = 0;
  for (;;) {
    let childIndex = 2 * index + 1;
    let child = heap[childIndex];
    if (child === undefined) break;
    const right = heap[childIndex + 1];
    if (right !== undefined && before(right, child)) {
      child = right;
      childIndex++;
    }
    if (!before(child, last)) break;
    heap[index] = child;
    index = childIndex;
  }
  heap[index] = last;
}
