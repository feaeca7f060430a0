/**
 * The note on what can delete a server's data appears beside its disk, once, and only where it
 * applies.
 */

import { flushSync, mount, unmount } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import StorageNote from '../../src/ui/storage/PersistenceNote.svelte';

const note = page.getByTestId('storage');
const SPACE = 'When space runs short, the browser may delete this server’s data.';
const PRIVATE = 'A private window forgets it when closed.';
const UNVISITED = 'Safari also deletes it after seven days without a visit.';

function show(isEmptied = false): void {
  vi.spyOn(navigator.storage, 'persisted').mockResolvedValue(false);
  const shown = mount(StorageNote, { target: document.body, props: { isEmptied } });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    vi.unstubAllGlobals();
    await unmount(shown);
  });
  flushSync();
}

test('the note says that a private window forgets the data', async () => {
  show();
  await expect.element(note).toHaveTextContent(`${SPACE} ${PRIVATE}`);
  await expect.element(note).not.toHaveTextContent('Safari');
});

test('in Safari the note also says that the data is deleted after seven days without a visit', async () => {
  vi.stubGlobal('GestureEvent', Event);
  show();
  await expect.element(note).toHaveTextContent(`${SPACE} ${PRIVATE} ${UNVISITED}`);
});

test('the note does not repeat the message about an empty disk', async () => {
  show(true);
  await expect
    .element(page.getByTestId('first-visit'))
    .toHaveTextContent('a private window forgets');
  await expect.element(note).toHaveTextContent(SPACE);
  await expect.element(note).not.toHaveTextContent(PRIVATE);
});
