/** Copying on plain HTTP, where there is no `navigator.clipboard`. */

import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { copyText } from '../../src/ui/base/util/copyText.ts';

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
