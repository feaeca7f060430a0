/**
 * A lab client, driven by commands. It reports each request and result, and fails over to another server as ZooKeeper
 * clients do. It never retries a write, because it cannot know whether a lost one was applied.
 */

import type { Timer } from '../../core/ports/clock.ts';
import type { NodeKind } from '../../core/ports/command.ts';
import type { Address } from '../../core/ports/network.ts';
import type { World } from '../../core/ports/world.ts';
import { type SimReply, SimClient } from '../../platform/sim/simClient.ts';
import {
  writeCreateRequest,
  writeDeleteRequest,
  writePathRequest,
  writeReadRequest,
  writeSetDataRequest,
} from '../../core/wire/clientRequests.ts';
import { readGetDataResponse, readPathResponse } from '../../core/wire/clientResponses.ts';
import { CreateMode } from '../../core/wire/createModes.ts';
import { OPEN_ACL_UNSAFE } from '../../core/wire/dataRecords.ts';
import { ErrorCode, errorName } from '../../core/wire/errorCodes.ts';
import type { SessionId, Zxid } from '../../core/wire/ids.ts';
import type { JuteWriter } from '../../core/wire/jute.ts';
import { OpCode } from '../../core/wire/opCodes.ts';

const RECONNECT_PAUSE_MS = 100;

const CREATE_MODES: Readonly<Record<NodeKind, CreateMode>> = {
  persistent: CreateMode.PERSISTENT,
  ephemeral: CreateMode.EPHEMERAL,
  sequential: CreateMode.PERSISTENT_SEQUENTIAL,
};

export type LabClientRequest =
  | { readonly op: 'create'; readonly path: string; readonly data: string; readonly kind: NodeKind }
  | { readonly op: 'set'; readonly path: string; readonly data: string }
  | { readonly op: 'delete' | 'sync'; readonly path: string }
  | { readonly op: 'read'; readonly path: string; readonly watch: boolean };

/**
 * The result of a request. `zxid` comes from the server's reply. `unknown` means that the connection was lost before
 * the reply arrived, so the request may or may not have been applied.
 */
export type RequestResult =
  | { readonly kind: 'done'; readonly zxid: Zxid; readonly text: string | null }
  | { readonly kind: 'refused'; readonly zxid: Zxid; readonly error: string }
  | { readonly kind: 'unknown' };

export type LabClientEvent =
  | {
      readonly type: 'connected';
      readonly server: number;
      readonly sessionId: SessionId;
      /** Set if the server is read-only. `sessionId` is then the session that the client will resume later. */
      readonly readOnly?: true;
    }
  | { readonly type: 'lost'; readonly expired: boolean }
  | { readonly type: 'asked'; readonly id: number; readonly request: LabClientRequest }
  | {
      readonly type: 'answered';
      readonly id: number;
      readonly request: LabClientRequest;
      readonly outcome: RequestResult;
    }
  | { readonly type: 'watchFired'; readonly path: string };

/** Tells a lab client which servers are read-only. A real client would send them the four-letter word `isro`. */
export interface ServerModes {
  isReadOnly(server: number): boolean;
  anyAcceptsWrites(): boolean;
}

export class LabClient {
  readonly #world: World;
  readonly #client: SimClient;
  /** Addresses of all servers; server 1 is the first. The list grows when the run adds a server. */
  readonly #servers: readonly Address[];
  readonly #emit: (event: LabClientEvent) => void;
  readonly #timeoutMs: number;
  readonly #modes: ServerModes;
  #server: number;
  /**
   * True until the client fails over from the server that the user chose. While it is true, the
   * client accepts a read-only server, even if another server accepts writes.
   */
  #isPinned = true;
  /** Closes the connection if nothing arrives, for example because the server lost power. */
  #readTimeout: Timer | null = null;
  #requestCount = 0;
  /** Number of requests that await a reply. */
  #pendingCount = 0;
  #load: Timer | null = null;
  #hasLeft = false;

