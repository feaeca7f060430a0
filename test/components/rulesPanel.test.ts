/** The rules panel describes a violation and compares the clients' replies with and without the rule. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { RULES } from '../../src/lab/rules/rules.ts';
import type { Run } from '../../src/lab/runText.ts';
import RulesPanel from '../../src/ui/lab/rules/RulesPanel.svelte';
import { playedLab } from './harness/playedLab.ts';
import { show } from './harness/shown.svelte.ts';

const QUORUM = RULES.find(({ id }) => id === 'quorum');

/** Shows the panel beside a lab with all rules enabled. */
function showPanel() {
  const lab = playedLab();
  const onopen = vi.fn((run: Run) => void lab.open(run));
  const propsOf = () => ({
    run: lab.run,
    news: lab.clientEvents,
    harms: lab.violations,
    broken: lab.invariantViolations,
    seenMs: lab.seenMs,
    onopen,
    onshow: (atMs: number) => lab.show(atMs),
  });
  const { change } = show(RulesPanel, propsOf());
  return { lab, onopen, refresh: () => change(propsOf()), change };
}

test('a rule is explained before it is disabled, and its run is played without it', async () => {
  const { onopen } = showPanel();
  expect(page.getByTestId('take-away').elements()).toEqual([]);
  await page.getByTestId('rule').selectOptions('quorum');
  await expect.element(page.getByTestId('rule-text')).toHaveTextContent(QUORUM?.text ?? '');
  await page.getByTestId('take-away').click();
  expect(onopen.mock.lastCall?.[0].setup.withoutRule).toBe('quorum');
  await page.getByTestId('put-back').click();
  expect(onopen.mock.lastCall?.[0].setup.withoutRule).toBeNull();
});

test('with the rule there is no violation, and the replies are listed', async () => {
  const { refresh } = showPanel();
  await page.getByTestId('rule').selectOptions('quorum');
  await page.getByTestId('put-back').click();
  const skip = page.getByTestId('to-outcome');
  await expect.poll(() => (refresh(), skip.elements().length)).toBe(1);
  await skip.click();
  const unharmed = page.getByTestId('unharmed');
  await expect.poll(() => (refresh(), unharmed.elements().length)).toBe(1);
  await expect
    .element(page.getByTestId('side-by-side'))
    .toHaveTextContent(/Alice: create \/hello 42\s*no reply/);
});

test('a violation is shown once playback reaches it, with a button that jumps to it', async () => {
  const { lab, change } = showPanel();
  const onshow = vi.fn();
  const harm = {
    kind: 'duplicateCreate',
    client: 'bob',
    timeMs: 900,
    path: '/<b>lock</b>',
    first: { client: 'alice', timeMs: 800 },
  } as const;
  change({ run: lab.run, harms: [harm], seenMs: 899, onshow });
  expect(page.getByTestId('harm').elements()).toEqual([]);
  change({ seenMs: 900 });
  await expect
    .element(page.getByTestId('harm'))
    .toHaveTextContent(
      'Alice created /<b>lock</b> at 800 ms. Bob created it too at 900 ms, and both were told that they succeeded.',
    );
  await page.getByRole('button', { name: 'Show this moment' }).click();
  expect(onshow).toHaveBeenCalledWith(900);
});

test('a broken invariant is shown before a client observes a violation', async () => {
  const { lab, change } = showPanel();
  const broken = [{ timeMs: 301, text: 'Server 1 acknowledges what is not on its disk.' }];
  change({ run: lab.run, broken, seenMs: 300 });
  const sign = page.getByTestId('first-sign');
  expect(sign.elements()).toEqual([]);
  change({ seenMs: 301 });
  await expect.element(sign).toHaveTextContent('Server 1 acknowledges what is not on its disk.');
});
