/**
 * Says what a page is waiting for when a download stalls or fails. `scripts/vite/loadingLine.ts`
 * copies this function into each HTML file, so that it works even if no other file arrives. The
 * function therefore cannot use anything outside itself.
 */

export interface Wait {
  /** Shows the notice at once. The caller keeps trying. */
  fail(): void;
  end(): void;
}

export interface Watchdog {
  /** The wait for the entry script. */
  readonly entry: Wait;
  /** `name` is a noun phrase, such as "the room’s views". */
  begin(name: string): Wait;
}

declare global {
  /** Missing in the single offline file, which downloads nothing. */
  var tabkeeperWatchdog: Watchdog | undefined;
}

/** `fileAdvice` is the HTML for a page that was opened from a file. */
export function startWatchdog(fileAdvice: string): void {
  const STALLED_AFTER_MS = 15_000;
  const RETRY_ENTRY_MS = 3_000;

  const waits = new Set<{ readonly name: string; readonly sinceMs: number; hasFailed: boolean }>();
  let downloadedMs = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let shownText: string | null = null;

  const isTooOld = (): boolean => document.querySelector('[data-too-old]') !== null;

  function show(text: string | null): void {
    if (text === shownText || isTooOld()) return;
    shownText = text;
    document.getElementById('load-notice')?.remove();
    if (text === null) return;
    const notice = document.createElement('div');
    notice.id = notice.dataset['testid'] = 'load-notice';
    notice.setAttribute('role', 'alert');
    const add = (tag: string, textContent: string): HTMLElement =>
      notice.appendChild(Object.assign(document.createElement(tag), { textContent }));
    const warning = ` Reloading stops this tab’s server, which can start again only if ${location.host} answers.`;
    add('span', 'tabkeeper' in window ? text + warning : text);
    add('button', 'Reload').onclick = () => location.reload();
    if (document.querySelector('#app:empty') === null)
      add('button', 'Dismiss').onclick = () => notice.remove();
    document.body.append(notice);
  }

  function update(): void {
    clearTimeout(timer);
    const [oldest] = waits;
    if (oldest === undefined) return show(null);
    const failed = [...waits].find(({ hasFailed }) => hasFailed);
    if (failed !== undefined)
      return show(
        `Tabkeeper failed to load ${failed.name}, and keeps trying. Check your connection, or reload the page.`,
      );
    const leftMs = Math.max(oldest.sinceMs, downloadedMs) + STALLED_AFTER_MS - performance.now();
    if (leftMs <= 0)
      return show(
        `Tabkeeper is still waiting for ${oldest.name}. Check your connection, or reload the page.`,
      );
    show(null);
    timer = setTimeout(update, leftMs);
  }

  function begin(name: string): Wait {
    const wait = { name, sinceMs: performance.now(), hasFailed: false };
    waits.add(wait);
    update();
    return {
      fail() {
        wait.hasFailed = true;
        update();
      },
      end() {
        waits.delete(wait);
        update();
      },
    };
  }

  function retryEntry(script: HTMLScriptElement): void {
    if (location.protocol === 'file:') {
      entry.end();
      document
        .getElementById('app')
        ?.insertAdjacentHTML('afterbegin', `<p role="alert">${fileAdvice}</p>`);
      return;
    }
    entry.fail();
    const next = Object.assign(document.createElement('script'), {
      type: 'module',
      src: script.src,
    });
    setTimeout(() => script.replaceWith(next), RETRY_ENTRY_MS);
  }

  const entry = begin('its script');
  window.tabkeeperWatchdog = { entry, begin };

  addEventListener(
    'error',
    ({ target }) => {
      if (isTooOld()) return;
      if (target instanceof HTMLScriptElement && target.type === 'module') retryEntry(target);
      // Work around WebKit bug 270357. After a failed preload, WebKit fails every later import of
      // the file, even after a reload. A `fetch` of the file clears that cached failure, whether or
      // not the fetch succeeds.
      if (target instanceof HTMLLinkElement && target.rel.endsWith('preload'))
        void Promise.allSettled([fetch(target.href, { method: 'HEAD', cache: 'reload' })]);
    },
    true,
  );

  new PerformanceObserver((list) => {
    // Polling the room server does not count as progress, and neither does a failed request.
    const isDownload = (each: PerformanceEntry): boolean =>
      each instanceof PerformanceResourceTiming &&
      each.initiatorType !== 'fetch' &&
      each.decodedBodySize > 0;
    if (!list.getEntries().some(isDownload)) return;
    downloadedMs = performance.now();
    update();
  }).observe({ entryTypes: ['resource'] });
}
