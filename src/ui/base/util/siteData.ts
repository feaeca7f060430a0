/** Whether the browser lets this page store data. Some forbid it in another site's frame, or by a setting. */

export function mayKeepData(): boolean {
  try {
    return globalThis.localStorage !== null;
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    return false;
  }
}

/** Stores something in `localStorage` that the page can work without. Returns false if that is forbidden or full. */
export function tryToKeep(key: string, value: string): boolean {
  if (!mayKeepData()) return false;
  try {
    localStorage.setItem(key, value);
    return true;
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    return false;
  }
}
