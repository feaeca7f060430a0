/** A ZooKeeper term in a text opens its definition. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import GlossaryText from '../../src/ui/base/design/GlossaryText.svelte';
import { show } from './harness/shown.svelte.ts';

const TEXT = 'A quorum of epoch 2 has it.';
const term = page.getByRole('button', { name: 'quorum' });
const definition = page.getByRole('dialog', { name: 'quorum' });

test('Enter opens a definition, and Esc returns the focus to its term', async () => {
  const { host } = show(GlossaryText, { text: TEXT });
  expect(host.textContent).toBe(TEXT);
  await userEvent.tab();
  await expect.element(term).toHaveFocus();
  await userEvent.keyboard('{Enter}');
  await expect.element(definition).toMatchTextContent('A majority of the voting servers.');
  await expect.element(definition).toHaveFocus();
  await userEvent.keyboard('{Escape}');
  await expect.element(term).toHaveFocus();
  expect(host.textContent).toBe(TEXT);
});

test('a click opens a definition beside its term, and closes any other', async () => {
  show(GlossaryText, { text: TEXT });
  await term.click();
  await expect.element(definition).toBeInViewport({ ratio: 1 });
  const gap =
    definition.element().getBoundingClientRect().top -
    term.element().getBoundingClientRect().bottom;
  expect(Math.abs(gap)).toBeLessThan(20);
  await page.getByRole('button', { name: 'epoch' }).click();
  await expect.element(page.getByText('Each new leader starts')).toBeVisible();
  await expect.element(definition).not.toBeInTheDocument();
});
