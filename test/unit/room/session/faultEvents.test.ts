/** Every tab records a room's faults and their ends, from reports that arrive one server at a time. */

import { expect, it } from 'vitest';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import { recordFromJson, recordToJson } from '../../../../src/events/eventCodec.ts';
import { readFault } from '../../../../src/faults/fault.ts';
import { applyFault, type FaultState } from '../../../../src/faults/faultState.ts';
import type { RoomFault } from '../../../../src/room/membership/admin.ts';
import { FaultEvents } from '../../../../src/room/session/faultEvents.ts';
import { describeFault, readOlderLabel } from '../../../../src/room/session/faultText.ts';

const SERVERS = [1, 2, 3, 4, 5];

class Tab {
  readonly records: ProbeRecord[] = [];
  readonly events: FaultEvents;
  readonly #timers = new Set<() => void>();
  state: FaultState = { servers: SERVERS, active: [] };
  faults: readonly RoomFault[] = [];
  hasTabs = true;
  nowMs: number;

  constructor(nowMs = 0) {
    this.nowMs = nowMs;
    this.events = new FaultEvents({
      sid: 1,
      clock: {
        wallTime: () => this.nowMs,
        after: (_delayMs, call) => {
          this.#timers.add(call);
          return { cancel: () => void this.#timers.delete(call) };
        },
      },
      nowMs: () => this.nowMs,
      faults: () => this.faults,
      hasTab: () => this.hasTabs,
      emit: (record) =>
        this.records.push(recordFromJson(JSON.parse(JSON.stringify(recordToJson(record))))),
    });
  }

  get commands(): readonly string[] {
    return this.records.flatMap(({ event }) => (event.type === 'deed' && event.command) || []);
  }

  inject(line: string): void {
    const sentAtMs = (this.nowMs += 5_000);
    const lease = { by: 2, durationMs: 60_000, endsAtMs: sentAtMs + 60_000 };
    this.state = applyFault(this.state, readFault(line, SERVERS));
    for (const server of SERVERS) {
      const own = this.state.active.filter((fault) => fault.server === server);
      this.faults = [
        ...this.faults.filter((fault) => fault.server !== server),
        ...own.map((fault) => ({ ...describeFault(fault), ...lease, server })),
      ];
      this.nowMs += 100;
      this.events.update(sentAtMs);
    }
    for (const call of this.#timers) call();
  }
}

it.each([
  ['partition 3 | 1 2 4 5', 'partition 1 2 | 3 4 5', 'release 1 3', 'heal'],
  ['hold 1 2', 'slow 1 2 50', 'hold 4 > 3', 'release 1 2', 'heal'],
  ['freeze 2', 'thaw 2', 'crash 2', 'wipe 2', 'start 2', 'powerOff 3', 'stop 4'],
  ['disk 1 slow', 'disk 1 full', 'disk 1 normal', 'clock 2 +500', 'clock 2 -700', 'clock 2 +200'],
  ['cut 0x1', 'heal'],
])('records each command once, at the time when it took effect: %s, …', (...lines) => {
  const tab = new Tab();
  for (const line of lines) {
    tab.inject(line);
    expect(tab.records.at(-1)?.timeMs).toBeCloseTo(tab.nowMs - 500, -1);
    expect(tab.faults.map((fault) => readOlderLabel(fault, fault.server))).toEqual(
      tab.faults.map(({ active }) => active),
    );
  }
  expect(tab.commands).toEqual(lines);
});

it('does not say that a frozen server resumed when its tab closes', () => {
  const tab = new Tab();
  tab.inject('freeze 2');
  [tab.faults, tab.hasTabs] = [[], false];
  tab.events.update();
  expect(tab.commands).toEqual(['freeze 2']);
  expect(tab.records.at(-1)?.event).toMatchObject({ faults: [] });
});

it('learns from another tab when an earlier fault began, whatever that tab’s clock shows', () => {
  const [early, late] = [new Tab(), new Tab(20_000)];
  early.inject('partition 3 | 1 2 4 5');
  late.faults = early.faults;
  late.events.update();
  for (const theirNowMs of [15_000, 16_000]) late.events.adopt(early.events.history, theirNowMs);
  expect(late.commands).toEqual(early.commands);
  expect(late.events.history[0]?.timeMs).toBeCloseTo(10_000, -1);
});
