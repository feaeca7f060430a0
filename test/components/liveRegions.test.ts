/** A screen reader announces changes only in the panel that is in view. */

import { createRawSnippet } from 'svelte';
import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import TabStrip from '../../src/ui/base/design/TabStrip.svelte';
import { show } from './harness/shown.svelte.ts';

const makeTab = (id: string, html: string) => ({
  id,
  label: id,
  content: createRawSnippet<[boolean]>(() => ({ render: () => html })),
});

test('only the visible panel has live regions', async () => {
  const tabs = [makeTab('a', '<p aria-live="polite">a</p>'), makeTab('b', '<p role="log">b</p>')];
  const { host } = show(TabStrip, { label: 'Panels', tabs });
  const read = () => [...host.querySelectorAll('p')].map((region) => region.ariaLive);
  await expect.poll(read).toEqual(['polite', 'off']);
  host.querySelector('[role=log]')?.insertAdjacentHTML('afterend', '<p role="status">c</p>');
  await expect.poll(read).toEqual(['polite', 'off', 'off']);
  await page.getByTestId('tab-b').click();
  await expect.poll(read).toEqual(['off', null, null]);
});
