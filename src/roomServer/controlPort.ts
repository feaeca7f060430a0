/**
 * The loopback-only port on which the app's own page changes sharing. The main port cannot do this, because a tunnel's
 * requests also come from loopback, with any `Host` and `Origin`. No tunnel forwards this port.
 */

import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage } from 'node:http';
import { type WebSocket, WebSocketServer } from 'ws';
import { readOrNull } from '../core/wire/fieldCodec.ts';
import { tryParseJson } from '../core/base/json.ts';
import {
  sharingCommandField,
  type SharingMessage,
} from '../room/membership/signalling/sharingMessages.ts';
import { hasProxyHeaders } from './forwardedHeaders.ts';
import { listen } from './listener.ts';
import type { Sharing } from './sharing.ts';
import { asBuffer, refuseUpgrade } from './webSocketRequest.ts';

const LOOPBACK = '127.0.0.1';
const MAX_COMMAND_BYTES = 4096;
/** Node has no event for a change of network, so the status is polled while a page is connected. */
const STATUS_INTERVAL_MS = 500;

export interface ControlPort {
  /** The URL to give to the sender of a request on the main port. Null if that is evidently not a local page. */
  urlFor(request: IncomingMessage): string | null;
  close(): Promise<void>;
}

export async function openControlPort(
  app: { readonly scheme: string; readonly port: number },
  sharing: Sharing,
  countDevices: (relayName: string) => number,
): Promise<ControlPort> {
  const pages = [LOOPBACK, 'localhost'].map(
    (host) => new URL(`${app.scheme}://${host}:${app.port}`),
  );
  // The origin alone is not enough: another program may serve `localhost` on the same port, at ::1.
  const secretPath = `/${randomUUID()}/`;
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_COMMAND_BYTES });
  const server = createServer((_request, response) => response.writeHead(403).end());
  const { port, close } = await listen(server, { host: LOOPBACK, port: 0, nextIfTaken: false });
  server.on('upgrade', (request, socket, head) => {
    const { headers, url = '' } = request;
    const isOwnPage =
      headers.host === `${LOOPBACK}:${port}` &&
      pages.some(({ origin }) => origin === headers.origin) &&
      !hasProxyHeaders(headers) &&
      url.startsWith(secretPath);
    if (!isOwnPage) return refuseUpgrade(socket, '403 Forbidden');
    sockets.handleUpgrade(request, socket, head, (webSocket) =>
      servePage(webSocket, sharing, () => countDevices(url.slice(secretPath.length))),
    );
  });
  return {
    urlFor: ({ headers, socket }) => {
      const isLocal =
        socket.localAddress === LOOPBACK &&
        pages.some(({ host }) => host === headers.host) &&
        !hasProxyHeaders(headers);
      return isLocal ? `ws://${LOOPBACK}:${port}${secretPath}` : null;
    },
    close,
  };
}

function servePage(socket: WebSocket, sharing: Sharing, countDevices: () => number): void {
  let lastSent = '';
  const sendStatus = (): void => {
    sharing.checkIfDue();
    const status = { ...sharing.status(), deviceCount: countDevices() };
    const text = JSON.stringify({ kind: 'status', status } satisfies SharingMessage);
    if (text !== lastSent) socket.send(text);
    lastSent = text;
  };
  const answer = async (text: string): Promise<void> => {
    const command = readOrNull(sharingCommandField, tryParseJson(text));
    const problem =
      command === null
        ? 'The room server does not know that command. Reload this page.'
        : await sharing.run(command);
    sendStatus();
    socket.send(JSON.stringify({ kind: 'result', problem } satisfies SharingMessage));
  };
  // Results name no command, so they must keep their order.
  let answered = Promise.resolve();
  const timer = setInterval(sendStatus, STATUS_INTERVAL_MS);
  socket.on('close', () => clearInterval(timer));
  socket.on('error', () => socket.terminate());
  socket.on('message', (data) => {
    answered = answered.then(() => answer(asBuffer(data).toString()));
  });
  sendStatus();
}
