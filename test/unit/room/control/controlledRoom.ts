/** A simulated room of three voters and an observer, each in its own browser, whose tabs can give commands. */

import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { scene } from '../scene.ts';

export type Member = ReturnType<typeof observe>;

/** What tests read of a seated tab. `records` are its fault events, in the simulation's time. */
function observe(tab: SimTab) {
  const { sid, control, eventSharing } = tab.seated;
  const records: ProbeRecord[] = [];
  eventSharing.listen((batch) => {
    for (const record of batch.records.filter(({ event }) => event.type === 'deed'))
      records.push({ ...record, timeMs: record.timeMs - tab.clock.originMs });
  });
  const server = {
    sid,
    crashCount: 0,
    get running() {
      return tab.server.run !== null;
    },
    get condition() {
      return tab.server.host.condition;
    },
  };
  const fault = tab.server.fault.bind(tab.server);
  tab.server.fault = (injected) => {
    if (injected.type === 'crash') server.crashCount++;
    fault(injected);
  };
  return { tab, control, server, records, events: tab.seated.faultEvents };
}

export async function controlledRoom() {
  const { room, a, b, c, open, serve } = scene(3, 'control');
  const join = async (browser = room.addBrowser()) => observe(await open(browser));
  const [host, leader, third, viewer] = [await join(a), await join(b), await join(c), await join()];
  await serve(...room.tabs);
  // Links are more patient while they are new.
  await room.run(15_000);
  return {
    room,
    host,
    leader,
    third,
    viewer,
    join,
    stall: ({ tab: { clock } }: Member, durationMs: number) => {
      clock.freeze();
      room.time.schedule(durationMs, () => clock.thaw());
    },
    /** Resolves with the host's answer and how long it took. */
    give: async (line: string, durationMs?: number) => {
      const startMs = room.time.nowMs;
      let answer: string | null | undefined;
      void host.control.fault(line, durationMs).then((result) => (answer = result));
      await room.until(() => answer !== undefined, 120_000);
      return { answer, tookMs: room.time.nowMs - startMs };
    },
  };
}
