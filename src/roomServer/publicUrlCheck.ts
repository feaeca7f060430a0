/** Checks that a public address leads to this room server, by opening a WebSocket through it as a guest would. */

import { randomUUID } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocket, WebSocketServer } from 'ws';
import { SHARING_PATH } from '../room/membership/signalling/sharingMessages.ts';
import { asBuffer } from './webSocketRequest.ts';

export const CHECK_PATH = `/${SHARING_PATH}/check`;
/** The status of a request for a WebSocket that arrives as plain HTTP. */
export const UPGRADE_REQUIRED = 426;
export const TOO_MANY_REQUESTS = 429;
const CHECK_TIMEOUT_MS = 5_000;
const MAX_MESSAGE_BYTES = 1024;

export type CheckFailure =
  | { readonly kind: 'timeout' | 'otherServer' }
  | { readonly kind: 'status'; readonly status: number }
  | { readonly kind: 'error'; readonly code: string | undefined; readonly message: string };

/** Resolves with null if the address reaches this server. */
export type CheckAddress = (publicUrl: string) => Promise<CheckFailure | null>;

const OTHER_SERVER: CheckFailure = { kind: 'otherServer' };

export class PublicUrlCheck {
  readonly #serverId = randomUUID();
  readonly #server = new WebSocketServer({ noServer: true, maxPayload: MAX_MESSAGE_BYTES });

  /** Answers a check. Returns false for any other request. */
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    if (request.url !== CHECK_PATH) return false;
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      webSocket.on('error', () => webSocket.terminate());
      webSocket.send(this.#serverId);
      webSocket.close();
    });
    return true;
  }

  /** Resolves with null if `publicUrl` reaches this server. */
  run(publicUrl: string): Promise<CheckFailure | null> {
    const url = new URL(`.${CHECK_PATH}`, publicUrl);
    const socket = new WebSocket(url, { origin: url.origin, maxPayload: MAX_MESSAGE_BYTES });
    return new Promise((resolve) => {
      const finish = (failure: CheckFailure | null): void => {
        clearTimeout(timer);
        resolve(failure);
        socket.terminate();
      };
      const timer = setTimeout(() => finish({ kind: 'timeout' }), CHECK_TIMEOUT_MS);
      socket.on('message', (data) =>
        finish(asBuffer(data).toString() === this.#serverId ? null : OTHER_SERVER),
      );
      socket.on('unexpected-response', (_, { statusCode = 0 }) =>
        finish({ kind: 'status', status: statusCode }),
      );
      socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
        finish({ kind: 'error', code, message }),
      );
      socket.on('close', () => finish(OTHER_SERVER));
    });
  }
}
