/**
 * Notices when this page's WebSockets fail in a way that may point to the browser. Some iOS 26 phones open none to a LAN address,
 * and with iCloud Private Relay a second one to the same site can stay in the connecting state for ever.
 */

/** A second socket counts as hanging if the first one receives a message this long after the second was started. */
const HANG_MS = 5_000;

export type WebSocketFault =
  /** Also while the first socket is still connecting, so it explains a failure but is not one by itself. */
  { readonly kind: 'noneOpened'; readonly host: string } | { readonly kind: 'secondHangs' };

export class WebSocketMonitor {
  readonly #now: () => number;
  readonly #listeners = new Set<() => void>();
  readonly #open = new Set<EventTarget>();
  #fault: WebSocketFault | null = null;
  #mostOpenCount = 0;
  /** When a socket that has not opened was started beside an open one. */
  #secondStartedMs: number | null = null;

  constructor(now: () => number) {
    this.#now = now;
  }

  get fault(): WebSocketFault | null {
    return this.#fault;
  }

  /** Returns a function that unsubscribes. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** `socket` has just been created. */
  watch(socket: EventTarget, url: string): void {
    // Two sockets have been open at once, so the browser has neither fault.
    if (this.#mostOpenCount > 1) return;
    if (this.#mostOpenCount === 0) this.#setFault({ kind: 'noneOpened', host: new URL(url).host });
    if (this.#open.size > 0) this.#secondStartedMs ??= this.#now();
    socket.addEventListener('open', () => {
      this.#mostOpenCount = Math.max(this.#mostOpenCount, this.#open.add(socket).size);
      this.#clear();
    });
    socket.addEventListener('message', () => {
      if (this.#isSecondLate && this.#fault === null) this.#setFault({ kind: 'secondHangs' });
    });
    socket.addEventListener('close', () => {
      if (this.#open.delete(socket)) this.#clear();
      // The room server has refused it, which is an answer.
      else if (!this.#isSecondLate) this.#secondStartedMs = null;
    });
  }

  get #isSecondLate(): boolean {
    return this.#secondStartedMs !== null && this.#now() - this.#secondStartedMs >= HANG_MS;
  }

  #clear(): void {
    this.#secondStartedMs = null;
    this.#setFault(null);
  }

  #setFault(fault: WebSocketFault | null): void {
    this.#fault = fault;
    for (const listener of this.#listeners) listener();
  }
}

/** The faults are the browser's, so all of a page's sockets share one monitor. */
export const pageWebSockets = new WebSocketMonitor(() => performance.now());
