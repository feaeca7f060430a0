/** Whether the browser lets this page store data. Some forbid it in another site's frame, or by a setting. */

export function mayKeepData(): boolean {
  try {
    return globalThis.localStorage !== null;
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    return false;
  }
}
