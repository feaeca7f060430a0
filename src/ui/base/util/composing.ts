/** Whether a key belongs to an input method (IME) that is composing text. Every key handler must ignore such keys. */

const IME_KEY_CODE = 229;

/** `isComposing` is false for the keys that start and end a composition, which only `keyCode` identifies. */
export const isComposing = (event: KeyboardEvent): boolean =>
  event.isComposing || event.keyCode === IME_KEY_CODE;