  constructor(
    world: World,
    timeoutMs: number,
    servers: readonly Address[],
    server: number,
    modes: ServerModes,
    emit: (event: LabClientEvent) => void,
    broken: (message: string) => void,
  ) {
    this.#world = world;
    this.#servers = servers;
    this.#timeoutMs = timeoutMs;
    this.#server = server;
    this.#modes = modes;
    this.#emit = emit;
    this.#client = new SimClient(world, timeoutMs, {
      connected: () => {
        this.#resetReadTimeout();
        const { sessionId, readOnly } = this.#client;
        emit({ type: 'connected', server: this.#server, sessionId, ...(readOnly && { readOnly }) });
      },
      lost: (expired) => this.#lost(expired),
      event: ({ path }) => emit({ type: 'watchFired', path }),
      heard: () => {
        if (this.#client.readOnly && !this.#acceptsReadOnly()) this.#setReadTimeout(0);
        else this.#resetReadTimeout();
      },
      broken,
    });
    this.#connect();
  }

  /** The session id, or 0 until a session is established. */
  get sessionId(): SessionId {
    return this.#client.sessionId;
  }

  /** Reconnects to `server` and keeps the session. */
  moveTo(server: number): void {
    this.#hasLeft = true;
    this.#client.disconnect();
    this.#hasLeft = false;
    this.#isPinned = true;
    this.#server = server;
    this.#connect();
  }

  /** Disconnects without closing the session, which then expires. */
  leave(): void {
    this.#hasLeft = true;
    this.load('', null);
    this.#client.disconnect();
  }

  ask(request: LabClientRequest): void {
    const id = ++this.#requestCount;
    const { op, write } = requestOf(request);
    this.#emit({ type: 'asked', id, request });
    this.#pendingCount++;
    this.#client.request(op, write, (reply) => {
      this.#pendingCount--;
      this.#emit({ type: 'answered', id, request, outcome: outcomeOf(request, reply) });
    });
  }

  /** Writes to the znode every `everyMs`, but skips a write while a reply is outstanding. Pass null to stop writing. */
  load(path: string, everyMs: number | null): void {
    this.#load?.cancel();
    this.#load = null;
    if (everyMs === null) return;
    this.ask({ op: 'create', path, data: '0', kind: 'persistent' });
    const write = (count: number): void => {
      const isAnswered = this.#pendingCount === 0;
      if (isAnswered) this.ask({ op: 'set', path, data: String(count) });
      this.#load = this.#world.clock.after(everyMs, () => write(isAnswered ? count + 1 : count));
    };
    this.#load = this.#world.clock.after(everyMs, () => write(1));
  }

  #connect(): void {
    const address = this.#servers[this.#server - 1];
    if (address === undefined || !this.#client.idle) return;
    this.#client.connect(address, this.#modes.isReadOnly(this.#server) && this.#acceptsReadOnly());
    this.#setReadTimeout(this.#timeoutMs / this.#servers.length);
  }

  #acceptsReadOnly(): boolean {
    return this.#isPinned || !this.#modes.anyAcceptsWrites();
  }

  /** Pings are sent three times per session timeout. ZooKeeper clients give up after two of those intervals. */
  #resetReadTimeout(): void {
    this.#setReadTimeout((this.#timeoutMs * 2) / 3);
  }

  #setReadTimeout(limitMs: number): void {
    this.#readTimeout?.cancel();
    this.#readTimeout = this.#world.clock.after(limitMs, () => this.#client.disconnect());
  }

  #lost(expired: boolean): void {
    this.#readTimeout?.cancel();
    this.#emit({ type: 'lost', expired });
    if (this.#hasLeft) return;
    this.#world.clock.after(RECONNECT_PAUSE_MS, () => {
      if (this.#hasLeft || !this.#client.idle) return;
      this.#isPinned = false;
      this.#server = (this.#server % this.#servers.length) + 1;
      this.#connect();
    });
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function requestOf(request: LabClientRequest): { op: number; write: (writer: JuteWriter) => void } {
  const { path } = request;
  switch (request.op) {
    case 'create': {
      const data = encoder.encode(request.data);
      const body = { path, data, acl: OPEN_ACL_UNSAFE, flags: CREATE_MODES[request.kind] };
      return { op: OpCode.create, write: (writer) => writeCreateRequest(writer, body) };
    }
    case 'set': {
      const body = { path, data: encoder.encode(request.data), version: -1 };
      return { op: OpCode.setData, write: (writer) => writeSetDataRequest(writer, body) };
    }
    case 'delete':
      return {
        op: OpCode.delete,
        write: (writer) => writeDeleteRequest(writer, { path, version: -1 }),
      };
    case 'sync':
      return { op: OpCode.sync, write: (writer) => writePathRequest(writer, { path }) };
    case 'read':
      return {
        op: OpCode.getData,
        write: (writer) => writeReadRequest(writer, { path, watch: request.watch }),
      };
  }
}

function outcomeOf(request: LabClientRequest, reply: SimReply | null): RequestResult {
  if (reply === null) return { kind: 'unknown' };
  if (reply.error !== ErrorCode.Ok) {
    return { kind: 'refused', zxid: reply.zxid, error: errorName(reply.error) };
  }
  return { kind: 'done', zxid: reply.zxid, text: textOf(request, reply) };
}

/** Returns the data for a read, the created path for a create, and null for other requests. */
function textOf(request: LabClientRequest, { body }: SimReply): string | null {
  if (request.op === 'create') return readPathResponse(body).path;
  if (request.op !== 'read') return null;
  const { data } = readGetDataResponse(body);
  return data === null ? null : decoder.decode(data);
}
