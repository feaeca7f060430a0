/** The speaker's panel says what Remove polls has left in the tree. */

import type { ComponentProps } from 'svelte';
import { expect, test } from 'vitest';
import { page } from 'vitest/browser';
import SpeakerPanel from '../../src/ui/pages/audience/SpeakerPanel.svelte';
import { show } from './harness/shown.svelte.ts';

test.each([
  ['/hall', 'otherRoom', '/hall remains, because its ACL'],
  ['/tabkeeper-polls', 'otherZnodes', '/tabkeeper-polls remains, because it has other znodes'],
])('Remove polls says why %s remains', async (path, cause, text) => {
  const remove = () => Promise.resolve([{ path, cause }]);
  const props = {
    speaker: { question: null, counts: [], isOpen: true, unasked: null, mayRemove: true, remove },
    status: { serving: true, leader: 2n },
    members: [],
  };
  show(SpeakerPanel, { ...(props as unknown as ComponentProps<typeof SpeakerPanel>) });
  await page.getByRole('button', { name: 'Remove polls' }).click();
  await expect.element(page.getByTestId('polls-left')).toMatchTextContent(text);
});
