/**
 * Detects that WebRTC has stopped between two tabs of one browser. Their packets use the machine's network address, so
 * they are lost when it leaves the Wi-Fi. Browsers report that late, and fire no `offline` event while a second
 * interface is up.
 *
 * Silence alone could mean a busy or frozen tab. So a tab that hears nothing says so by signalling, which needs no
 * network. If both keep saying so, both are running, and the link is at fault.
 */

/**
 * How long a tab must hear nothing before it says so by signalling. The other tab believes it only
 * once the signals have continued for this long again. The value is just under two keep-alive
 * intervals.
 */
export const UNHEARD_MS = 900;

export class MutualSilence {
  #firstSignalMs: number | null = null;
  #isConfirmed = false;

  /**
   * Whether the other tab has kept signalling for `UNHEARD_MS`. Signals that arrive in one burst
   * prove nothing, because keep-alives may be queued behind them.
   */
  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  /** The other tab has signalled that it hears nothing. */
  signalled(nowMs: number): void {
    this.#firstSignalMs ??= nowMs;
    this.#isConfirmed = nowMs - this.#firstSignalMs >= UNHEARD_MS;
  }

  /** Call when the other tab is heard, or this page has stalled. */
  reset(): void {
    this.#firstSignalMs = null;
    this.#isConfirmed = false;
  }
}
