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

const isDownloadError = (error: unknown): boolean =>
  error instanceof DownloadError || (error instanceof Error && FAILED_IMPORT.test(error.message));

interface LoadOptions {
  /**
   * Called after each failed download, in place of the watchdog's notice. The callback can throw to
   * stop retrying.
   */
  readonly onfailure?: (failureCount: number) => void;
}

/**
 * Calls `load` until its downloads succeed, and rejects only with other errors. `name` is a noun phrase, such as "the
 * room’s views". Some browsers remember a failed import, so every report of a failure also offers a reload.
 */
export async function loadPart<Part>(
  name: string,
  load: () => Promise<Part>,
  { onfailure }: LoadOptions = {},
): Promise<Part> {
  const wait = globalThis.tabkeeperWatchdog?.begin(name);
  try {
    for (let attempt = 1; ; attempt++) {
      try {
        return await load();
      } catch (error) {
        if (!isDownloadError(error)) throw error;
      }
      if (onfailure === undefined) wait?.fail();
      else {
        wait?.end();
        onfailure(attempt);
      }
      const delayMs = Math.min(FIRST_RETRY_MS * 2 ** (attempt - 1), LAST_RETRY_MS);
      await new Promise((resolve) => setTimeout(resolve, delayMs));
    }
  } finally {
    wait?.end();
  }
}

/**
 * Loads the code behind a button. Gives up soon, because the action must not happen long after the
 * press. A slow download continues, and the next press waits for the same download.
 */
export async function loadForAction<Part>(name: string, load: () => Promise<Part>): Promise<Part> {
  const createError = (): Error =>
    new Error(
      `Tabkeeper failed to load ${name}. Check your connection and try again. If ${location.host} answers and it still fails, reload the page.`,
    );
  let timer: ReturnType<typeof setTimeout> | undefined;
  const deadline = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => reject(createError()), ACTION_TIMEOUT_MS);
  });
  const onfailure = (failureCount: number): void => {
    if (failureCount >= ACTION_ATTEMPT_COUNT) throw createError();
  };
  return loadPart(name, () => Promise.race([deadline, load()]), { onfailure }).finally(() =>
    clearTimeout(timer),
  );
}
