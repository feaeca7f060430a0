/**
 * The server that `npm start` runs. It serves the app's files, the relays and `/health` on one
 * port, and stores no room data.
 */

import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { escapeControls } from '../core/base/userText.ts';
import { SHARING_PATH, type SharingInfo } from '../room/membership/signalling/sharingMessages.ts';
import { type ControlPort, openControlPort } from './controlPort.ts';
import { listen, type ListenOptions } from './listener.ts';
import { CHECK_PATH, PublicUrlCheck, UPGRADE_REQUIRED } from './publicUrlCheck.ts';
import { Sharing, type SharingWorld } from './sharing.ts';
import type { Certificate } from './selfSignedCertificate.ts';
import { type CallerOptions, Callers } from './callers.ts';
import { RoomLog } from './roomLog.ts';
import { DEFAULT_RELAY_LIMITS, type RelayLimits, type StreamLimits } from './relayLimits.ts';
import { SignallingRelay } from './signallingRelay.ts';
import { type SecretUrlFile, StaticFiles } from './staticFiles.ts';
import { StreamRelay } from './streamRelay.ts';
import type { IceOptions } from './turnCredentials.ts';

export interface RoomServerOptions extends ListenOptions {
  readonly appFolder: string;
  /** The certificate for HTTPS, or null for plain HTTP. */
  readonly certificate: Certificate | null;
  readonly relayLimits?: RelayLimits;
  readonly streamLimits?: StreamLimits;
  /** Origins whose pages may embed or open the app and connect to its tabs as clients (default: none). */
  readonly embedders?: readonly string[];
  /** Other origins that may use the rooms, and whether to trust a proxy (default: neither). */
  readonly callers?: CallerOptions;
  /** STUN and TURN servers for the tabs (default: none). */
  readonly ice?: IceOptions | null;
  /** Receives the operator's log, one line at a time (default: no log). */
  readonly log?: (line: string) => void;
  /** Receives only the log's refusals. Unused if there is a `log`. */
  readonly logRefusal?: (line: string) => void;
  /** Lets the app's page on this machine share the server (default: it cannot). */
  readonly sharing?: Pick<SharingWorld, 'listAddresses' | 'isolation' | 'report' | 'tunnelEnv'> & {
    /** The initial public address, which may depend on the port. */
    readonly publicUrl: (port: number) => string | null;
  };
  /** An extra file to serve to the inspector. */
  readonly shown?: SecretUrlFile;
}

/** How long shutdown waits for tabs to close their sockets. A frozen tab never does. */
const SOCKET_CLOSE_TIMEOUT_MS = 2_000;
/** How long shutdown waits for responses in flight. Docker kills a process after ten seconds. */
const RESPONSE_DRAIN_TIMEOUT_MS = 8_000;

const RELAY_PATH = /^\/(signal|relay)\/[0-9a-f]{32}/;
const NO_UPGRADE =
  'a WebSocket arrived as plain HTTP. Your proxy must pass on the Upgrade and Connection headers';

export interface RoomServer {
  readonly port: number;
  /** Like **Share on the internet**. Its progress and any failure go to `sharing.report`. */
  startTunnel(): Promise<void>;
  /** Makes the tabs reconnect, so that a proxy can route each to the server that now hosts its room. */
  sendAway(): Promise<void>;
  /** Asks the tabs to reconnect later, finishes the responses in flight, and releases the port. */
  close(): Promise<void>;
}

