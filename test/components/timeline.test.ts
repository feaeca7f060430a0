/**
 * The timeline: all views show the same moment, a past moment is clearly marked, and one click
 * returns to the present.
 */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import ClusterView from '../../src/ui/cluster/ClusterView.svelte';
import TimelineBar from '../../src/ui/timeline/TimelineBar.svelte';
import Headline from '../../src/ui/explain/Headline.svelte';
import { drawn, show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { FakeStage } from './harness/fakeStage.ts';

const stateOf = (sid: number): string | undefined =>
  document.querySelector<HTMLElement>(`[data-testid=member][data-sid="${sid}"]`)?.dataset['state'];
const live = page.getByTestId('back-to-live');

async function showStage(): Promise<FakeStage> {
  const told = await FakeStage.listening();
  const { cluster } = told;
  const { host } = show(ClusterView, { cluster });
  Object.assign(host.style, { display: 'grid', height: '30rem' });
  show(Headline, { cluster });
  show(TimelineBar, { cluster });
  const records = await electionOfThree();
  told.nowMs = (records.at(-1)?.timeMs ?? 0) + 18_000;
  await told.addEvents(records);
  await expect.poll(() => stateOf(3)).toBe('LEADING');
  return told;
}

test('the page marks a past moment clearly, and one click returns to the present', async () => {
  await showStage();
  expect(live.elements()).toEqual([]);
  await page.getByRole('slider', { name: 'Time' }).fill('0');
  await expect.element(page.getByTestId('time')).toHaveTextContent('18 s ago');
  await expect.poll(() => stateOf(3)).not.toBe('LEADING');
  await live.click();
  await expect.poll(() => stateOf(3)).toBe('LEADING');
  expect(live.elements()).toEqual([]);
});

test('new events do not change the past moment being viewed', async () => {
  const told = await showStage();
  await page.getByRole('slider', { name: 'Time' }).fill('0.5');
  const before = [1, 2, 3].map(stateOf);
  const said = page.getByTestId('why-now').element().textContent;
  const last = (await electionOfThree()).at(-1);
  if (last === undefined) throw new Error('no events were recorded');
  await told.addEvents([
    {
      ...last,
      timeMs: told.nowMs,
      sequence: last.sequence + 1,
      event: { topic: 'peer', type: 'stopped', cause: 'told', reason: 'it was told to' },
    },
  ]);
  expect([1, 2, 3].map(stateOf)).toEqual(before);
  expect(page.getByTestId('why-now').element().textContent).toBe(said);
});

test('the Next button steps through the decisions, each with its caption, up to the present', async () => {
  await showStage();
  await page.getByRole('slider', { name: 'Time' }).fill('0');
  const next = page.getByTestId('next-decision');
  const sentences = new Set<string>();
  while (!next.element().hasAttribute('disabled')) {
    await next.click();
    await drawn();
    sentences.add(page.getByTestId('why-now').element().textContent.replace(/\s+/g, ' ').trim());
  }
  expect([...sentences]).toContainEqual(
    expect.stringMatching(
      /votes for server 3 instead of .*: equally new data, and the higher server number wins/,
    ),
  );
  expect(live.elements()).toEqual([]);
});

test('the page replays an election, and stops on request', async () => {
  const { cluster } = await showStage();
  await page.getByTestId('election').click();
  await expect.poll(() => stateOf(3)).toBe('LOOKING');
  const fromMs = cluster.playhead.atMs;
  await expect.poll(() => cluster.playhead.atMs).toBeGreaterThan(fromMs);
  await page.getByRole('button', { name: 'Pause' }).click();
  const atMs = cluster.playhead.atMs;
  await drawn();
  expect(cluster.playhead.atMs).toBe(atMs);
});
