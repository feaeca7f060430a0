/** Shared by the recorder and by the test of what it recorded. */

import { freePort, startCommand } from '../helpers.mjs';

/** Starts a room server whose public address is another origin on this machine. */
export async function startSharedServer(program) {
  const port = await freePort();
  const publicUrl = `http://localhost:${port}/`;
  const args = ['--port', String(port), '--no-open', '--public-url', publicUrl];
  const { stop } = await startCommand(program, args, /http:\S+/);
  return { appUrl: `http://127.0.0.1:${port}/`, publicUrl, stop };
}
