import { expect, test, vi } from 'vitest';
import { SimRoom } from '../../../sim/rooms/room.ts';

async function openIdleRoom(servers: 1 | 3) {
  const room = new SimRoom(1, servers);
  const browser = room.addBrowser();
  const tab = room.open(browser);
  for (let count = 1; count < servers; count++) room.open(browser);
  await room.run(10_000);
  expect(tab.isServing).toBe(true);
  return { room, tab };
}

test('the keep-alives of an idle room do not wake its page’s views', async () => {
  const { room, tab } = await openIdleRoom(3);
  const changed = vi.fn();
  tab.seated.onChange(changed);
  await room.run(5_000);
  expect(changed).not.toHaveBeenCalled();
});

test.each([1, 3] as const)(
  'the status shows a write within 200 ms, also after a pause (%i servers)',
  async (servers) => {
    const { room, tab } = await openIdleRoom(servers);
    const realZxid = () => tab.server.run?.peer?.status().zxid ?? 0n;
    // The pause moves each write to another moment between two keep-alives.
    for (let count = 0; count < 5; count++) {
      const before = realZxid();
      void room.write(tab);
      while (realZxid() === before) await room.run(5);
      await room.run(200);
      expect(tab.seated.status().zxid).toBeGreaterThan(before);
      await room.run(2_900);
    }
  },
);
