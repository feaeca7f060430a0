/** No sequence of wipes leaves a room without a majority that has data. */

import { expect, it } from 'vitest';
import { controlledRoom, type Member } from './controlledRoom.ts';

const REFUSAL = 'must keep their data';

/** Until its disk is open, a server cannot report that the disk is empty. */
function delayStart({ tab: { server, clock } }: Member): void {
  const start = server.start.bind(server);
  server.start = (...args) => void clock.after(3_000, () => start(...args));
}

it('refuses a second wipe while the first is under way', async () => {
  const { host, third, give } = await controlledRoom();
  third.tab.browser.storeMs = 3_000;
  void host.control.fault('wipe 3');
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it.each(['heal', 'start 3'])('refuses a second wipe right after "%s"', async (line) => {
  const { third, give } = await controlledRoom();
  await give('wipe 3');
  delayStart(third);
  await give(line);
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it.each(['leader', 'third'] as const)(
  'refuses a second wipe in the tab of the %s, which did not give the first',
  async (name) => {
    const { room, give, ...members } = await controlledRoom();
    await give('wipe 3');
    await room.run(1_000);
    delayStart(members.third);
    await give('heal');
    const answer = members[name].control.fault('wipe 1');
    await room.run(1_000);
    expect(await answer).toContain(REFUSAL);
  },
);

it('refuses a second wipe after the wiped server’s tab has closed', async () => {
  const { room, third, give } = await controlledRoom();
  await give('wipe 3');
  third.tab.close();
  await room.run(5_000);
  expect((await give('wipe 2')).answer).toContain(REFUSAL);
});

it('allows the next wipe once the server has had its data back, even if it is down again', async () => {
  const { room, give } = await controlledRoom();
  await give('wipe 3');
  await give('heal');
  await room.run(15_000);
  await give('crash 3');
  expect((await give('wipe 2')).answer).toBeNull();
});

it('does not count a wipe of a server that is not in the room', async () => {
  const { room, third, give } = await controlledRoom();
  third.tab.close();
  await room.run(5_000);
  expect((await give('wipe 3')).answer).toContain('not in the room');
  expect((await give('wipe 2')).answer).toBeNull();
});
