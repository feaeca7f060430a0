/** Copying on plain HTTP, where there is no `navigator.clipboard`, and where that refuses. */

import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import CopyDialog from '../../src/ui/base/design/CopyDialog.svelte';
import { copyText } from '../../src/ui/base/util/copyText.ts';
import { show } from './harness/shown.svelte.ts';

/** Safari before 18.4 copies only if some text is selected. Returns the clipboard. */
function imitateOldSafari(): DataTransfer {
  const clipboardData = new DataTransfer();
  vi.spyOn(document, 'execCommand').mockImplementation(() => {
    if (String(getSelection()) === '') return false;
    document.dispatchEvent(new ClipboardEvent('copy', { clipboardData, cancelable: true }));
    return true;
  });
  return clipboardData;
}

beforeEach(() => void vi.stubGlobal('navigator', {}));
afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

test('old Safari copies although nothing is selected, and the page stays as it was', async () => {
  const clipboard = imitateOldSafari();
  const button = document.body.appendChild(document.createElement('button'));
  onTestFinished(() => button.remove());
  button.focus();
  const before = document.body.innerHTML;

  await copyText('two\nlines');

  expect(clipboard.getData('text/plain')).toBe('two\nlines');
  expect(document.activeElement).toBe(button);
  expect(String(getSelection())).toBe('');
  expect(document.body.innerHTML).toBe(before);
});

test('a browser that refuses to copy is reported', async () => {
  vi.spyOn(document, 'execCommand').mockReturnValue(false);
  await expect(copyText('text')).rejects.toThrow('the browser does not allow it');
});

const refuse = () => Promise.reject(new DOMException('Refused', 'NotAllowedError'));

test('a clipboard that refuses, as in another origin’s frame, is followed by the copy command', async () => {
  const clipboard = imitateOldSafari();
  vi.stubGlobal('navigator', { clipboard: { writeText: refuse } });
  await copyText('a link');
  expect(clipboard.getData('text/plain')).toBe('a link');
});

test('a dialog that could not copy has a button, which keeps the focus when it has copied', async () => {
  vi.unstubAllGlobals();
  const writeText = vi.spyOn(navigator.clipboard, 'writeText');
  writeText.mockImplementationOnce(refuse).mockResolvedValue();
  vi.spyOn(document, 'execCommand').mockReturnValue(false);
  show(CopyDialog, { title: 'Your answer', text: 'a link', testid: 'link', onclose: () => {} });
  const button = page.getByRole('button', { name: 'Copy' });
  await button.click();
  await expect.element(page.getByRole('status')).toMatchTextContent('Copied to the clipboard.');
  expect(writeText.mock.calls).toEqual([['a link'], ['a link']]);
  await expect.element(button).toHaveFocus();
});
