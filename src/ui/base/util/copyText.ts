/** Copies text to the clipboard, also on plain HTTP, where browsers offer no `navigator.clipboard`. */

/** Call it in response to a click. Rejects if the browser refuses. */
export async function copyText(text: string): Promise<void> {
  if (!('clipboard' in navigator)) return copyWithCommand(text);
  // Chromium refuses the Clipboard API in another origin's frame, but still allows the `copy`
  // command there.
  return navigator.clipboard.writeText(text).catch(() => copyWithCommand(text));
}

function copyWithCommand(text: string): void {
  const supplyText = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', supplyText);
  const isCopied = document.execCommand('copy') || copyWithSelection(text);
  document.removeEventListener('copy', supplyText);
  if (!isCopied) throw new Error('the browser does not allow it');
}

/** Safari before 18.4 copies only if something is selected. Unlike a field, a `span` can be selected without taking the focus. */
function copyWithSelection(text: string): boolean {
  const span = document.createElement('span');
  span.textContent = text;
  span.style.cssText = 'position: fixed; top: 0; opacity: 0; -webkit-user-select: text';
  document.body.append(span);
  getSelection()?.selectAllChildren(span);
  const isCopied = document.execCommand('copy');
  getSelection()?.removeAllRanges();
  span.remove();
  return isCopied;
}
