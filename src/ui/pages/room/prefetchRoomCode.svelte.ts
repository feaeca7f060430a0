/**
 * Fetches the rest of a room's code into the browser's cache, without running it. The room then
 * keeps working if the web server goes away.
 */

/** Written by `scripts/vite/roomCode.ts`. */
const LIST = 'room-code.json';
/** Wait before prefetching, because the room's other tabs may still be starting. */
const DELAY_MS = 3_000;

/** Call while a component initialises. After a failure it tries again when the result of `readConnection` changes. */
export function prefetchRoomCode(readConnection: () => unknown): void {
  let hasStarted = false;
  const connection = $derived(readConnection());
  $effect(() => {
    void connection;
    if (hasStarted || import.meta.env.DEV) return;
    hasStarted = true;
    // Ignore a failure, since nothing needs the code yet. A part that fails to load later reports
    // that itself.
    setTimeout(() => void fetchOnce().catch(() => (hasStarted = false)), DELAY_MS);
  });
}

/**
 * A browser's tabs share its cache, so one tab fetches while the others wait. Each tab then holds a
 * lock until it closes, which marks the code as fetched. A mark in storage would not do, because it
 * could outlive the cached files.
 */
async function fetchOnce(): Promise<void> {
  // Pages on plain HTTP have no Web Locks.
  if (!('locks' in navigator)) return fetchAll();
  const { locks } = navigator;
  // The lock's name includes this module's URL, which changes with each build.
  const done = `tabkeeper fetched ${import.meta.url}`;
  await locks.request(`tabkeeper fetching ${import.meta.url}`, async () => {
    const { held = [] } = await locks.query();
    if (!held.some(({ name }) => name === done)) await fetchAll();
    await new Promise((granted, failed) => {
      locks
        .request(done, { mode: 'shared' }, (lock) => new Promise(() => granted(lock)))
        .catch(failed);
    });
  });
}

async function fetchAll(): Promise<void> {
  const files: unknown = await (await get(LIST)).json();
  if (!Array.isArray(files)) throw new TypeError(`${LIST} is not a list`);
  for (const file of files) {
    // Safari has no `requestIdleCallback`, and a hidden tab would wait a second for each idle
    // callback.
    if ('requestIdleCallback' in globalThis && !document.hidden)
      await new Promise((resolve) => requestIdleCallback(resolve, { timeout: 100 }));
    // Read the whole body, because the browser caches only a response that was read to its end.
    await (await get(String(file))).blob();
  }
}

async function get(file: string): Promise<Response> {
  const response = await fetch(file, { priority: 'low' });
  if (!response.ok) throw new Error(`${file}: ${response.status}`);
  return response;
}
