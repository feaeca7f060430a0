/**
 * The frame that isolates a visitor's code. `sandbox` gives it an origin of its own, so it has none of the app's storage
 * or DOM, and its Content Security Policy blocks the network. The Worker that it starts inherits both.
 */

export const FRAME_SANDBOX = 'allow-scripts';

/**
 * The frame's script. It starts a Worker from the text that the page sends, and passes the page's port to that
 * Worker. It is a classic Worker, because a module Worker would not start in this frame.
 *
 * The frame keeps a reference to the Worker, because a browser may collect an unreferenced Worker that is only
 * waiting for a promise. A `srcdoc` frame also inherits the page's policy, so `scripts/vite/scriptHashes.ts` adds
 * this script's hash to that policy.
 */
export const FRAME_SCRIPT = `onmessage = ({ source, data, ports }) => {
  if (source !== parent) return;
  const script = new Blob([data], { type: 'text/javascript' });
  self.worker = new Worker(URL.createObjectURL(script));
  self.worker.postMessage(null, ports);
};`;

const POLICY = "default-src 'none'; script-src 'unsafe-inline' blob:; worker-src blob:";

export const FRAME_DOCUMENT = `<!doctype html><meta http-equiv="Content-Security-Policy" content="${POLICY}"><script>${FRAME_SCRIPT}</script>`;
