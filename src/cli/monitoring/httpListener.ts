/**
 * An HTTP or HTTPS port for monitoring. Each connection carries one request, and the size of a request, its time and
 * the number of connections are limited.
 */

import {
  createServer as createHttpServer,
  type IncomingMessage,
  type ServerResponse,
} from 'node:http';
import { createServer, type Socket } from 'node:net';
import { errorMessage } from '../../core/base/errors.ts';
import { ANY_IPV4_HOST, joinHostPort } from '../../core/config/hostPort.ts';
import type { HttpSettings } from '../../core/config/monitoringSettings.ts';
import { listenOnAll } from '../../platform/node/tcpNetwork.ts';
import type { Handshake } from '../../platform/node/tls/handshakeConnection.ts';

/** Jetty's limit for the request line and headers. */
const MAX_HEADER_BYTES = 8192;
/**
 * Beyond this the oldest connection is closed, so that stalled ones cannot lock a probe out. One that is being answered
 * is closed only if all are.
 */
export const MAX_CONNECTION_COUNT = 128;

/** A probe with the wrong settings fails every few seconds. */
const WARNING_INTERVAL_MS = 60_000;

export interface HttpRequest {
  readonly message: IncomingMessage;
  /** Decoded, and without the query. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** The subject of the client's verified certificate. */
  readonly certificateSubject: string | null;
}

export interface HttpListener {
  /** `host:port`, with the port that the system chose for 0. */
  readonly address: string;
  close(): void;
}

export type HttpHandler = (request: HttpRequest, response: ServerResponse) => void;

export function sendText(
  response: ServerResponse,
  status: number,
  text: string,
  contentType = 'text/plain; charset=utf-8',
): void {
  const length = Buffer.byteLength(text);
  response.writeHead(status, { 'Content-Type': contentType, 'Content-Length': length }).end(text);
}

/** Rejects if the port cannot be opened. `handshake` is null for plain HTTP. */
export async function listenHttp(
  { host, port, idleTimeoutMs }: Omit<HttpSettings, 'tls'>,
  handshake: Handshake | null,
  handle: HttpHandler,
  warn: (message: string) => void,
): Promise<HttpListener> {
  const awaitingRequest = new WeakMap<Socket, (message: IncomingMessage) => HttpRequest | null>();
  const http = createHttpServer({ maxHeaderSize: MAX_HEADER_BYTES }, (message, response) => {
    const request = awaitingRequest.get(message.socket)?.(message) ?? null;
    // Until the response starts, the client is waiting for us, for example for a large snapshot.
    response.on('timeout', () => {
      if (response.headersSent) response.destroy();
    });
    response.setHeader('X-Content-Type-Options', 'nosniff');
    if (request === null) sendText(response, 400, 'The URL is not valid.\n');
    else handle(request, response);
  });
  http.maxRequestsPerSocket = 1;
  http.timeout = idleTimeoutMs;

  const sockets = new Set<Socket>();
  /** The sockets that have not sent their request yet. */
  const idle = new Set<Socket>();
  const forget = (raw: Socket): void => {
    sockets.delete(raw);
    idle.delete(raw);
  };
  const accept = async (raw: Socket): Promise<void> => {
    const [oldest] = idle.size > 0 ? idle : sockets;
    if (oldest !== undefined && sockets.size >= MAX_CONNECTION_COUNT) forget(oldest.destroy());
    sockets.add(raw);
    idle.add(raw);
    // Unlike an idle timeout, a client cannot extend this by sending one byte at a time.
    const deadline = setTimeout(() => raw.destroy(), idleTimeoutMs);
    raw.on('error', () => raw.destroy());
    raw.once('close', () => {
      clearTimeout(deadline);
      forget(raw);
    });
    const { socket, certificateSubject } = (await handshake?.run(raw)) ?? { socket: raw };
    awaitingRequest.set(socket, (message) => {
      clearTimeout(deadline);
      idle.delete(raw);
      return parseRequest(message, certificateSubject ?? null);
    });
    http.emit('connection', socket);
    socket.resume();
  };

  let warnedMs = -Infinity;
  const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (raw) => {
    const from = raw.remoteAddress;
    accept(raw).catch((error: unknown) => {
      raw.destroy();
      if (performance.now() - warnedMs < WARNING_INTERVAL_MS) return;
      warnedMs = performance.now();
      warn(`Closed an HTTPS connection from ${from}: ${errorMessage(error)}`);
    });
  });
  await new Promise((resolve, reject) => {
    server.once('listening', resolve);
    if (host === ANY_IPV4_HOST) listenOnAll(server, port, reject);
    else server.once('error', reject).listen(port, host);
  });
  const bound = server.address();
  const address = joinHostPort(
    host,
    typeof bound === 'object' && bound !== null ? bound.port : port,
  );
  server.on('error', (error) => warn(`Cannot accept a connection on ${address}: ${error.message}`));
  return {
    address,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

/** Returns null if the path has an invalid escape. */
function parseRequest(
  message: IncomingMessage,
  certificateSubject: string | null,
): HttpRequest | null {
  const [, target = '', search = ''] =
    /^(?:https?:\/\/[^/]*)?([^?]*)(.*)$/.exec(message.url ?? '') ?? [];
  try {
    const path = decodeURIComponent(target);
    return { message, path, query: new URLSearchParams(search), certificateSubject };
  } catch (error) {
    if (error instanceof URIError) return null;
    throw error;
  }
}
