/**
 * Checks whether the web server that served this page is reachable, and still has this version of
 * the app.
 */

/** `replaced`: a new version was deployed, which has removed the hashed files of this one. */
export type HostState = 'unchanged' | 'replaced' | 'unreachable';

const TIMEOUT_MS = 10_000;

export async function checkHost(): Promise<HostState> {
  // Checking the entry script is enough. Its name has a hash of everything that it loads, so a
  // deployment that removes any of those files also removes the entry script.
  const entry = document.querySelector<HTMLScriptElement>('script[type=module][src]');
  // There is no entry script in `tabkeeper.html`, which contains all its code.
  if (entry === null) return 'unchanged';
  // Not `AbortSignal.timeout`, which the oldest phones in an audience lack.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
  try {
    const { ok, status, headers } = await fetch(entry.src, {
      method: 'HEAD',
      cache: 'no-store',
      signal: timeout.signal,
    });
    // Any error other than 404 means unreachable, because a proxy or a tunnel still answers after
    // its host has stopped.
    if (!ok) return status === 404 ? 'replaced' : 'unreachable';
    // Some hosts answer every unknown path with the front page, so HTML in place of the script
    // means that the script is gone.
    return headers.get('Content-Type')?.startsWith('text/html') === true ? 'replaced' : 'unchanged';
  } catch (error) {
    if (error instanceof TypeError || timeout.signal.aborted) return 'unreachable';
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
