/** `tabkeeper show`: serves the inspector on localhost with one file open. */

import { randomUUID } from 'node:crypto';
import { access } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import { type RoomServer, startRoomServer } from '../roomServer/roomServer.ts';
import type { ShowArguments } from './commandLine.ts';
import { openBrowserIfInteractive } from './desktop.ts';

const LOOPBACK_ADDRESS = '127.0.0.1';

/** Serves until the returned server is closed. */
export async function runShow(
  { file, port, mayOpenBrowser }: ShowArguments,
  appFolder: string,
): Promise<RoomServer> {
  const path = resolve(file);
  await access(path).catch(() => {
    throw new Error(`${file} does not exist or is not readable.`);
  });
  const address = `shown/${randomUUID()}/${encodeURIComponent(basename(path))}`;
  const server = await startRoomServer({
    appFolder,
    host: LOOPBACK_ADDRESS,
    port,
    nextIfTaken: false,
    certificate: null,
    shown: { address: `/${decodeURIComponent(address)}`, path },
  });
  const link = `http://${LOOPBACK_ADDRESS}:${server.port}/inspect#show=${address}`;
  console.log(`Open this link:\n\n  ${link}\n`);
  console.log('Press Ctrl+C to stop.');
  // Windows' opener is reported to drop a fragment. The room server redirects `%23` to `#`.
  if (mayOpenBrowser) openBrowserIfInteractive(link.replace('#', '%23'));
  return server;
}
