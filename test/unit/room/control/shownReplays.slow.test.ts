/** The reference behind Show to guests, in a simulated room. */

import { expect, it } from 'vitest';
import type { ReplayReference } from '../../../../src/events/narration/index.ts';
import { ControlKey } from '../../../../src/room/membership/invites/control.ts';
import type { SimTab } from '../../../sim/rooms/tab.ts';
import { scene } from '../scene.ts';

const atStep = (count: number): ReplayReference => ({
  kind: 'election',
  event: { sid: 2, sequence: 17, timeMs: 1_000.5 },
  steps: Array.from({ length: count }, () => ({ kind: 'vote', sids: [1] })),
});

const showsOf = (tab: SimTab) => tab.seated.control.shownReplays;
const stepAt = (tab: SimTab) => showsOf(tab).current?.replay.steps.length ?? null;

async function openRoom() {
  const { room, a, b, open, serve, close } = scene(3, 'control');
  const [host, ownTab, guest] = [await open(a), await open(a), await open(b)];
  await serve(...room.tabs);
  async function show(tab: SimTab, count: number | null): Promise<void> {
    showsOf(tab).show(count === null ? null : atStep(count));
    await room.run(1_000);
  }
  return { room, host, ownTab, guest, open, close, show };
}

it('guests follow the steps until the show ends, and the host’s other tabs do not', async () => {
  const { room, host, ownTab, guest, open, show } = await openRoom();
  await show(host, 1);
  const { id } = showsOf(guest).current ?? {};
  await show(host, 2);
  const late = await open(room.addBrowser());
  expect([guest, late, ownTab, host].map(stepAt)).toEqual([2, 2, null, null]);
  expect(showsOf(guest).current).toEqual({
    id,
    tab: host.id,
    sid: host.seated.sid,
    replay: atStep(2),
  });
  await show(host, null);
  expect([guest, late].map(stepAt)).toEqual([null, null]);
  await show(host, 2);
  expect(showsOf(guest).current?.id).not.toBe(id);
});

it('a show ends when the host’s tab closes', async () => {
  const { host, guest, close, show } = await openRoom();
  await show(host, 1);
  const seen: unknown[] = [];
  showsOf(guest).onChange(() => seen.push(stepAt(guest)));
  await close(host);
  expect(seen.at(-1)).toBeNull();
});

it('of two shows the later one counts, and a tab that shows follows nobody', async () => {
  const { room, host, guest, open, show } = await openRoom();
  const third = await open(room.addBrowser());
  await show(host, 1);
  await show(guest, 5);
  await show(host, 2);
  expect([third, host, guest].map(stepAt)).toEqual([5, null, null]);
  await show(guest, null);
  expect([third, guest].map(stepAt)).toEqual([2, 2]);
});

it('ignores another key, a message that another tab repeats, and an old step', async () => {
  const { room, host, guest, open, show } = await openRoom();
  const third = await open(room.addBrowser());
  const tabOf = (tab: SimTab) => tab.seated.parts.session.tab;
  const { secret } = host.seated.parts.link;
  if (secret?.right !== 'control') throw new Error('The host has no control link.');
  const sign = (seed: Uint8Array, number: number) =>
    new ControlKey(seed).sign(
      JSON.stringify({ tab: tabOf(host), number, startNumber: 1, replay: atStep(9) }),
    );
  await show(host, 1);
  await show(host, 2);
  showsOf(guest).receive(tabOf(host), sign(new Uint8Array(16), 3));
  showsOf(guest).receive(tabOf(third), sign(secret.seed, 3));
  showsOf(guest).receive(tabOf(host), sign(secret.seed, 1));
  expect(stepAt(guest)).toBe(2);
  showsOf(guest).receive(tabOf(host), sign(secret.seed, 3));
  expect(stepAt(guest)).toBe(9);
});
