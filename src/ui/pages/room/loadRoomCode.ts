/**
 * Loads the rest of a room's code into the page while it is idle, so that the room keeps working if its host goes away.
 * The HTTP cache would not do: its entries expire, and Chromium caches nothing from a site with a self-signed certificate.
 */

import { addFileCopy } from '../../base/util/fileCopies.ts';
import { DownloadError, isDownloadError } from '../../base/util/loadPart.ts';

/** A server in a frame needs only the files for `server`. A tab with views needs those for `views`, which include them. */
type Need = 'server' | 'views';

interface ListedFile {
  /** Relative to the list. */
  readonly name: string;
  /** The page holds a `copy` of each file that it cannot run: a Worker's script, or the recording's player. */
  readonly kind: 'module' | 'style' | 'copy';
}

/** Wait before loading, because the room's other tabs may still be starting. */
const DELAY_MS = 3_000;
const RETRY_MS = 10_000;

/** The name of the performance mark that is set once everything has loaded. */
const LOADED_MARK = 'tabkeeper-room-code';

export function loadRoomCode(need: Need): void {
  const entry = document.querySelector<HTMLScriptElement>('script[type=module][src]');
  if (import.meta.env.DEV || entry === null) return;
  // Written by `scripts/vite/roomCode.ts`.
  const list = new URL(entry.src.replace(/index-([^/]+)\.js$/, '$1.room-code.json'));
  const loaded = new Set<string>();
  const attempt = (): void =>
    void loadAll(list, need, loaded).catch((error: unknown) => {
      // Nobody waits for the code yet, so a failed download needs no notice. A part that is opened meanwhile shows one.
      if (isDownloadError(error)) setTimeout(attempt, RETRY_MS);
      else reportError(error);
    });
  setTimeout(attempt, DELAY_MS);
}

async function loadAll(list: URL, need: Need, loaded: Set<string>): Promise<void> {
  // Each attempt asks the host for the list. So no import is tried while the host is away, which some browsers would remember.
  const lists: Record<Need, readonly ListedFile[]> = JSON.parse(
    await (await download(list, 'no-store')).text(),
  );
  for (const { name, kind } of lists[need]) {
    if (loaded.has(name)) continue;
    // Safari has no `requestIdleCallback`, and a hidden tab would wait a second for each idle callback.
    if ('requestIdleCallback' in globalThis && !document.hidden)
      await new Promise((resolve) => requestIdleCallback(resolve, { timeout: 100 }));
    const url = new URL(name, list);
    if (kind === 'module') await import(/* @vite-ignore */ url.href);
    else if (kind === 'style') await addStyleSheet(url);
    else addFileCopy(url, await download(url, 'default'));
    loaded.add(name);
  }
  performance.mark(LOADED_MARK);
}

/** Vite's loader requests no style sheet that the page has already. */
function addStyleSheet({ href }: URL): Promise<unknown> {
  const isApplied = [...document.styleSheets].some(
    (sheet) => sheet.href === href && sheet.cssRules.length > 0,
  );
  if (isApplied) return Promise.resolve();
  const link = Object.assign(document.createElement('link'), {
    rel: 'stylesheet',
    crossOrigin: '',
    href,
  });
  return new Promise((resolve, reject) => {
    link.onload = resolve;
    link.onerror = () => {
      link.remove();
      reject(new DownloadError(`${href} failed to load.`));
    };
    document.head.append(link);
  });
}

async function download(url: URL, cache: RequestCache): Promise<Blob> {
  const fail = (cause: unknown): never => {
    throw new DownloadError(`${url.href} failed to load.`, { cause });
  };
  const response = await fetch(url, { cache, priority: 'low' }).catch(fail);
  const content = await response.blob().catch(fail);
  // A sign-in portal, or a host without the file, may answer with a page of its own.
  const isOtherPage = content.type.startsWith('text/html') && !url.pathname.endsWith('.html');
  return response.ok && !isOtherPage ? content : fail(response.status);
}
