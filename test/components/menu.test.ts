/** A menu's button exists before the menu's code has loaded, and behaves the same afterwards. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import Menu from '../../src/ui/base/design/Menu.svelte';
import { show } from './harness/shown.svelte.ts';

const button = page.getByRole('button', { name: 'More' });
const menu = page.getByRole('menu');

function showMenu(): string[] {
  const chosen: string[] = [];
  const items = ['One', 'Two'].map((label) => ({ label, onselect: () => void chosen.push(label) }));
  show(Menu, { label: 'More', items });
  return chosen;
}

test('a key opens the menu at its first entry, and the focus returns to the button', async () => {
  const chosen = showMenu();
  await userEvent.tab();
  for (const [opens, closes] of [
    ['{Enter}', '{Escape}'],
    ['{ArrowDown}', '{Tab}'],
    [' ', '{ArrowDown}{Enter}'],
  ] as const) {
    await userEvent.keyboard(opens);
    await expect.element(page.getByRole('menuitem', { name: 'One' })).toHaveFocus();
    await userEvent.keyboard(closes);
    await expect.element(menu).not.toBeInTheDocument();
    await expect.element(button).toHaveFocus();
  }
  expect(chosen).toEqual(['Two']);
});

test('a click on the button opens the menu, and another one closes it', async () => {
  showMenu();
  await button.click();
  await expect.element(menu).toBeVisible();
  await button.click({ delay: 50 });
  await expect.element(menu).not.toBeInTheDocument();
  await expect.element(button).toHaveAttribute('aria-expanded', 'false');
});
