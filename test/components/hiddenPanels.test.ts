/** Panels while another tab of the side panel is in front. */

import { createRawSnippet } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import TabStrip from '../../src/ui/base/design/TabStrip.svelte';
import { Throttle } from '../../src/ui/base/scheduling/throttle.ts';
import EventList from '../../src/ui/views/explain/EventList.svelte';
import MessagesPanel from '../../src/ui/views/messages/MessagesPanel.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';

test.each([
  ['Events', EventList, 'reason', /was elected/],
  ['Messages', MessagesPanel, 'sequence-count', /^[1-9]/],
])('closed, %s does no work, and catches up when it is opened', async (_, panel, testId, text) => {
  const fake = await FakeStage.listening();
  const { change } = show(panel, { cluster: fake.cluster, isActive: false });
  const request = vi.spyOn(Throttle.prototype, 'request');
  onTestFinished(() => request.mockRestore());
  await fake.addEvents(await electionOfThree());
  expect(request).not.toHaveBeenCalled();
  change({ isActive: true });
  await expect.element(page.getByTestId(testId)).toMatchTextContent(text);
});

test('a panel is mounted when it is first opened, and keeps its text while it is hidden', async () => {
  const tabs = ['a', 'b'].map((id) => ({
    id,
    label: id,
    content: createRawSnippet<[boolean]>(() => ({ render: () => `<input data-testid="${id}">` })),
  }));
  show(TabStrip, { label: 'Panels', tabs });
  await page.getByTestId('a').fill('typed');
  await expect.element(page.getByTestId('b')).not.toBeInTheDocument();
  await page.getByTestId('tab-b').click();
  await expect.element(page.getByTestId('b')).toBeVisible();
  await expect.element(page.getByTestId('a')).not.toBeVisible();
  await page.getByTestId('tab-a').click();
  await expect.element(page.getByTestId('a')).toHaveValue('typed');
  await expect.element(page.getByTestId('b')).not.toBeVisible();
});
