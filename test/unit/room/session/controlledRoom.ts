/** A simulated room of three voters and an observer, each in its own browser, whose tabs can give commands. */

import { addControl } from '../../../sim/rooms/control.ts';
import { scene } from '../scene.ts';

export type Member = ReturnType<typeof addControl>;

export async function controlledRoom() {
  const { room, a, b, c, open, serve } = scene(3, 'control');
  const join = async (browser = room.addBrowser()) => addControl(room, await open(browser));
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
