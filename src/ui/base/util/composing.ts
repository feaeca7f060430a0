/**
 * While an input method (IME) is composing text, hides its key events from every key handler,
 * including those of libraries.
 */

const IME_KEY_CODE = 229;

/**
 * Call this before any other key listener is added to the window. Returns a function that removes
 * the listener.
 */
export function ignoreComposingKeys(): () => void {
  addEventListener('keydown', stopIfComposing, { capture: true });
  return () => removeEventListener('keydown', stopIfComposing, { capture: true });
}

function stopIfComposing(event: KeyboardEvent): void {
  // Let the code editor have these keys. It tracks compositions itself, and needs the keys for
  // that.
  if (event.target instanceof HTMLElement && event.target.isContentEditable) return;
  // `isComposing` is false for the keys that start and end a composition, which only `keyCode` identifies.
  if (event.isComposing || event.keyCode === IME_KEY_CODE) event.stopImmediatePropagation();
}
