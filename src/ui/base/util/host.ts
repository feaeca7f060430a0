/** Asks the host that served this page what a reload would bring. */

/** `replaced`: a new version was deployed, which has removed the hashed files of this one. */
export type HostState = 'unchanged' | 'replaced' | 'unreachable';

const TIMEOUT_MS = 10_000;

export async function checkHost(): Promise<HostState> {
  // The entry script's hash covers everything that the script loads, so a deployment that removes
  // any of those files also removes the entry script.
  const entry = document.querySelector<HTMLScriptElement>('script[type=module][src]');
  // `tabkeeper.html` contains all its code.
  if (entry === null) return 'unchanged';
  // An audience's oldest phones have no `AbortSignal.timeout`.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), TIMEOUT_MS);
  try {
    const { ok, status, headers } = await fetch(entry.src, {
      method: 'HEAD',
      cache: 'no-store',
      signal: timeout.signal,
    });
    // A proxy or a tunnel answers for a host that has stopped.
    if (!ok) return status === 404 ? 'replaced' : 'unreachable';
    // Some hosts answer every unknown path with the front page.
    return headers.get('Content-Type')?.startsWith('text/html') === true ? 'replaced' : 'unchanged';
  } catch (error) {
    if (error instanceof TypeError || timeout.signal.aborted) return 'unreachable';
    throw error;
  } finally {
    clearTimeout(timer);
  }
}
