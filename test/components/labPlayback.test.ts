/** How often the lab's views change during playback. The tests advance the frames themselves. */

import { flushSync } from 'svelte';
import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import type { LabRequest } from '../../src/extras/lab/labMessages.ts';
import { parseRun } from '../../src/extras/lab/runText.ts';
import LabCluster from '../../src/extras/lab/pages/lab/LabCluster.svelte';
import { LabState } from '../../src/extras/lab/pages/lab/labState.svelte.ts';
import { playedLab, showLab } from './harness/playedLab.ts';
import { show } from './harness/shown.svelte.ts';

const FRAME_MS = 20;
const WRITE_COUNT = 150;

/** A client creates a znode every 10 ms, from 400 ms on. */
const BUSY_RUN = parseRun(
  [
    'tabkeeper run 1',
    'ensemble 3 seed=7',
    '@0 start 1 2 3',
    '@300 client Alice 1',
    ...Array.from({ length: WRITE_COUNT }, (_, n) => `@${400 + n * 10} create Alice /n${n} ${n}`),
  ].join('\n'),
);

/** Shows the busy run at `atMs`, once all of it is recorded. */
async function openAt(lab: LabState, atMs: number): Promise<LabState> {
  await lab.open(BUSY_RUN, undefined, { position: atMs, seenMs: 2_000 });
  flushSync();
  return lab;
}

const textOf = (testid: string): string | null => page.getByTestId(testid).element().textContent;
const currentCommand = (): string | null | undefined =>
  document.querySelector('[data-testid=run] [aria-current] code')?.textContent;

/** Plays `frameCount` frames, and counts those in which `read` returns something new. */
function countChanges(lab: LabState, frameCount: number, read: () => unknown): number {
  let count = 0;
  for (let frame = 0; frame < frameCount; frame++) {
    const before = read();
    lab.frame(FRAME_MS);
    flushSync();
    if (read() !== before) count++;
  }
  return count;
}

function play(lab: LabState, slowdown: number): void {
  lab.cluster.playhead.slowdown = slowdown;
  lab.cluster.playhead.play();
  flushSync();
}

test('in fast playback the clock changes in every frame, and the views ten times a second', async () => {
  await page.viewport(1366, 768);
  const lab = await openAt(await showLab(), 500);
  await page.getByTestId('tab-script').click();
  await page.getByTestId('tab-data').click();
  expect(currentCommand()).toBeDefined();
  play(lab, 1);
  expect(countChanges(lab, 15, () => textOf('time'))).toBe(15);
  expect(countChanges(lab, 15, () => textOf('logs'))).toBe(3);
  expect(countChanges(lab, 15, () => textOf('client-status'))).toBe(3);
  // The Script tab is not selected.
  expect(countChanges(lab, 15, currentCommand)).toBe(0);
});

test('a pause between two updates shows the exact moment in every view', async () => {
  await page.viewport(1366, 768);
  const lab = await openAt(await showLab(), 505);
  play(lab, 1);
  expect(countChanges(lab, 3, () => textOf('logs'))).toBe(0);
  lab.toggle();
  flushSync();
  expect(textOf('logs')).toContain('create /n16');
  expect(textOf('client-status')).toBe('create /n16 16: done');
  await page.getByTestId('tab-script').click();
  expect(currentCommand()).toBe('create Alice /n16 16');
});

test('in slow playback the views follow every frame', async () => {
  const lab = await openAt(playedLab(null), 500);
  play(lab, 100);
  const { playhead } = lab.cluster;
  expect(countChanges(lab, 10, () => playhead.viewMs)).toBe(10);
  expect(playhead.viewMs).toBe(playhead.atMs);
});

test('servers are not rendered again in a frame without events', async () => {
  const lab = await openAt(playedLab(null), 505);
  const linesOf = vi.fn<() => readonly string[]>(() => []);
  show(LabCluster, { lab, linesOf });
  play(lab, 10_000);
  expect(linesOf).toHaveBeenCalled();
  expect(countChanges(lab, 10, () => linesOf.mock.calls.length)).toBe(0);
});

test('a long table of znodes renders its remaining rows when the user scrolls to them', async () => {
  await page.viewport(1366, 768);
  await openAt(await showLab(), 2_000);
  const rows = () => [...document.querySelectorAll('[data-testid=server-data] tbody tr')];
  await expect.poll(() => rows().length).toBe(25);
  rows().at(-1)?.scrollIntoView();
  await expect.poll(() => rows().length).toBe(WRITE_COUNT);
});

test('the Worker is asked for events in small batches', () => {
  const requests: LabRequest[] = [];
  const port = { postMessage: (request: LabRequest) => requests.push(request), onmessage: null };
  const lab = new LabState(port, null);
  for (let atMs = 100; atMs <= 1_100; atMs += 100) lab.show(atMs);
  const limits = requests.flatMap((each) => (each.type === 'playUntil' ? [each.untilMs] : []));
  expect(limits).toEqual([2_100, 2_400, 2_700, 3_000]);
});
