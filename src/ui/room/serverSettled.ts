/**
 * Delays a room's live views until its server has settled. Their code is much larger than the rest of the page, and
 * loading it in several tabs at once would slow down the first election.
 */

/** Tabs that were opened together have discovered each other by then. */
const ALONE_MS = 400;
/** The placeholder is never shown for longer, however busy the machine is. */
const MAX_WAIT_MS = 2_000;

interface Server {
  readonly isAlone: boolean;
  status(): { readonly serving: boolean };
  onChange(listener: () => void): () => void;
}

/** Resolves when the server is serving, or when it turns out to be alone. */
export function whenServerSettled(server: Server): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      stop();
      clearTimeout(alone);
      clearTimeout(deadline);
      resolve();
    };
    const check = (): void => {
      if (server.status().serving) done();
    };
    const alone = setTimeout(() => {
      if (server.isAlone) done();
    }, ALONE_MS);
    const deadline = setTimeout(done, MAX_WAIT_MS);
    const stop = server.onChange(check);
    check();
  });
}