/** @throws Error with a message for the user if no port is free */
export async function startRoomServer(options: RoomServerOptions): Promise<RoomServer> {
  const files = new StaticFiles(options.appFolder, options.embedders, options.shown);
  const log = new RoomLog(options.log, options.log ?? options.logRefusal);
  let sharing: Sharing | null = null;
  let control: ControlPort | null = null;
  const publicUrl = (): string | null => sharing?.publicUrl ?? null;
  const check = new PublicUrlCheck();
  const callers = new Callers(options.callers, publicUrl);
  const streams = new StreamRelay(callers, log, options.streamLimits);
  const relay = new SignallingRelay({
    limits: options.relayLimits ?? DEFAULT_RELAY_LIMITS,
    callers,
    log,
    ice: options.ice ?? null,
  });
  const startedAtMs = performance.now();
  const responses = new PendingResponses();
  const handle = (request: IncomingMessage, response: ServerResponse) => {
    responses.add(response);
    const url = normalizeUrl(request);
    if (url === CHECK_PATH || RELAY_PATH.test(url)) {
      log.refused(callers.addressOf(request), NO_UPGRADE);
      response.writeHead(UPGRADE_REQUIRED, { Upgrade: 'websocket' }).end();
      return;
    }
    if (request.method === 'GET' && url === `/${SHARING_PATH}`) {
      const controlUrl = control?.urlFor(request) ?? null;
      const tunnel = sharing?.hasTunnel === true && { hasTunnel: true };
      sendJson(response, { publicUrl: publicUrl(), controlUrl, ...tunnel } satisfies SharingInfo);
      return;
    }
    if (request.method === 'GET' && url === '/health') {
      // Only counts, and nothing that identifies a room or a user.
      sendJson(response, {
        status: 'ok',
        rooms: relay.roomCount,
        tabs: relay.connectionCount,
        relayedLinks: streams.linkCount,
        refused: log.refusedCount,
        upSeconds: Math.round((performance.now() - startedAtMs) / 1000),
      });
      return;
    }
    files.serve(request, response).catch((error: unknown) => {
      console.error(escapeControls(`${request.url}: ${String(error)}`));
      response.destroy();
    });
  };
  const { certificate } = options;
  const createAppServer = (): Server => {
    const server =
      certificate === null ? createServer(handle) : createSecureServer(certificate, handle);
    server.on('upgrade', (request, socket, head) => {
      normalizeUrl(request);
      if (check.upgrade(request, socket, head) || streams.upgrade(request, socket, head)) return;
      relay.upgrade(request, socket, head);
    });
    return server;
  };
  const main = await listen(createAppServer(), options);
  const { port } = main;
  if (options.sharing !== undefined) {
    const world: SharingWorld = {
      ...options.sharing,
      scheme: certificate === null ? 'http' : 'https',
      port,
      isAlwaysOnLan: options.host === '0.0.0.0',
      listen: (host) => listen(createAppServer(), { host, port, nextIfTaken: true }),
      check: (url) => check.run(url),
      hasPageFrom: (origin) => relay.hasPageFrom(origin),
    };
    sharing = new Sharing(world, options.sharing.publicUrl(port));
    control = await openControlPort(world, sharing, (room) => relay.countDevices(room));
  }
  return {
    port,
    startTunnel: async () => {
      const problem = await sharing?.run({ kind: 'startTunnel' });
      if (problem !== null) throw new Error(problem ?? 'This room server cannot be shared.');
    },
    sendAway: () => relay.sendAway(),
    close: async () => {
      const left = waitAtMost(SOCKET_CLOSE_TIMEOUT_MS, relay.drain());
      // Node's `close` would cut off responses that are still being sent.
      await Promise.all([left, waitAtMost(RESPONSE_DRAIN_TIMEOUT_MS, responses.ended())]);
      relay.close();
      streams.close();
      // The tunnel ends first, or it would publish whatever takes the port next.
      await sharing?.close();
      await Promise.all([control?.close(), main.close()]);
    },
  };
}

/** A proxy that strips the prefix `/zk` and prepends `/` turns `/zk/lab` into `//lab`. */
function normalizeUrl(request: IncomingMessage): string {
  request.url = (request.url ?? '/').replace(/^\/+/, '/');
  return request.url;
}

const waitAtMost = (limitMs: number, event: Promise<void>): Promise<void> =>
  Promise.race([event, delay(limitMs, undefined, { ref: false })]);

/** Tracks the responses in flight. */
class PendingResponses {
  readonly #open = new Set<ServerResponse>();
  #ended = (): void => undefined;

  add(response: ServerResponse): void {
    this.#open.add(response);
    response.once('close', () => {
      this.#open.delete(response);
      if (this.#open.size === 0) this.#ended();
    });
  }

  ended(): Promise<void> {
    if (this.#open.size === 0) return Promise.resolve();
    return new Promise((resolve) => (this.#ended = resolve));
  }
}

function sendJson(response: ServerResponse, value: object): void {
  const headers = {
    'Content-Type': 'application/json; charset=utf-8',
    'Cache-Control': 'no-store',
  };
  response.writeHead(200, headers);
  response.end(`${JSON.stringify(value)}\n`);
}
