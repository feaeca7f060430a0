/**
 * The frame that isolates a visitor's code. `sandbox` gives it an origin of its own, so it has none of the app's storage
 * or DOM, and its Content Security Policy blocks the network. The Worker that it starts inherits both.
 */

export const FRAME_SANDBOX = 'allow-scripts';

/**
 * Starts a Worker from the text that the page sends, and hands it the page's port. A module Worker would not start here.
 * The frame keeps a reference, because a browser may collect a Worker that has none while it waits for a promise.
 * A `srcdoc` frame also inherits the page's policy, so `scripts/vite/scriptHashes.ts` adds this script's hash to it.
 */
export const FRAME_SCRIPT = `onmessage = ({ source, data, ports }) => {
  if (source !== parent) return;
  const script = new Blob([data], { type: 'text/javascript' });
  self.worker = new Worker(URL.createObjectURL(script));
  self.worker.postMessage(null, ports);
};`;

const POLICY = "default-src 'none'; script-src 'unsafe-inline' blob:; worker-src blob:";

export const FRAME_DOCUMENT = `<!doctype html><meta http-equiv="Content-Security-Policy" content="${POLICY}"><script>${FRAME_SCRIPT}</script>`;
