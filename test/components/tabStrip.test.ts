/** Tabs follow the keyboard pattern of WAI-ARIA. */

import { createRawSnippet } from 'svelte';
import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import TabStrip from '../../src/ui/base/design/TabStrip.svelte';
import { show } from './harness/shown.svelte.ts';

const tabs = ['One', 'Two', 'Three'].map((label) => ({
  id: label,
  label,
  content: createRawSnippet<[boolean]>(() => ({ render: () => `<button>In ${label}</button>` })),
}));

test('arrow keys, Home and End select a tab, and Tab leads into its panel', async () => {
  show(TabStrip, { label: 'Numbers', tabs, active: 'One' });
  await userEvent.tab();
  for (const [key, name] of [
    ['ArrowLeft', 'Three'],
    ['ArrowRight', 'One'],
    ['End', 'Three'],
    ['Home', 'One'],
    ['ArrowRight', 'Two'],
  ] as const) {
    await userEvent.keyboard(`{${key}}`);
    await expect.element(page.getByRole('tab', { name, selected: true })).toHaveFocus();
  }
  await userEvent.tab();
  await expect.element(page.getByRole('button', { name: 'In Two' })).toHaveFocus();
});
