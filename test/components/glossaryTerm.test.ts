/** Glossary popovers, opened by keyboard, click or touch. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import GlossaryText from '../../src/ui/design/GlossaryText.svelte';
import { show } from './harness/shown.svelte.ts';

const TEXT = 'A quorum of epoch 2 has it.';
const word = page.getByRole('button', { name: 'quorum' });
const meaning = page.getByRole('note').filter({ hasText: 'More than half' });

test('Enter opens a word’s explanation, and Esc returns focus to the word', async () => {
  const { host } = show(GlossaryText, { text: TEXT });
  expect(host.textContent).toBe(TEXT);
  await userEvent.tab();
  await expect.element(word).toHaveFocus();
  await userEvent.keyboard('{Enter}');
  await expect.element(meaning).toBeVisible();
  await expect.element(meaning).toHaveFocus();
  await userEvent.keyboard('{Escape}');
  await expect.element(word).toHaveFocus();
  expect(host.textContent).toBe(TEXT);
});

test('a click opens a word’s explanation beside it, and closes any other', async () => {
  show(GlossaryText, { text: TEXT });
  await word.click();
  await expect.element(meaning).toBeInViewport({ ratio: 1 });
  const gap =
    meaning.element().getBoundingClientRect().top - word.element().getBoundingClientRect().bottom;
  expect(Math.abs(gap)).toBeLessThan(20);
  await page.getByRole('button', { name: 'epoch' }).click();
  await expect.element(page.getByText('The next leader begins')).toBeVisible();
  await expect.element(meaning).not.toBeInTheDocument();
});
