/** Copies text to the clipboard, also on plain HTTP, where browsers offer no `navigator.clipboard`. */

/** Call it in response to a click. Rejects if the browser refuses. */
export async function copyText(text: string): Promise<void> {
  if ('clipboard' in navigator) return navigator.clipboard.writeText(text);
  const supplyText = (event: ClipboardEvent): void => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', supplyText);
  const isCopied = document.execCommand('copy');
  document.removeEventListener('copy', supplyText);
  if (!isCopied) throw new Error('the browser does not allow it');
}
