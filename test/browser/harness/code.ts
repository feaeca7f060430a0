/** Drives the Code page. */

import { expect, type Locator, type Page } from '@playwright/test';
import { formatShareFragment } from '../../../src/extras/simulate/pages/code/shareLink.ts';

export const resultOf = (page: Page): Locator => page.getByTestId('result');

/** The fragment of a link that shares a whole program. */
export const programFragment = (code: string): Promise<string> =>
  formatShareFragment({ exerciseId: 'blank', code, seed: 1 });

export async function typeCode(page: Page, code: string): Promise<void> {
  await page.getByTestId('code').click();
  await page.keyboard.press('ControlOrMeta+A');
  await page.keyboard.insertText(code);
}

/** Presses Run or Try to break it, and waits for the outcome. */
export async function press(page: Page, button: 'run-code' | 'break-code'): Promise<Locator> {
  await page.getByTestId(button).click();
  await expect(resultOf(page)).toHaveAttribute('data-state', /result|problem/);
  return resultOf(page);
}

/** Finds the bug in the counter exercise, which must be open. */
export async function breakCounter(page: Page): Promise<void> {
  await expect(await press(page, 'break-code')).toContainText('One fault is enough.');
  await expect(page.getByTestId('account').getByRole('button', { name: /^Line/ })).not.toHaveCount(
    0,
  );
  await expect(page.getByTestId('client-mark')).not.toHaveCount(0);
}
