/**
 * The sequence view draws its canvas only while on screen, but always keeps its text up to date.
 */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import MessagesPanel from '../../src/ui/messages/MessagesPanel.svelte';
import { drawn, show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { FakeStage } from './harness/fakeStage.ts';

const TIMEOUT = { timeout: 20_000 };

/** The number of non-empty pixels in the canvas. */
function drawnCount(): number {
  const canvas = document.querySelector('canvas');
  const context = canvas?.getContext('2d');
  if (!canvas || !context || canvas.width === 0) return 0;
  const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
  let count = 0;
  for (let at = 3; at < data.length; at += 4) if (data[at] !== 0) count++;
  return count;
}

test('the sequence only counts messages while it is off screen, and draws them when it appears', async () => {
  const told = await FakeStage.listening();
  const { host } = show(MessagesPanel, { cluster: told.cluster });
  Object.assign(host.style, { paddingTop: '300vh', height: 'calc(300vh + 30rem)' });
  await drawn();
  await drawn();
  await told.addEvents(await electionOfThree());
  const count = page.getByTestId('sequence-count');
  await expect.poll(() => count.element().textContent, TIMEOUT).toMatch(/^\s*[1-9]\d* of/);
  await drawn();
  expect(drawnCount()).toBe(0);
  count.element().scrollIntoView();
  await expect.poll(drawnCount, TIMEOUT).toBeGreaterThan(1_000);
});

test('the sequence redraws in the same frame in which it is resized, on or off screen', async () => {
  const told = await FakeStage.listening();
  const { host } = show(MessagesPanel, { cluster: told.cluster });
  await told.addEvents(await electionOfThree());
  await expect.poll(drawnCount, TIMEOUT).toBeGreaterThan(1_000);
  for (const [place, width] of [
    ['0', '700px'],
    ['300vh', '500px'],
  ] as const) {
    host.style.paddingTop = place;
    await drawn();
    await new Promise(requestAnimationFrame);
    host.style.width = width;
    await frameEnds();
    const canvas = document.querySelector('canvas');
    expect(canvas?.width).toBe(Math.round((canvas?.clientWidth ?? 0) * devicePixelRatio));
  }
});

/** Messages posted during a frame arrive after it is fully drawn. */
function frameEnds(): Promise<void> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => resolve();
    port2.postMessage(null);
  });
}
