/** Lets a reader ask a running server of an earlier release to copy its journal to the database. */

/** How long to wait for a reply. A running server stores its journal within this time even without a request. */
const TIMEOUT_MS = 1_500;

/** Resolves when the server has replied, or on timeout, which means that its tab is frozen or was just closed. */
export function requestJournalStore(databaseName: string): Promise<void> {
  const channel = new BroadcastChannel(`tabkeeper/journal/${databaseName}`);
  const request = crypto.randomUUID();
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timeout);
      channel.close();
      resolve();
    };
    const timeout = setTimeout(end, TIMEOUT_MS);
    channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (data === `stored ${request}`) end();
    };
    channel.postMessage(request);
  });
}
