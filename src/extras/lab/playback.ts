/**
 * Plays a run forwards to any position. The same run always produces the same events, regardless of how the work is
 * sliced. Seeking backwards requires a replay from the start, which takes milliseconds.
 */

import { parseRunLine, execute } from './commands.ts';
import { UNRESOLVED_EVENT_COUNT, type TimedCommand } from '../../inspect/runs/timedCommand.ts';
import { type LabListener, LabWorld } from './labWorld.ts';
import type { Run } from '../../inspect/runs/run.ts';

/** A position in a run: the number of events and of commands before it, and its time. */
export interface RunPosition {
  readonly eventCount: number;
  readonly commandCount: number;
  readonly timeMs: number;
}

export class Playback {
  readonly world: LabWorld;
  readonly #start: Omit<Run, 'commands'>;
  /**
   * Updated in place, because filling in `eventCount` would otherwise copy the array for each of thousands of commands.
   */
  #commands: TimedCommand[];
  #commandCount = 0;
  #hasDiverged = false;

  constructor({ commands, ...start }: Run, listener: LabListener) {
    this.#start = start;
    this.#commands = [...commands];
    this.world = new LabWorld(start.setup, listener, start.disks);
  }

  get position(): RunPosition {
    const { eventCount, nowMs } = this.world.time;
    return { eventCount, commandCount: this.#commandCount, timeMs: nowMs };
  }

  /** The run with only the commands executed so far. */
  get run(): Run {
    return { ...this.#start, commands: this.#commands.slice(0, this.#commandCount) };
  }

  /** The run with all its commands, executed or not. */
  get script(): Run {
    return { ...this.#start, commands: [...this.#commands] };
  }

  /** Drops the commands that have not been executed. */
  dropLaterCommands(): void {
    this.#commands = this.#commands.slice(0, this.#commandCount);
  }

  /** True if a command did not match its recorded position, which means that another build recorded the run. */
  get hasDiverged(): boolean {
    return this.#hasDiverged;
  }

  /** Whether `position` can be reached only by a replay from the start. */
  hasPassed({ eventCount, commandCount }: RunPosition): boolean {
    return this.world.time.eventCount > eventCount || this.#commandCount > commandCount;
  }

  /**
   * Replaces the run's commands without a replay. Returns false, and changes nothing, if the new commands would have
   * played differently up to the current position.
   */
  switchCommands(commands: readonly TimedCommand[]): boolean {
    const executed = this.#commands.slice(0, this.#commandCount);
    if (!executed.every((each, at) => isSameCommand(each, commands[at]))) return false;
    const { eventCount, timeMs } = this.position;
    const next = commands[executed.length];
    if (next !== undefined && (next.eventCount < eventCount || next.timeMs < timeMs)) return false;
    this.#commands = [...executed, ...commands.slice(executed.length)];
    return true;
  }

  /** Plays towards `target` for at most `maxEventCount` events. Returns false if work remains. */
  playTo(target: RunPosition, maxEventCount = Infinity): boolean {
    const { time } = this.world;
    const endCount = time.eventCount + maxEventCount;
    for (;;) {
      if (this.#hasReached(target)) {
        if (target.timeMs > time.nowMs && time.nextEventMs() >= target.timeMs) {
          time.advanceTo(target.timeMs);
        }
        return true;
      }
      if (time.eventCount >= endCount) return false;
      if (!this.#next()) return true;
    }
  }

  /** Plays up to and including all events at `timeMs`. Returns false if it stopped at `maxEventCount`. */
  playUntil(timeMs: number, maxEventCount = Infinity): boolean {
    const { time } = this.world;
    const endCount = time.eventCount + maxEventCount;
    while (this.#nextMs() <= timeMs) {
      if (time.eventCount >= endCount) return false;
      this.#next();
    }
    if (timeMs > time.nowMs) time.advanceTo(timeMs);
    return true;
  }

  /** Plays the next command or event. Returns false, and plays nothing, if none is due by `timeMs`. */
  stepBy(timeMs: number): boolean {
    return this.#nextMs() <= timeMs && this.#next();
  }

  /**
   * Executes a command now, and drops the run's later commands.
   * @throws RunTextError if the command is invalid
   */
  do(command: string): void {
    const { eventCount, timeMs } = this.position;
    const before = this.#commands;
    this.#commands = [
      ...this.#commands.slice(0, this.#commandCount),
      { timeMs, eventCount, command },
    ];
    try {
      this.#execute(command);
    } catch (error) {
      this.#commands = before;
      this.#commandCount--;
      throw error;
    }
  }

  /** Executes a command. Its event is emitted first, so that it precedes the command's synchronous effects. */
  #execute(line: string): void {
    this.#commandCount++;
    const { command } = parseRunLine(line, this.world.serverCount);
    this.world.emit({ topic: 'room', type: 'deed', command: line, parsed: command });
    execute(command, this.world);
  }

  #hasReached({ eventCount, commandCount }: RunPosition): boolean {
    return this.world.time.eventCount >= eventCount && this.#commandCount >= commandCount;
  }

  /** Executes one command or event. Returns false if none is left. */
  #next(): boolean {
    const timed = this.#dueCommand();
    if (timed === null) return this.world.time.step();
    const { time } = this.world;
    if (timed.timeMs > time.nowMs) time.advanceTo(timed.timeMs);
    if (timed.eventCount === UNRESOLVED_EVENT_COUNT) {
      this.#commands[this.#commandCount] = { ...timed, eventCount: time.eventCount };
    }
    this.#execute(timed.command);
    return true;
  }

  #nextMs(): number {
    const timed = this.#dueCommand();
    if (timed !== null) return Math.max(timed.timeMs, this.world.time.nowMs);
    return this.world.time.nextEventMs();
  }

  /**
   * Returns the next command if it is due. If its recorded event count and time disagree, the run has diverged and the
   * time is used.
   */
  #dueCommand(): TimedCommand | null {
    const timed = this.#commands[this.#commandCount];
    if (timed === undefined) return null;
    const { time } = this.world;
    const nextMs = time.nextEventMs();
    if (timed.eventCount === UNRESOLVED_EVENT_COUNT) return nextMs > timed.timeMs ? timed : null;
    const isAtPosition = time.eventCount === timed.eventCount && nextMs >= timed.timeMs;
    if (isAtPosition) return timed;
    const isAhead =
      time.eventCount < timed.eventCount ? nextMs <= timed.timeMs : nextMs < timed.timeMs;
    if (isAhead) return null;
    this.#hasDiverged = true;
    return timed;
  }
}

const isSameCommand = (executed: TimedCommand, other: TimedCommand | undefined): boolean =>
  executed.command === other?.command &&
  executed.timeMs === other.timeMs &&
  executed.eventCount === other.eventCount;

/**
 * Maximum number of events to play when resolving positions, less than a second of work. Later commands keep only their
 * time.
 */
const MAX_RESOLVED_EVENTS_COUNT = 50_000;

/**
 * Fills in the `eventCount` of commands that have only a time.
 * @throws RunTextError if a command is invalid
 */
export function resolvePositions(run: Run): Run {
  if (run.commands.every(({ eventCount }) => eventCount !== UNRESOLVED_EVENT_COUNT)) return run;
  // The listener subscribes to all events although it ignores them. This warms up the JIT compiler
  // for the playback that follows.
  const playback = new Playback(run, { record: () => {}, client: () => {} });
  const end: RunPosition = { eventCount: 0, commandCount: run.commands.length, timeMs: 0 };
  playback.playTo(end, MAX_RESOLVED_EVENTS_COUNT);
  return playback.script;
}
