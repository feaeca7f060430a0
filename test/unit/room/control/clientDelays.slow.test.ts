/** Holding and slowing a client in a room. */

import { expect, it } from 'vitest';
import { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { sessionIdToString } from '../../../../src/core/wire/ids.ts';
import { activeFaultField } from '../../../../src/faults/activeFaultField.ts';
import { formatSeatHost } from '../../../../src/room/membership/seats/seats.ts';
import { controlledRoom } from './controlledRoom.ts';

async function roomWithClient() {
  const scene = await controlledRoom();
  const client = new ZooKeeper(scene.host.tab.seated.clientWorld, {
    addresses: [formatSeatHost(1)],
  });
  await scene.room.until(() => client.state === 'connected', 10_000);
  return { ...scene, client, id: sessionIdToString(client.sessionId) };
}

it('the latest delay applies to every server, also to one that joins later, and each is an event', async () => {
  const { room, host, viewer, join, give, client, id } = await roomWithClient();
  for (const line of [`hold ${client.sessionId}`, `slow ${id} 50`]) {
    expect((await give(line, 30_000)).answer).toBeNull();
  }
  for (const { server } of [host, viewer, await join()]) {
    expect(server.condition.clientDelays).toEqual([[client.sessionId, 50]]);
  }
  await room.run(30_000);
  expect(viewer.server.condition.clientDelays).toEqual([]);
  expect(
    viewer.records.flatMap(({ event }) => (event.type === 'deed' && event.command) || []),
  ).toEqual([`hold ${id}`, `slow ${id} 50`, 'heal']);
});

it('a held client can be released without a leader, and an unknown one not at all', async () => {
  const { room, host, leader, third, give, id } = await roomWithClient();
  await give(`hold ${id}`);
  for (const line of ['hold 0x1', 'slow 0x1 5', 'release 0x1']) {
    expect((await give(line)).answer).toContain('no session 0x1');
  }
  for (const { tab } of [leader, third]) tab.close();
  await room.run(2_000);
  expect((await give(`release ${id}`)).answer).toBeNull();
  expect(host.control.faults).toEqual([]);
});

it('a server that holds a client still reports its other faults', async () => {
  const { room, viewer, give, id } = await roomWithClient();
  for (const line of [`hold ${id}`, 'freeze 3']) await give(line);
  await room.run(1_000);
  expect(viewer.control.isFrozen(3)).toBe(true);
});

it.each([Infinity, 0, 50])(
  'a delay of %d ms is written as a kind that the format of films has',
  (delayMs) => {
    const fault = { kind: 'clientDelay', server: 1, client: '0x7', delayMs } as const;
    const json: unknown = JSON.parse(JSON.stringify(activeFaultField.write(fault)));
    expect(json).toMatchObject({ kind: 'cutOff' });
    expect(activeFaultField.read(json)).toEqual(fault);
  },
);

it.each(['cut', 'hold'])('every tab records an expiry between "%s" and its heal', async (verb) => {
  const { room, host, leader, third, viewer, give, id } = await roomWithClient();
  const lines = [`${verb} ${id}`, `expire ${id}`, 'heal'];
  for (const line of lines) expect((await give(line)).answer).toBeNull();
  await room.run(15_000);
  for (const { records } of [host, leader, third, viewer]) {
    expect(records.flatMap(({ event }) => (event.type === 'deed' && event.command) || [])).toEqual(
      lines,
    );
  }
});
