/**
 * Records a room's faults and their ends as events. Each tab does so itself, from the reports that it gets by
 * signalling: the affected server may be frozen, cut off or closed, and then sends no events.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { ActiveFault, Fault } from '../../core/ports/command.ts';
import type { ProbeRecord, RoomEvent } from '../../core/ports/probe.ts';
import { sid as sidOf } from '../../core/wire/ids.ts';
import { MIN_EVENT_GAP_MS } from '../../events/timeline/causalOrder.ts';
import { formatFault } from '../../faults/fault.ts';
import { areSameFaults, findFaultChanges, isOneSided } from '../../faults/faultChanges.ts';
import type { RoomFault } from '../membership/admin.ts';
import { listActiveFaults } from './faultText.ts';

/** Each end of a link reports its own direction. This is how long the first report waits for the others. */
const OTHER_END_MS = 1_000;
/** A larger difference between two tabs' times is one of their clocks, and not the delay of a message. */
const MAX_DELAY_MS = 2_000;
/** The number of events kept for tabs that join later. */
const HISTORY_COUNT = 20;

export interface FaultEventsWorld {
  readonly sid: number;
  readonly clock: Pick<Clock, 'after' | 'wallTime'>;
  /** The time by the events' clock. */
  nowMs(): number;
  faults(): readonly RoomFault[];
  hasTab(server: number): boolean;
  emit(record: ProbeRecord): void;
}

export class FaultEvents {
  readonly #world: FaultEventsWorld;
  readonly #startedMs: number;
  #history: readonly ProbeRecord[] = [];
  #active: readonly ActiveFault[] = [];
  #notices: ReadonlySet<string> = new Set();
  #waiting: { readonly timeMs: number; readonly timer: Timer } | null = null;
  #hasAdopted = false;

  constructor(world: FaultEventsWorld) {
    this.#world = world;
    this.#startedMs = world.nowMs();
  }

  get history(): readonly ProbeRecord[] {
    return this.#history;
  }

  get nowMs(): number {
    return this.#world.nowMs();
  }

  /** Call whenever the faults may have changed. `reportedAtMs` is by the wall clock of the member that said so. */
  update(reportedAtMs = this.#world.clock.wallTime()): void {
    const { clock } = this.#world;
    // A report may arrive after the fault's first effects.
    const delayMs = clock.wallTime() - reportedAtMs + 1;
    const timeMs = this.nowMs - (delayMs > 0 && delayMs < MAX_DELAY_MS ? delayMs : 0);
    const faults = this.#world.faults();
    this.#recordNotices(faults, timeMs);
    if (isOneSided(this.#active, listActiveFaults(faults))) {
      this.#waiting ??= {
        timeMs,
        timer: clock.after(OTHER_END_MS, () => this.#recordChanges(timeMs)),
      };
    } else this.#recordChanges(Math.min(timeMs, this.#waiting?.timeMs ?? timeMs));
  }

  /** Takes the faults from before this tab joined from another tab, whose clock showed `theirNowMs`. */
  adopt(history: readonly ProbeRecord[], theirNowMs: number): void {
    if (this.#hasAdopted) return;
    const differenceMs = this.nowMs - theirNowMs;
    const offsetMs = Math.abs(differenceMs) < MAX_DELAY_MS ? 0 : differenceMs;
    const earlier = history
      .slice(-HISTORY_COUNT)
      .map((record) => ({
        ...record,
        sid: sidOf(this.#world.sid),
        timeMs: record.timeMs + offsetMs,
      }))
      .filter(
        ({ event, timeMs }) =>
          event.type === 'deed' && event.faults !== undefined && timeMs < this.#startedMs,
      );
    if (earlier.length === 0) return;
    this.#hasAdopted = true;
    for (const record of earlier) this.#world.emit(record);
    this.#history = [...earlier, ...this.#history];
    // They may have ended since.
    this.#record(null, this.nowMs);
  }

  #recordChanges(timeMs: number): void {
    this.#waiting?.timer.cancel();
    this.#waiting = null;
    const faults = this.#world.faults();
    const before = this.#active;
    this.#active = listActiveFaults(faults);
    if (areSameFaults(before, this.#active)) return;
    // A fault of a process also ends when its tab closes, but nothing starts then.
    const lasting = before.filter(
      ({ kind, server }) => kind !== 'process' || this.#world.hasTab(server),
    );
    const changes = findFaultChanges(lasting, this.#active)
      .map(({ command, added }) => ({
        command,
        fault: faults.find(({ active }) => active === added),
      }))
      .filter(({ fault }) => fault === undefined || this.#isNews(fault));
    if (changes.length === 0) this.#record(null, this.nowMs);
    for (const { command, fault } of changes) this.#record(command, timeMs, fault?.by);
  }

  /** A fault that is older than this tab did not begin when the tab heard of it. */
  #isNews({ endsAtMs, durationMs }: RoomFault): boolean {
    if (durationMs === undefined) return true;
    const ageMs = this.#world.clock.wallTime() - (endsAtMs - durationMs);
    return ageMs <= this.nowMs - this.#startedMs;
  }

  /** `break` and `expire` are over at once. The room lists them for a few seconds. */
  #recordNotices(faults: readonly RoomFault[], timeMs: number): void {
    const lines = new Set<string>();
    for (const { isNotice, part, server, by } of faults) {
      if (isNotice !== true) continue;
      const [kind, name = ''] = part.split(' ');
      const between = [Math.min(server, Number(name)), Math.max(server, Number(name))] as const;
      const command: Fault =
        kind === 'link' ? { verb: 'break', between } : { verb: 'expire', client: name };
      const line = formatFault(command);
      if (!lines.has(line) && !this.#notices.has(line)) this.#record(command, timeMs, by);
      lines.add(line);
    }
    this.#notices = lines;
  }

  #record(command: Fault | null, atMs: number, by?: number): void {
    const event: RoomEvent = {
      topic: 'room',
      type: 'deed',
      ...(command === null ? { command: '' } : { command: formatFault(command), parsed: command }),
      faults: this.#active,
      ...(by !== undefined && { by }),
    };
    const lastMs = this.#history.at(-1)?.timeMs ?? -Infinity;
    const timeMs = Math.max(atMs, this.#startedMs, lastMs + MIN_EVENT_GAP_MS);
    const wallTimeMs = this.#world.clock.wallTime();
    const record = { sid: sidOf(this.#world.sid), timeMs, wallTimeMs, sequence: 0, event };
    this.#history = [...this.#history, record].slice(-HISTORY_COUNT);
    this.#world.emit(record);
  }
}
