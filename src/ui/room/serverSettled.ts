/**
 * Delays a room's live views until the servers of this browser have settled. Their code is much larger than the rest
 * of the page, and loading it in some tabs would slow down the others' start and the first election.
 */

/** Tabs that were opened together have discovered each other by then. */
const ALONE_MS = 400;
/** How long a server that lacks a quorum waits for more tabs to appear. */
const NO_QUORUM_MS = 2_000;

interface Server {
  readonly isAlone: boolean;
  /** Ends after a few seconds at the latest. */
  readonly isSettling: boolean;
  status(): { readonly serving: boolean };
  onChange(listener: () => void): () => void;
}

/** Resolves when no tab of this browser is about to serve, and this one serves, is alone or has waited long enough. */
export function whenServerSettled(server: Server): Promise<void> {
  return new Promise((resolve) => {
    let hasWaited = false;
    const check = (): void => {
      if (server.isSettling || !(hasWaited || server.status().serving)) return;
      stop();
      clearTimeout(alone);
      clearTimeout(deadline);
      resolve();
    };
    const stopWaiting = (): void => {
      hasWaited = true;
      check();
    };
    const alone = setTimeout(() => {
      if (server.isAlone) stopWaiting();
    }, ALONE_MS);
    const deadline = setTimeout(stopWaiting, NO_QUORUM_MS);
    const stop = server.onChange(check);
    check();
  });
}
