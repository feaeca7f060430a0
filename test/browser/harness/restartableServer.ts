/** A room server that a test can stop and restart at the same address. */

import type { Page } from '@playwright/test';
import { type RoomServer, startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { built } from './built.ts';

export interface RestartableServer {
  /** The page's URL, with a trailing slash. Restarts keep it. */
  readonly url: string;
  stop(): Promise<void>;
  /** `folder`: serve different pages from now on. */
  start(folder?: string): Promise<void>;
}

/** Returns a server that is already running. */
export async function startRestartableServer(appFolder = built('app')): Promise<RestartableServer> {
  const listen = (port: number, folder: string): Promise<RoomServer> =>
    startRoomServer({
      appFolder: folder,
      host: '127.0.0.1',
      port,
      nextIfTaken: false,
      certificate: null,
    });
  let server = await listen(0, appFolder);
  const { port } = server;
  return {
    url: `http://127.0.0.1:${port}/`,
    stop: () => server.close(),
    start: async (folder = appFolder) => {
      server = await listen(port, folder);
    },
  };
}

/** Call before the restart. Until the page is back, a tab of another browser finds the room empty, and starts it again. */
export const waitForReconnection = (page: Page) =>
  page.waitForEvent('websocket', (socket) =>
    socket.waitForEvent('framereceived').then(
      () => true,
      () => false,
    ),
  );
