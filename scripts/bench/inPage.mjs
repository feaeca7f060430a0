/**
 * Functions that run inside the measured tabs. Playwright serializes each one, so they cannot refer to anything
 * outside themselves.
 */

/** An init script. Records when the page closes. */
export function recordClosing() {
  const now = () => performance.timeOrigin + performance.now();
  addEventListener('pagehide', () => localStorage.setItem('bench/closed', String(now())));
}

/** Makes `count` sequential writes of 100 bytes and returns the duration of each in ms. */
export async function writeSequentially(count) {
  const { client } = globalThis.tabkeeper;
  const data = new Uint8Array(100);
  const tookMs = [];
  for (let index = 0; index < count; index++) {
    const startMs = performance.now();
    await client.setData('/bench', data);
    tookMs.push(performance.now() - startMs);
  }
  return tookMs;
}

/** Writes for `forMs` with `outstanding` requests in flight and returns the writes per second. */
export async function measureThroughput({ outstanding, forMs }) {
  const { client } = globalThis.tabkeeper;
  const data = new Uint8Array(100);
  const startMs = performance.now();
  let count = 0;
  const writer = async () => {
    while (performance.now() - startMs < forMs) {
      await client.setData('/bench', data);
      count += 1;
    }
  };
  await Promise.all(Array.from({ length: outstanding }, writer));
  return (count * 1000) / (performance.now() - startMs);
}

/** Writes forever, recording the start, end and leader epoch of each successful write. */
export function keepWriting() {
  const { client } = globalThis.tabkeeper;
  const now = () => performance.timeOrigin + performance.now();
  globalThis.benchWrites = [];
  const next = async () => {
    const startMs = now();
    try {
      const { mzxid } = await client.setData('/bench', new Uint8Array(100));
      globalThis.benchWrites.push({ startMs, endMs: now(), epoch: Number(mzxid >> 32n) });
      setTimeout(() => void next(), 1);
    } catch (error) {
      // Connection loss is expected during a failover.
      if (!/connection/i.test(`${error.name} ${error.message}`)) throw error;
      setTimeout(() => void next(), 2);
    }
  };
  void next();
}

/** Sets `benchDrawnMs` to the end of the first frame in which a card shows a leader of the next epoch. */
export function watchForNewLeader() {
  const text = `epoch ${globalThis.tabkeeper.status().epoch + 1}`;
  const observer = new MutationObserver(() => {
    const cards = document.querySelectorAll('[data-testid=member][data-state=LEADING]');
    if (![...cards].some((card) => card.textContent.includes(text))) return;
    observer.disconnect();
    const record = () => (globalThis.benchDrawnMs = performance.timeOrigin + performance.now());
    requestAnimationFrame(() => setTimeout(record));
  });
  const everything = { subtree: true, childList: true, characterData: true, attributes: true };
  observer.observe(document.querySelector('[data-testid=members]'), everything);
}
