/** Phones in the demo: their names, their turns with the microphone, and what they are told. */

import { expect, it } from 'vitest';
import type { Phone } from '../../../../src/room/demo/phone.ts';
import { TestDemo } from './testDemo.ts';

/** The phones queue in their order. */
async function openQueue(count: number) {
  const demo = await TestDemo.open();
  const director = await demo.start();
  const phones: Phone[] = [];
  while (phones.length < count) phones.push(await demo.phone());
  for (const phone of phones) {
    phone.queue();
    await demo.until(() => phone.aheadCount !== null);
  }
  const at = (index: number): Phone => phones.at(index) ?? expect.fail();
  const sleep = (ms: number) => demo.ensemble.simulation.sleep(ms);
  return { demo, director, phones, at, sleep };
}

it('phones get different names and the colour', async () => {
  const demo = await TestDemo.open();
  const director = await demo.start();
  const phones = [await demo.phone()];
  while (phones.length < 40) phones.push(await demo.phone());
  await demo.settle(director.setColour('teal'));
  await demo.until(() => phones.every(({ colour }) => colour === 'teal'), 1_000);
  await demo.until(
    () => demo.snapshot?.queue.every(({ status }) => status?.colour === 'teal') === true,
  );
  expect(new Set(phones.map(({ name }) => name)).size).toBe(40);
});

it('thirty phones take turns in order through an election, and neither stop the jobs nor move the lock', async () => {
  const { demo, phones, at } = await openQueue(30);
  const { holder, jobCount } = demo;
  const sessions = () => phones.map(({ participant }) => participant.session?.sessionId);
  const before = sessions();
  demo.ensemble.crash(Number(demo.ensemble.leader()));
  for (const phone of phones) await demo.until(() => phone.turn === 'holding', 10_000);
  expect(phones.filter(({ outcome }) => outcome === 'timeUp')).toHaveLength(29);
  expect([sessions(), at(0).participant.error]).toEqual([before, null]);
  expect(demo.holder?.path).toBe(holder?.path);
  expect(demo.jobCount - jobCount).toBeGreaterThan(90);
});

it('a turn lasts 5 s while others wait, and as long as nobody does', async () => {
  const { demo, at, sleep } = await openQueue(2);
  await sleep(4_800);
  expect(at(0).turn).toBe('holding');
  await demo.until(() => at(1).turn === 'holding', 400);
  await sleep(60_000);
  expect(at(1).turn).toBe('holding');
  at(0).queue();
  await demo.until(() => at(0).turn === 'holding' && at(1).outcome === 'timeUp', 400);
  expect(at(0).outcome).toBeNull();
});

it('a phone knows roughly how many are ahead while the queue moves', async () => {
  const { demo, phones, at, sleep } = await openQueue(12);
  expect(at(-1).aheadCount).toBe(11);
  for (let count = 0; count < 50; count++) {
    await sleep(1_000);
    const actual = (demo.snapshot?.microphone?.length ?? 0) - 1;
    expect(Number(phones.at(-1)?.aheadCount) - actual).toBeOneOf([0, 1, 2, 3]);
  }
});

it('a phone that leaves the queue makes room, also if it taps twice at once', async () => {
  const { demo, at } = await openQueue(3);
  at(1).leave();
  at(0).leave();
  await demo.until(() => at(2).turn === 'holding' && at(0).outcome === 'left', 400);
  at(0).queue();
  at(0).leave();
  await demo.until(() => at(0).outcome === 'left' && demo.snapshot?.microphone?.length === 1, 400);
});

it('a phone whose turn the host skips is told, also if it passes the microphone on just then', async () => {
  const { demo, director, at, sleep } = await openQueue(3);
  const skip = () => director.skip(demo.snapshot?.microphone?.[0]?.path ?? expect.fail());
  await demo.settle(skip());
  await sleep(200);
  expect([at(0).outcome, at(1).turn]).toEqual(['skipped', 'holding']);
  const { session } = at(1).participant;
  demo.machineOf(at(1)).freeze();
  await demo.settle(skip());
  at(1).leave();
  demo.machineOf(at(1)).thaw();
  await sleep(200);
  expect(at(1)).toMatchObject({ outcome: 'left', participant: { session, error: null } });
});

it.each([
  [0, 'expiredHolding'],
  [1, 'expiredWaiting'],
])(
  'phone %i sleeps, blocks nobody, learns of its expiry and queues again',
  async (index, outcome) => {
    const { demo, at, sleep } = await openQueue(3);
    const [sleeper, { name }] = [at(index), at(index)];
    demo.machineOf(sleeper).freeze();
    await demo.until(() => at(2).turn === 'holding', 20_000);
    demo.machineOf(sleeper).thaw();
    await sleep(5_000);
    expect(sleeper).toMatchObject({ name, outcome, turn: 'none', isOnline: true });
    sleeper.queue();
    await demo.until(() => sleeper.turn === 'holding', 6_000);
  },
);

it('a reloaded phone resumes its session, its name and its place', async () => {
  const { demo, at } = await openQueue(3);
  const saved = at(1).save();
  demo.machineOf(at(1)).crash();
  const reloaded = await demo.phone(saved);
  await demo.until(() => reloaded.aheadCount === 1, 400);
  expect(reloaded.save()).toEqual(saved);
  await demo.until(() => reloaded.turn === 'holding', 5_000);
  await demo.until(() => at(2).turn === 'holding', 5_400);
});

it('a phone that is reloaded too late is told that its session expired', async () => {
  const { demo, at, sleep } = await openQueue(2);
  const saved = at(1).save();
  demo.machineOf(at(1)).crash();
  await sleep(15_000);
  expect(await demo.phone(saved)).toMatchObject({ name: saved?.name, outcome: 'expiredWaiting' });
});

it('an expiry notice outlasts a suggestion that the phone slept through, but not the next one', async () => {
  const { demo, director, at, sleep } = await openQueue(1);
  const [phone, machine] = [at(0), demo.machineOf(at(0))];
  machine.freeze();
  await demo.settle(director.moveStep(0, 1));
  await sleep(15_000);
  machine.thaw();
  await sleep(5_000);
  expect([phone.isOnline, phone.outcome]).toEqual([true, 'expiredHolding']);
  await demo.settle(director.moveStep(1, 2));
  await demo.until(() => phone.outcome === null, 1_000);
});

it('a phone shows the colour around that suggestion, and after any change until the next suggestion', async () => {
  const { demo, director, at, sleep } = await openQueue(1);
  const after = async (change: Promise<unknown>): Promise<boolean> => {
    await demo.settle(change);
    await sleep(500);
    return at(0).showsColour;
  };
  const shown = [at(0).showsColour, await after(director.setColour('teal'))];
  for (const step of [0, 1, 2, 3]) shown.push(await after(director.moveStep(step, step + 1)));
  expect(shown).toEqual([false, true, false, true, true, false]);
});
