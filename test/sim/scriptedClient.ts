/** A promise API over {@link SimClient} for hand-written scenarios. It never retries or reconnects by itself. */

import type { Address } from '../../src/core/ports/network.ts';
import type { World } from '../../src/core/ports/world.ts';
import {
  type ReconfigRequest,
  writeAuthPacket,
  writeCreateRequest,
  writeDeleteRequest,
  writePathRequest,
  writeReadRequest,
  writeReconfigRequest,
  writeSetDataRequest,
} from '../../src/core/wire/clientRequests.ts';
import {
  readGetACLResponse,
  readGetChildren2Response,
  readGetDataResponse,
  readPathResponse,
} from '../../src/core/wire/clientResponses.ts';
import { CreateMode } from '../../src/core/wire/createModes.ts';
import { type ACL, OPEN_ACL_UNSAFE, type Stat, readStat } from '../../src/core/wire/dataRecords.ts';
import { ErrorCode, hasCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import type { SessionId, Zxid } from '../../src/core/wire/ids.ts';
import type { JuteWriter } from '../../src/core/wire/jute.ts';
import {
  type MultiOp,
  type MultiResult,
  readMultiResponse,
  writeMultiRequest,
} from '../../src/core/wire/multiRecords.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import { decodeUtf8, encodeUtf8 } from '../../src/core/wire/utf8.ts';
import type { WatcherEvent } from '../../src/core/wire/watchRecords.ts';
import { SimClient, type SimReply } from '../../src/platform/sim/simClient.ts';

const SESSION_TIMEOUT_MS = 4_000;

export interface NodeData {
  readonly data: Uint8Array | null;
  readonly stat: Stat;
}

export class ScriptedClient {
  readonly #client: SimClient;
  /** Settles the pending `connect`. */
  #handshake: { resolve(): void; reject(error: Error): void } | null = null;
  #negotiatedTimeoutMs = 0;
  /** Watch events in order of arrival. */
  readonly events: WatcherEvent[] = [];

  constructor(world: World, timeoutMs = SESSION_TIMEOUT_MS) {
    this.#client = new SimClient(world, timeoutMs, {
      connected: (_renewed, negotiatedTimeoutMs) => {
        this.#negotiatedTimeoutMs = negotiatedTimeoutMs;
        this.#handshake?.resolve();
        this.#handshake = null;
      },
      lost: (expired) => {
        const code = expired ? ErrorCode.SessionExpired : ErrorCode.ConnectionLoss;
        this.#handshake?.reject(new KeeperError(code));
        this.#handshake = null;
      },
      event: (event) => void this.events.push(event),
    });
  }

  get sessionId(): SessionId {
    return this.#client.sessionId;
  }

  get password(): Uint8Array {
    return this.#client.password;
  }

  get negotiatedTimeoutMs(): number {
    return this.#negotiatedTimeoutMs;
  }

  get lastZxid(): Zxid {
    return this.#client.lastZxid;
  }

  get connected(): boolean {
    return this.#client.connected;
  }

  /** Resumes the session or opens a new one. Rejects if the server closes the connection or the session has expired. */
  connect(address: Address): Promise<void> {
    this.disconnect();
    return new Promise((resolve, reject) => {
      this.#handshake = { resolve, reject };
      this.#client.connect(address);
    });
  }

  /** Drops the connection and leaves the session open. */
  disconnect(): void {
    this.#client.disconnect();
  }

  claimSession(id: SessionId, password: Uint8Array): void {
    this.#client.claimSession(id, password);
  }

  /** Rejects with a {@link KeeperError} on an error reply or a lost connection. */
  request(
    op: number,
    path: string | null,
    write: (writer: JuteWriter) => void = () => {},
  ): Promise<SimReply> {
    return new Promise((resolve, reject) => {
      this.#client.request(op, write, (reply) => {
        if (reply?.error === ErrorCode.Ok) resolve(reply);
        else reject(new KeeperError(reply?.error ?? ErrorCode.ConnectionLoss, path));
      });
    });
  }

  async create(
    path: string,
    data: Uint8Array,
    mode: CreateMode = CreateMode.PERSISTENT,
    acl: readonly ACL[] = OPEN_ACL_UNSAFE,
  ): Promise<string> {
    const request = { path, data, acl, flags: mode };
    const { body } = await this.request(OpCode.create, path, (writer) =>
      writeCreateRequest(writer, request),
    );
    return readPathResponse(body).path;
  }

  async setData(path: string, data: Uint8Array, version = -1): Promise<Stat> {
    const { body } = await this.request(OpCode.setData, path, (writer) =>
      writeSetDataRequest(writer, { path, data, version }),
    );
    return readStat(body);
  }

  async delete(path: string, version = -1): Promise<void> {
    await this.request(OpCode.delete, path, (writer) =>
      writeDeleteRequest(writer, { path, version }),
    );
  }

  async getData(path: string, watch = false): Promise<NodeData> {
    const { body } = await this.request(OpCode.getData, path, (writer) =>
      writeReadRequest(writer, { path, watch }),
    );
    return readGetDataResponse(body);
  }

  /** Null if there is no such node. */
  async exists(path: string, watch = false): Promise<Stat | null> {
    try {
      const { body } = await this.request(OpCode.exists, path, (writer) =>
        writeReadRequest(writer, { path, watch }),
      );
      return readStat(body);
    } catch (error) {
      if (hasCode(error, ErrorCode.NoNode)) return null;
      throw error;
    }
  }

  async getChildren(path: string, watch = false): Promise<readonly string[]> {
    const { body } = await this.request(OpCode.getChildren2, path, (writer) =>
      writeReadRequest(writer, { path, watch }),
    );
    return readGetChildren2Response(body).children;
  }

  async getACL(path: string): Promise<readonly ACL[]> {
    const { body } = await this.request(OpCode.getACL, path, (writer) =>
      writePathRequest(writer, { path }),
    );
    return readGetACLResponse(body).acl ?? [];
  }

  async multi(ops: readonly MultiOp[]): Promise<readonly MultiResult[]> {
    const { body } = await this.request(OpCode.multi, null, (writer) =>
      writeMultiRequest(writer, ops),
    );
    return readMultiResponse(body);
  }

  async sync(path: string): Promise<void> {
    await this.request(OpCode.sync, path, (writer) => writePathRequest(writer, { path }));
  }

  /** `credentials` is `user:password`. */
  authenticate(credentials: string): void {
    const packet = { type: 0, scheme: 'digest', auth: encodeUtf8(credentials) };
    this.#client.authenticate((writer) => writeAuthPacket(writer, packet));
  }

  /** Resolves with the text of the new configuration. */
  async reconfig(change: Partial<ReconfigRequest>): Promise<string> {
    const none = { joiningServers: null, leavingServers: null, newMembers: null, curConfigId: -1n };
    const { body } = await this.request(OpCode.reconfig, null, (writer) =>
      writeReconfigRequest(writer, { ...none, ...change }),
    );
    return decodeUtf8(readGetDataResponse(body).data ?? new Uint8Array());
  }

  async close(): Promise<void> {
    await this.request(OpCode.closeSession, null);
    this.disconnect();
    this.#client.forgetSession();
  }
}
