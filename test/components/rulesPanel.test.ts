/** "Break a rule" plays a run with and without a rule, and reports only what that run has shown. */

import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import { buildRuleExampleRun, RULES } from '../../src/extras/lab/rules/rules.ts';
import { parseRun } from '../../src/extras/lab/runText.ts';
import type { LabState } from '../../src/extras/lab/pages/lab/labState.svelte.ts';
import { showLab } from './harness/playedLab.ts';

const QUORUM = RULES.find(({ id }) => id === 'quorum');

const headline = page.getByTestId('why-now');
const violation = page.getByTestId('violation');
const noViolation = page.getByTestId('no-violation');
const replies = page.getByTestId('side-by-side');

async function choose(ruleId: string): Promise<LabState> {
  const lab = await showLab();
  await page.getByTestId('break-a-rule').click();
  await page.getByTestId(`rule-${ruleId}`).click();
  return lab;
}

async function playToEnd(button: 'rule-on' | 'rule-off'): Promise<void> {
  await page.getByTestId(button).click();
  await expect.element(page.getByTestId(button)).toHaveAttribute('aria-pressed', 'true');
  await page.getByTestId('to-outcome').click();
}

test('a rule is explained first, and the replies with and without it are compared', async () => {
  const lab = await choose('quorum');
  await expect.element(page.getByTestId('rule-text')).toMatchTextContent(QUORUM?.text ?? '?');
  expect(lab.run.setup.withoutRule).toBeNull();
  await expect.element(page.getByTestId('find-another')).not.toMatchTextContent('another');

  await playToEnd('rule-off');
  await expect
    .element(headline)
    .toMatchTextContent(/An acknowledged write was lost.*breaks the rule/);
  await expect.element(replies).toMatchTextContent(/create \/hello 42\s*done\s*not run yet/);

  await playToEnd('rule-on');
  await expect.element(noViolation).toBeVisible();
  await expect.element(headline).toMatchTextContent('Every guarantee holds.');
  await expect.element(replies).toMatchTextContent(/create \/hello 42\s*done\s*no reply/);
});

test.each(['rule-on', 'rule-off'] as const)(
  'a rule that was never tried has no verdict, after %s for another rule',
  async (button) => {
    await choose('quorum');
    await playToEnd(button);
    await expect.element(button === 'rule-on' ? noViolation : violation).toBeVisible();
    await page.getByTestId('all-rules').click();
    await page.getByTestId('rule-flush').click();
    await expect.element(page.getByTestId('rule-text')).toMatchTextContent('flushing');
    const verdicts = [violation, noViolation, replies];
    expect(verdicts.flatMap((each) => each.elements())).toEqual([]);
  },
);

test('a violation appears when playback reaches it, and the headline does not deny it before', async () => {
  const lab = await choose('quorum');
  if (QUORUM === undefined) throw new Error('there is no rule "quorum"');
  await lab.open(buildRuleExampleRun(QUORUM, false), undefined, { position: 290, seenMs: 290 });
  lab.show(1_100);
  await expect.element(headline).toMatchTextContent('Server 3 leads without a majority.');
  // The open tab already says that the rule is off.
  expect(page.getByTestId('disabled-rule').elements()).toEqual([]);
  await expect.poll(() => lab.violations.length).toBeGreaterThan(0);
  expect(violation.elements()).toEqual([]);

  await page.getByTestId('to-outcome').click();
  await violation.getByRole('button', { name: 'Show this moment' }).click();
  expect(lab.cluster.playhead.momentMs).toBe(lab.violations[0]?.timeMs);
  await expect.element(headline).toMatchTextContent('write was lost');
  lab.show(405);
  await expect.element(headline).not.toMatchTextContent('write was lost');
});

test('markup in a path stays text in a violation', async () => {
  const lab = await choose('everybody');
  const commands = '@0 start 1 2 3\n@300 client alice 3\n@400 crash 1\n@410 create alice /<b>x 1';
  await lab.open(parseRun(`tabkeeper run 1\nensemble 3 without=everybody\n${commands}`));
  lab.show(3_000);
  await expect.element(violation).toMatchTextContent('Alice sent a request for /<b>x at 410 ms.');
});

test('a run without a bug fix says which fix it lacks', async () => {
  const lab = await showLab();
  await lab.open(parseRun('tabkeeper run 1\nensemble 3 without=fix-1154\n@0 start 1 2 3'));
  await expect.element(page.getByTestId('disabled-rule')).toMatchTextContent('ZOOKEEPER-1154');
});
