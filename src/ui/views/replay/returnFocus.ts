/** Returns the keyboard focus after a replay. The control that opened it has usually been replaced by then. */

const nextFrame = (): Promise<number> => new Promise(requestAnimationFrame);

/** Call it before the replay is drawn, and its result once the replay has closed. */
export function rememberFocus(isAutomatic: boolean): () => Promise<void> {
  const opener = document.activeElement;
  const zxid = opener?.getAttribute('data-zxid') ?? null;
  return async () => {
    if (isAutomatic && opener === document.body) return;
    // The logs are measured in one frame, and get their cells in the next.
    await nextFrame();
    await nextFrame();
    // The user has moved on, or another replay has opened.
    if (document.activeElement !== document.body) return;
    const candidates = [
      opener,
      zxid === null ? null : document.querySelector(`button[data-zxid="${zxid}"]`),
      document.querySelector('[data-testid=replay-menu]'),
      document.querySelector('[data-testid=stage]'),
    ];
    for (const candidate of candidates) {
      if (candidate instanceof HTMLElement) candidate.focus({ preventScroll: true });
      if (document.activeElement !== document.body) return;
    }
  };
}
