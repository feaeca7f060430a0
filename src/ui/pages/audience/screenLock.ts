/** Keeps a phone's screen on with the Screen Wake Lock API, which browsers offer only on HTTPS and localhost. */

export class ScreenLock {
  #isWanted = false;
  #isRequesting = false;
  #wasGranted = false;
  #lock: WakeLockSentinel | null = null;

  setWanted(isWanted: boolean): void {
    this.#isWanted = isWanted;
    if (isWanted) this.renew();
    else void this.#lock?.release();
  }

  /** The browser releases the lock when the page is hidden. */
  renew(): void {
    if (this.#isWanted) void this.#request();
  }

  /**
   * Safari refuses the lock until the page has requested it during a tap. So the first tap requests
   * the lock, even if it is not wanted yet.
   */
  tapped(): void {
    if (this.#isWanted || !this.#wasGranted) void this.#request();
  }

  async #request(): Promise<void> {
    if (!('wakeLock' in navigator) || this.#isRequesting || this.#lock?.released === false) return;
    this.#isRequesting = true;
    try {
      this.#lock = await navigator.wakeLock.request('screen');
      this.#wasGranted = true;
      if (!this.#isWanted) void this.#lock.release();
    } catch (error) {
      // A refusal is harmless: the screen then locks as usual. It happens if the page is hidden,
      // the battery is low, or Safari needs a tap.
      if (!(error instanceof DOMException && error.name === 'NotAllowedError')) throw error;
    } finally {
      this.#isRequesting = false;
    }
  }
}
