/**
 * The note on what can delete a server's data appears beside its disk, once, and only where it
 * applies.
 */

import { flushSync, mount, unmount } from 'svelte';
import { expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import PersistenceNote from '../../src/ui/panels/storage/PersistenceNote.svelte';

const note = page.getByTestId('storage');
const SPACE = 'The browser may delete this data when it runs out of space.';
const PRIVATE = 'Closing a private window deletes it.';
const UNVISITED = 'Safari also deletes it after seven days without a visit.';

function show(startedEmpty = false): void {
  vi.spyOn(navigator.storage, 'persisted').mockResolvedValue(false);
  const shown = mount(PersistenceNote, { target: document.body, props: { startedEmpty } });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    vi.unstubAllGlobals();
    await unmount(shown);
  });
  flushSync();
}

test('the note says that a private window forgets the data', async () => {
  show();
  await expect.element(note).toMatchTextContent(`${SPACE} ${PRIVATE}`);
  await expect.element(note).not.toMatchTextContent('Safari');
});

test('in Safari the note also says that the data is deleted after seven days without a visit', async () => {
  vi.stubGlobal('GestureEvent', Event);
  show();
  await expect.element(note).toMatchTextContent(`${SPACE} ${PRIVATE} ${UNVISITED}`);
});

test('the note says why a server started empty, without repeating the warnings', async () => {
  show(true);
  const firstVisit = page.getByTestId('first-visit');
  await expect.element(firstVisit).toBeVisible();
  await expect.element(firstVisit).toMatchTextContent(location.origin);
  await expect.element(firstVisit).not.toMatchTextContent('private window');
  await expect.element(note).toMatchTextContent(PRIVATE);
});

test.each([
  [true, 'Storage is persistent'],
  [false, 'The browser declined'],
])(
  'the note reports the answer %s to a request for persistent storage',
  async (isGranted, text) => {
    vi.spyOn(navigator.storage, 'persist').mockResolvedValue(isGranted);
    show();
    await page.getByText('How long the browser keeps this data').click();
    await page.getByRole('button', { name: 'Request persistent storage' }).click();
    await expect.element(note).toMatchTextContent(text);
  },
);
