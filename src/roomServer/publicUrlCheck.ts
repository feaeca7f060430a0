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
const CHECK_TIMEOUT_MS = 5_000;
const MAX_MESSAGE_BYTES = 1024;
const OTHER_SERVER = 'Another server answers there. Check the port that your tunnel forwards to.';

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

  /** Resolves with null if `publicUrl` reaches this server, and otherwise with a message for the user. */
  run(publicUrl: string): Promise<string | null> {
    const url = new URL(`.${CHECK_PATH}`, publicUrl);
    const socket = new WebSocket(url, { origin: url.origin, maxPayload: MAX_MESSAGE_BYTES });
    return new Promise((resolve) => {
      const finish = (problem: string | null): void => {
        clearTimeout(timer);
        resolve(problem);
        socket.terminate();
      };
      const timer = setTimeout(
        () => finish('The address does not answer. Check that your tunnel is running.'),
        CHECK_TIMEOUT_MS,
      );
      socket.on('message', (data) =>
        finish(asBuffer(data).toString() === this.#serverId ? null : OTHER_SERVER),
      );
      socket.on('unexpected-response', (_, { statusCode = 0 }) =>
        finish(explainStatus(statusCode)),
      );
      socket.on('error', (error) => finish(explainError(error)));
      socket.on('close', () => finish(OTHER_SERVER));
    });
  }
}

function explainStatus(status: number): string {
  if (status === UPGRADE_REQUIRED) {
    return 'The proxy does not forward WebSockets. It must pass on the Upgrade and Connection headers.';
  }
  if (status === 401 || status === 403 || (status >= 300 && status < 400)) {
    return `The address redirects or asks for a login (HTTP ${status}). Use the final address, and make the tunnel public.`;
  }
  return `The address answers with HTTP ${status}. Check the port that your tunnel forwards to, and that it strips any path prefix.`;
}

function explainError({ code, message }: NodeJS.ErrnoException): string {
  return /CERT|SIGNATURE/.test(code ?? '')
    ? `The address’s certificate is not trusted (${message}), so guests may see a warning.`
    : `The address cannot be reached (${code ?? message}). Check its spelling, and that your tunnel is running.`;
}
