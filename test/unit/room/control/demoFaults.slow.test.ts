import { expect, it } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { controlledRoom } from './controlledRoom.ts';

it('any tab with control ends the demo’s faults and no others, even without a quorum or the session', async () => {
  const { room, host, leader, third, give } = await controlledRoom();
  const clients = [1, 2].map(
    () =>
      new ZooKeeper(host.tab.seated.clientWorld, { addresses: ['tab-1'], sessionTimeoutMs: 4_000 }),
  );
  await room.run(1_000);
  const [worker, own] = clients.map(({ sessionId }) =>
    sessionIdToString(sessionId ?? expect.fail()),
  );
  await give(`cut ${own}`, Infinity);
  await give('crash 4', Infinity);
  void host.control.fault(`cut ${worker}`, Infinity, { isDemo: true });
  await room.run(10_000);
  void host.control.fault('crash 2 3', Infinity, { isDemo: true });
  await room.run(3_000);
  expect([leader.server.running, third.server.running]).toEqual([false, false]);

  const eventCount = host.records.length;
  const ended = third.control.endDemoFaults();
  await room.run(5_000);
  expect(await ended).toBeNull();
  for (const { control } of [host, leader, third]) {
    const parts = control.faults.map(({ part, server }) =>
      part === 'life' ? `life ${server}` : part,
    );
    expect(new Set(parts)).toEqual(new Set([`session ${own}`, 'life 4']));
  }
  const commands = host.records
    .slice(eventCount)
    .map(({ event }) => event.type === 'deed' && event.command);
  expect(commands.filter(Boolean).sort()).toEqual(['start 2', 'start 3']);
});
