/** The loader of every part of the app that is downloaded on demand. It retries, and reports to the page's watchdog. */

const FIRST_RETRY_MS = 500;
const LAST_RETRY_MS = 5_000;
const ACTION_ATTEMPT_COUNT = 3;
const ACTION_TIMEOUT_MS = 10_000;

export class DownloadError extends Error {
  override readonly name = 'DownloadError';
}

/**
 * Only the error message distinguishes a failed download from a module that threw. These are the
 * messages of the browsers and of Vite.
 */
const FAILED_IMPORT = /dynamically imported module|module script|MIME type|Unable to preload CSS/;

export const isDownloadError = (error: unknown): boolean =>
  error instanceof DownloadError || (error instanceof Error && FAILED_IMPORT.test(error.message));

interface LoadOptions {
  /**
   * Set for the code behind a button. The loader then gives up soon, because the action must not happen long after the
   * press. A slow download continues, and the next press waits for the same download.
   */
  readonly isAction?: boolean;
  /** Called after each failed download, in place of the watchdog's notice. */
  readonly onfailure?: () => void;
}

/**
 * Calls `load` until its downloads succeed. Unless it is for an action, it rejects only with other errors. `name` is a noun
 * phrase, such as "the room’s views". Some browsers remember a failed import, so every report of a failure also offers a reload.
 */
export async function loadPart<Part>(
  name: string,
  load: () => Promise<Part>,
  { isAction = false, onfailure }: LoadOptions = {},
): Promise<Part> {
  const createError = (): Error =>
    new Error(
      `Tabkeeper failed to load ${name}. Check your connection and try again. If ${location.host} answers and it still fails, reload the page.`,
    );
  let timer: ReturnType<typeof setTimeout> | undefined;
  const deadline = new Promise<never>((_resolve, reject) => {
    if (isAction) timer = setTimeout(() => reject(createError()), ACTION_TIMEOUT_MS);
  });
  const wait = globalThis.tabkeeperWatchdog?.begin(name);
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        return await (isAction ? Promise.race([deadline, load()]) : load());
      } catch (error) {
        if (!isDownloadError(error)) throw error;
      }
      if (isAction || onfailure !== undefined) wait?.end();
      else wait?.fail();
      onfailure?.();
      if (isAction && attempt >= ACTION_ATTEMPT_COUNT) throw createError();
      const delayMs = Math.min(FIRST_RETRY_MS * 2 ** (attempt - 1), LAST_RETRY_MS);
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  } finally {
    clearTimeout(timer);
    wait?.end();
  }
}
