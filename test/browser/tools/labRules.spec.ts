/** Turning a rule off in the lab shows a violation, and turning it on again removes the violation. */

import type { Page } from '@playwright/test';
import { RULES } from '../../../src/extras/lab/rules/rules.ts';
import { expect, test } from '../harness/servers.ts';

async function expectViolationOnlyWithoutRule(page: Page): Promise<void> {
  await page.getByTestId('to-outcome').click();
  await expect(page.getByTestId('violation')).toContainText(/Alice|Bob/);
  await expect(page.getByTestId('why-now')).toContainText('breaks the rule');
  await page.getByTestId('rule-on').click();
  await expect(page.getByTestId('rule-on')).toHaveAttribute('aria-pressed', 'true');
  await expect(page.getByTestId('violation')).toHaveCount(0);
  await page.getByTestId('to-outcome').click();
  await expect(page.getByTestId('no-violation')).toBeVisible();
  await expect(page.getByTestId('why-now')).toContainText('Every guarantee holds.');
}

test.beforeEach(async ({ page, appUrl }) => {
  await page.goto(`${appUrl}lab.html`);
  await page.getByTestId('break-a-rule').click();
});

test('the search finds another run with a violation for the same rule', async ({ page }) => {
  await page.getByTestId('rule-flush').click();
  await page.getByTestId('find-another').click();
  await expectViolationOnlyWithoutRule(page);
});

test('each rule causes a violation when it is off, and none when it is on', async ({ page }) => {
  for (const { id, text } of RULES) {
    await test.step(id, async () => {
      await page.getByTestId(`rule-${id}`).click();
      await expect(page.getByTestId('rule-text')).toHaveText(text);
      await page.getByTestId('rule-off').click();
      await expectViolationOnlyWithoutRule(page);
      await page.getByTestId('all-rules').click();
    });
  }
});
