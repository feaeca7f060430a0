/**
 * The ZooKeeper client: a promise for each operation, and listeners for events. Its session survives lost connections.
 */

import type { Address } from '../core/ports/network.ts';
import type { World } from '../core/ports/world.ts';
import { CONFIG_NODE } from '../core/tree/paths.ts';
import {
  type ReconfigRequest,
  writeCreateRequest,
  writeCreateTTLRequest,
  writeDeleteRequest,
  writePathRequest,
  writeReadRequest,
  writeReconfigRequest,
  writeSetACLRequest,
  writeSetDataRequest,
} from '../core/wire/clientRequests.ts';
import {
  type Create2Response,
  type GetACLResponse,
  type GetChildren2Response,
  type GetDataResponse,
  readCreate2Response,
  readGetACLResponse,
  readGetAllChildrenNumberResponse,
  readGetChildren2Response,
  readGetDataResponse,
  readGetEphemeralsResponse,
  readPathResponse,
  readWhoAmIResponse,
} from '../core/wire/clientResponses.ts';
import { type ACL, type ClientInfo, type Stat, readStat } from '../core/wire/dataRecords.ts';
import { ErrorCode, hasCode, KeeperError } from '../core/wire/errorCodes.ts';
import { keeperError } from '../core/wire/errorMeanings.ts';
import type { SessionId, Zxid } from '../core/wire/ids.ts';
import { JuteError, type JuteReader, type JuteWriter } from '../core/wire/jute.ts';
import {
  type MultiOp,
  type MultiResult,
  readMultiResponse,
  writeMultiRequest,
} from '../core/wire/multiRecords.ts';
import { OpCode } from '../core/wire/opCodes.ts';
import { writeAddWatchRequest, writeRemoveWatchesRequest } from '../core/wire/watchRecords.ts';
import { AddWatchMode, WatcherType, eventTypeFromInt } from '../core/wire/watchTypes.ts';
import {
  badArgument,
  checkConstant,
  checkedAcl,
  checkedReconfig,
  checkedVersion,
  encodeNodeContent,
  explainBadReconfig,
  type NodeContent,
} from './arguments.ts';
import { Chroot } from './chroot.ts';
import { ClientCnxn, type ReceivedEvent, type ClientState, type Session } from './clientCnxn.ts';
import { checkedOps } from './checkedOps.ts';
import { type ClientOptions, resolveClientOptions } from './clientOptions.ts';
import { hasCloseCause, setCloseCause } from './closeCause.ts';
import { waitUntilConnected } from './connecting.ts';
import type { CreateOptions } from './createOptions.ts';
import { HostProvider, type HostResolver } from './hostProvider.ts';
import { callAll, type ErrorReporter, Listeners, reportAsUncaught } from './listeners.ts';
import { type CreateOp, Op, Transaction, checkResults, explainRefusal } from './multi.ts';
import { type Reply, UnreadableReply } from './outstanding.ts';
import {
  type ClientWatchKind,
  type WatchedEvent,
  watchedEvent,
  type Watcher,
  WatchRegistry,
} from './watchRegistry.ts';
import type { ReadOnlyModeFactory } from './readOnlyMode.ts';
import { buildSetWatchesRequests } from './setWatchesRequests.ts';

export type { CreateOptions } from './createOptions.ts';
export type { NodeContent } from './arguments.ts';
export type { HostResolver };
export { MultiError, Op } from './multi.ts';
export type { ClientState, Session } from './clientCnxn.ts';
export type { WatchedEvent, Watcher } from './watchRegistry.ts';

export interface ZooKeeperOptions extends Omit<ClientOptions, 'canBeReadOnly'> {
  /** Implements `canBeReadOnly`: see `readOnlyOptions`. */
  readonly readOnlyMode?: ReadOnlyModeFactory | null;
  /** The servers' client addresses, at least one. They are tried in random order. */
  readonly addresses: readonly Address[];
  /** For a network on which a host name can stand for several servers. */
  readonly resolver?: HostResolver;
  /** A fixed limit for replies, for a client whose user cannot set `juteMaxBufferBytes`. */
  readonly maxReplyBytes?: number;
  /**
   * Set if the server runs in the client's own tab, where no network can fail between them. The client then keeps its
   * connection even if the page was too busy to ping. Any other client must disconnect before its session can expire.
   */
  readonly isBesideServer?: boolean;
  /** Receives errors thrown by watchers and listeners. By default they are rethrown as uncaught errors. */
  readonly reportError?: ErrorReporter;
}

/** Pass a function to receive the event, or `true` to send it to the `watch` listeners. The watch fires once. */
export type Watch = boolean | Watcher;

export interface ZooKeeperEvents {
  /** The connection or the session changed; `reason` says why. */
  state: (state: ClientState, reason: string) => void;
  /** {@link ZooKeeper.readOnly} changed. */
  readOnly: (readOnly: boolean) => void;
  /** A watch that was set with `true` fired. */
  watch: (event: WatchedEvent) => void;
}

/** For the Node client. A symbol, so that it is not part of the API. */
export const CHANGE_SERVERS = Symbol();

export class ZooKeeper {
  readonly #clock: World['clock'];
  readonly #cnxn: ClientCnxn;
  readonly #hosts: HostProvider;
  #pendingCount = 0;
  readonly #watches = new WatchRegistry();
  readonly #chroot: Chroot;
  readonly #reportError: ErrorReporter;
  readonly #stateListeners: Listeners<[state: ClientState, reason: string]>;
  readonly #readOnlyListeners: Listeners<[readOnly: boolean]>;
  readonly #watchListeners: Listeners<[event: WatchedEvent]>;
  /** The watcher used when a caller passes `true`. */
  readonly #defaultWatcher: Watcher = (event) => this.#watchListeners.emit(event);
  readonly #rethrow = (error: unknown): never => throwWithCallers(this.#noteClose(error));

  /** Starts to connect at once. Throws for a bad option or an empty list of addresses. */
  constructor(world: Pick<World, 'clock' | 'network' | 'random'>, options: ZooKeeperOptions) {
    const { sessionTimeoutMs, juteMaxBufferBytes, session, ...rest } =
      resolveClientOptions(options);
    this.#clock = world.clock;
    this.#reportError = options.reportError ?? reportAsUncaught;
    this.#stateListeners = new Listeners(this.#reportError);
    this.#readOnlyListeners = new Listeners(this.#reportError);
    this.#watchListeners = new Listeners(this.#reportError);
    this.#chroot = new Chroot(rest.chroot);
    this.#hosts = new HostProvider(
      options.addresses,
      world.random,
      rest.maxReconnectPauseMs,
      options.resolver,
    );
    this.#cnxn = new ClientCnxn({
      clock: world.clock,
      network: world.network,
      hosts: this.#hosts,
      sessionTimeoutMs,
      juteMaxBufferBytes,
      maxReplyBytes: options.maxReplyBytes ?? null,
      isBesideServer: options.isBesideServer ?? false,
      session,
      readOnlyMode:
        options.readOnlyMode?.(
          world,
          { addresses: () => this.#hosts.targets, isBesideServer: options.isBesideServer },
          (reason) => this.#cnxn.reconnect(reason),
        ) ?? null,
      isGivenUp: () => hasCloseCause(this, 'givenUp'),
      handler: {
        readOnlyChanged: (readOnly) => this.#readOnlyListeners.emit(readOnly),
        stateChanged: (state, reason) => this.#stateListeners.emit(state, reason),
        watchFired: (event) => this.#watchFired(event),
        watchesToRenew: (relativeZxid) => buildSetWatchesRequests(this.#watches, relativeZxid),
      },
    });
    this.#cnxn.start();
  }

  get state(): ClientState {
    return this.#cnxn.state;
  }

  /**
   * True while a read-only server answers this client, which needs `canBeReadOnly`. Reads may then be stale, and writes
   * fail with `NotReadOnly`. {@link state} stays `connecting` or `disconnected`, since no session with the ensemble is
   * confirmed.
   */
  get readOnly(): boolean {
    return this.#cnxn.isReadOnly;
  }

  /** Why the last connection failed or was lost; null if none has. */
  get lossReason(): string | null {
    return this.#cnxn.lossReason;
  }

  /** The session's id and password, which another client can use to resume it. The id is 0 until first connected. */
  get session(): Session {
    return this.#cnxn.session;
  }

  get sessionId(): SessionId {
    return this.#cnxn.session.sessionId;
  }

  /** Milliseconds of silence after which the ensemble expires the session. */
  get sessionTimeoutMs(): number {
    return this.#cnxn.sessionTimeoutMs;
  }

  /** The newest transaction whose effect this client has seen. */
  get lastZxid(): Zxid {
    return this.#cnxn.lastZxid;
  }

  /** Adds a listener. Returns a function that removes it. */
  on<K extends keyof ZooKeeperEvents>(name: K, listener: ZooKeeperEvents[K]): () => void;
  on(
    ...[name, listener]:
      | ['state', ZooKeeperEvents['state']]
      | ['watch', ZooKeeperEvents['watch']]
      | ['readOnly', ZooKeeperEvents['readOnly']]
  ): () => void {
    if (name === 'state') return this.#stateListeners.add(listener);
    if (name === 'watch') return this.#watchListeners.add(listener);
    if (name === 'readOnly') return this.#readOnlyListeners.add(listener);
    throw new Error(
      `a client has no event "${String(name)}", only "state", "watch" and "readOnly"`,
    );
  }

  /**
   * Resolves when the session is open and connected. Rejects if that can no longer happen, or with `ConnectionLoss`
   * after `timeout` milliseconds, in which case the client keeps trying.
   */
  connected(options: { readonly timeout?: number } = {}): Promise<void> {
    const ended = (): KeeperError => this.#sessionError(ErrorCode.SessionExpired);
    return waitUntilConnected(this, this.#clock, ended, options);
  }

  /** Creates a node and returns its path. Sequential modes add a number to the end. */
  async create(
    path: string,
    data: NodeContent = null,
    options: CreateOptions = {},
  ): Promise<string> {
    const op = Op.create(path, data, options);
    const bare = op.type === OpCode.create;
    const created = await this.#create(op, (body) =>
      bare ? readPathResponse(body).path : readCreate2Response(body).path,
    );
    return this.#chroot.toClient(created);
  }

  /** Like {@link create}, and returns the new node's stat too. */
  async create2(
    path: string,
    data: NodeContent = null,
    options: CreateOptions = {},
  ): Promise<Create2Response> {
    const op = Op.create(path, data, options);
    const withStat = op.type === OpCode.create ? { ...op, type: OpCode.create2 } : op;
    const created = await this.#create(withStat, readCreate2Response);
    return { ...created, path: this.#chroot.toClient(created.path) };
  }

  /** Deletes a node if it has no children and its version matches. In all methods, version -1 matches any version. */
  delete(path: string, version = -1): Promise<void> {
    return this.#call(OpCode.delete, path, ignoreBody, (writer) =>
      writeDeleteRequest(
        writer,
        this.#chroot.opToServer({ type: OpCode.delete, path, version: checkedVersion(version) }),
      ),
    );
  }

  /**
   * Returns the node's stat, or null if it does not exist. A watch set here fires when the node is created or deleted,
   * or its data changes. Rejects with `NoAuth` if the node exists and the client may not read it.
   */
  exists(path: string, watch: Watch = false): Promise<Stat | null> {
    return this.#submit(
      OpCode.exists,
      path,
      (writer) => writeReadRequest(writer, this.#readRequest(path, watch)),
      (reply) => {
        const missing = !reply.ok && reply.code === ErrorCode.NoNode;
        if (reply.ok || missing) this.#register(missing ? 'exist' : 'data', path, watch);
        return missing ? null : readStat(bodyOf(reply, path));
      },
    );
  }

  /** The node's data and stat. ZooKeeper distinguishes null data from empty data. */
  getData(path: string, watch: Watch = false): Promise<GetDataResponse> {
    return this.#read(OpCode.getData, path, watch, 'data', readDataCopy);
  }

  setData(path: string, data: NodeContent, version = -1): Promise<Stat> {
    return this.#call(OpCode.setData, path, readStat, (writer, serverPath) =>
      writeSetDataRequest(writer, {
        path: serverPath,
        data: encodeNodeContent(data),
        version: checkedVersion(version),
      }),
    );
  }

  /**
   * Returns the children's names (not full paths), in no particular order. A watch set here fires when a child is
   * created or deleted.
   */
  getChildren(path: string, watch: Watch = false): Promise<GetChildren2Response> {
    return this.#read(OpCode.getChildren2, path, watch, 'child', readGetChildren2Response);
  }

  getACL(path: string): Promise<GetACLResponse> {
    return this.#call(OpCode.getACL, path, readGetACLResponse, writePath);
  }

  /** `version` is the version of the ACL (`aversion`). */
  setACL(path: string, acl: readonly ACL[], version = -1): Promise<Stat> {
    return this.#call(OpCode.setACL, path, readStat, (writer, serverPath) =>
      writeSetACLRequest(writer, {
        path: serverPath,
        acl: checkedAcl(acl),
        version: checkedVersion(version),
      }),
    );
  }

  /** Waits until this server has caught up with the leader's state at the time of the call. */
  sync(path = '/'): Promise<void> {
    return this.#call(OpCode.sync, path, ignoreBody, writePath);
  }

  /** Applies all operations (see `Op`), or rejects with `MultiError` and applies none. */
  multi(ops: readonly MultiOp[]): Promise<readonly MultiResult[]> {
    return this.#submit(
      OpCode.multi,
      null,
      (writer) =>
        writeMultiRequest(
          writer,
          checkedOps(ops).map((op) => this.#chroot.opToServer(op)),
        ),
      (reply) => {
        const results = readMultiResponse(bodyOf(reply, null));
        checkResults(ops, results);
        return results.map((result) => this.#chroot.resultToClient(result));
      },
    );
  }

  /** Collects operations for a {@link multi}. */
  transaction(): Transaction {
    return new Transaction((ops) => this.multi(ops));
  }

  /**
   * Sets a persistent watch, which stays after it fires. `mode` selects the node and its child list, or the subtree.
   */
  addWatch(
    path: string,
    ...rest: [mode?: AddWatchMode, watch?: true | Watcher | undefined]
  ): Promise<void> {
    const [mode = AddWatchMode.PERSISTENT, watch = true] = rest;
    const kind = mode === AddWatchMode.PERSISTENT ? 'persistent' : 'persistentRecursive';
    return this.#submit(
      OpCode.addWatch,
      path,
      (writer) => {
        if (rest.length > 0) checkConstant('mode', AddWatchMode, rest[0]);
        if (!wantsWatch(watch)) throw badArgument('watch', 'true or a function', watch);
        writeAddWatchRequest(writer, { path: this.#chroot.toServer(path), mode });
      },
      (reply) => {
        bodyOf(reply, path);
        this.#register(kind, path, watch);
      },
    );
  }

  /**
   * Removes one watch, or all of that type, from the path. Each removed watcher gets an event. Rejects with `NoWatcher`
   * if there is none.
   */
  async removeWatches(
    path: string,
    ...rest: [type?: WatcherType, watch?: true | Watcher | null | undefined]
  ): Promise<void> {
    const [type = WatcherType.Any, watch = null] = rest;
    if (rest.length > 0) checkConstant('type', WatcherType, rest[0]);
    const watcher = watch === true ? this.#defaultWatcher : watch;
    const serverPath = this.#chroot.toServer(path);
    if (!this.#watches.has(type, serverPath, watcher)) throw keeperError(ErrorCode.NoWatcher, path);
    // A pending read may add another watcher, which needs the server's watch too.
    const shared =
      watcher !== null &&
      (this.#pendingCount > 0 || this.#watches.hasOthers(type, serverPath, watcher));
    const op = shared ? OpCode.checkWatches : OpCode.removeWatches;
    // Removed with the reply, before the next reply can add a watcher.
    const remove = (): ReturnType<WatchRegistry['remove']> =>
      this.#watches.remove(type, serverPath, watcher);
    const removed = await this.#call(op, path, remove, (writer) =>
      writeRemoveWatchesRequest(writer, { path: serverPath, type }),
    );
    for (const [event, watchers] of removed) {
      callAll(watchers, this.#reportError, watchedEvent(event, path));
    }
  }

  /** Reads the ensemble's configuration from `/zookeeper/config`. The chroot does not apply. */
  getConfig(watch: Watch = false): Promise<GetDataResponse> {
    const path = CONFIG_NODE;
    return this.#submit(
      OpCode.getData,
      path,
      (writer) => writeReadRequest(writer, { path, watch: wantsWatch(watch) }),
      (reply) => {
        const value = readDataCopy(bodyOf(reply, path));
        this.#watch('data', path, watch);
        return value;
      },
    );
  }

  /** `change` edits the servers, and returns whether to leave the current one. */
  protected [CHANGE_SERVERS](change: (hosts: HostProvider) => boolean): void {
    if (change(this.#hosts)) this.#cnxn.reconnect('the list of servers has changed');
  }

  /** Changes the ensemble's members, if the servers allow it. Returns the new configuration. */
  reconfigure(request: ReconfigRequest): Promise<GetDataResponse> {
    return this.#submit(
      OpCode.reconfig,
      null,
      (writer) => writeReconfigRequest(writer, checkedReconfig(request)),
      (reply) => {
        if (!reply.ok && reply.code === ErrorCode.BadArguments && reply.reason === undefined)
          throw new KeeperError(reply.code, null, explainBadReconfig(request));
        return readDataCopy(bodyOf(reply, null));
      },
    );
  }

  /**
   * Adds an identity to this session, such as `digest` with `user:password`. If the server refuses it, the promise
   * rejects and the session ends.
   */
  addAuth(scheme: string, auth: NodeContent): Promise<void> {
    return new Promise((resolve, reject) => {
      if (typeof scheme !== 'string') throw badArgument('scheme', 'text', scheme);
      this.#cnxn.addAuth(scheme, encodeNodeContent(auth), (code) =>
        code === ErrorCode.Ok ? resolve() : reject(this.#sessionError(code)),
      );
    });
  }

  /** The identities that the server has for this client. */
  whoAmI(): Promise<readonly ClientInfo[]> {
    return this.#submit(
      OpCode.whoAmI,
      null,
      () => {},
      (reply) => readWhoAmIResponse(bodyOf(reply, null)).clientInfo,
    );
  }

  /** Paths of this session's ephemeral nodes that begin with `prefix`. */
  async getEphemerals(prefix = '/'): Promise<readonly string[]> {
    const { ephemerals } = await this.#call(
      OpCode.getEphemerals,
      prefix,
      readGetEphemeralsResponse,
      writePath,
    );
    // The server matches by string prefix, so for `/app` it also returns nodes below `/apple`.
    const own = ephemerals.filter((path) => this.#chroot.holds(path));
    return own.map((path) => this.#chroot.toClient(path));
  }

  /** The number of nodes below this one, at any depth. */
  async getAllChildrenNumber(path: string): Promise<number> {
    const read = readGetAllChildrenNumberResponse;
    const { totalNumber } = await this.#call(OpCode.getAllChildrenNumber, path, read, writePath);
    return totalNumber;
  }

  /**
   * Closes the session, which deletes its ephemeral znodes. Resolves when the server confirms, or at once if the
   * client is not connected.
   */
  close(): Promise<void> {
    return new Promise((resolve) => {
      const stop = this.on('state', () => {
        if (isFinal(this.state)) finish();
      });
      const finish = (): void => {
        stop();
        resolve();
      };
      if (isFinal(this.state)) return finish();
      this.#cnxn.close();
    });
  }

  #sessionError(code: number): KeeperError {
    const { closedReason } = this.#cnxn;
    if (closedReason === null) return keeperError(code);
    return this.#noteClose(new KeeperError(code, null, closedReason));
  }

  /** In Node, a listener's error ends the process, unless it only says that the client was closed. */
  #noteClose<Thrown>(error: Thrown): Thrown {
    const isEnd = hasCode(error, ErrorCode.SessionExpired, ErrorCode.ConnectionLoss);
    if (isEnd && this.#cnxn.closedReason !== null) setCloseCause(error, 'clientClosed');
    return error;
  }

  #create<T>(op: CreateOp, read: (body: JuteReader) => T): Promise<T> {
    if (op.acl?.length === 0) return Promise.reject(keeperError(ErrorCode.InvalidACL));
    return this.#submit(
      op.type,
      op.path,
      (writer) => {
        const request = this.#chroot.opToServer(op);
        if (request.type === OpCode.createTTL) writeCreateTTLRequest(writer, request);
        else writeCreateRequest(writer, request);
      },
      (reply) => {
        const refusal = reply.ok ? undefined : explainRefusal(op, reply.code);
        if (!reply.ok && refusal !== undefined) throw new KeeperError(reply.code, op.path, refusal);
        return read(bodyOf(reply, op.path));
      },
    );
  }

  #read<T>(
    type: number,
    path: string,
    watch: Watch,
    kind: ClientWatchKind,
    read: (body: JuteReader) => T,
  ): Promise<T> {
    return this.#submit(
      type,
      path,
      (writer) => writeReadRequest(writer, this.#readRequest(path, watch)),
      (reply) => {
        const value = read(bodyOf(reply, path));
        this.#register(kind, path, watch);
        return value;
      },
    );
  }

  #call<T>(
    type: number,
    path: string,
    read: (body: JuteReader) => T,
    write: (writer: JuteWriter, serverPath: string) => void,
  ): Promise<T> {
    return this.#submit(
      type,
      path,
      (writer) => write(writer, this.#chroot.toServer(path)),
      (reply) => read(bodyOf(reply, path)),
    );
  }

  #submit<T>(
    type: number,
    path: string | null,
    write: (writer: JuteWriter) => void,
    settle: (reply: Reply) => T,
  ): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const done = (reply: Reply): void => {
        this.#pendingCount--;
        try {
          resolve(settle(reply));
        } catch (error) {
          reject(error);
          // An unreadable answer must also close the connection.
          if (error instanceof JuteError) throw error;
        }
      };
      this.#cnxn.submit({ type, path, write, done });
      this.#pendingCount++;
    }).catch(this.#rethrow);
  }

  #readRequest(path: string, watch: Watch): { path: string; watch: boolean } {
    return { path: this.#chroot.toServer(path), watch: wantsWatch(watch) };
  }

  #register(kind: ClientWatchKind, path: string, watch: Watch): void {
    this.#watch(kind, this.#chroot.toServer(path), watch);
  }

  #watch(kind: ClientWatchKind, serverPath: string, watch: Watch): void {
    if (!wantsWatch(watch)) return;
    this.#watches.add(kind, serverPath, watch === true ? this.#defaultWatcher : watch);
  }

  #watchFired({ type, path: serverPath, zxid }: ReceivedEvent): void {
    const eventType = eventTypeFromInt(type);
    if (eventType === null) throw new JuteError('malformed', `event type ${type} is unknown`);
    const path = this.#chroot.toClient(serverPath);
    const event = watchedEvent(eventType, path, zxid);
    callAll(this.#watches.take(eventType, serverPath), this.#reportError, event);
  }
}

/** Whether a watch was requested. Null means no watch, as in the Java client. Throws for an invalid value. */
function wantsWatch(watch: Watch | null): watch is true | Watcher {
  if (watch === false || watch === null) return false;
  if (watch === true || typeof watch === 'function') return true;
  throw badArgument('watch', 'a boolean or a function', watch);
}

/**
 * Recaptures the stack in a promise handler, where V8 includes the functions that await the request. This avoids
 * capturing a stack for requests that succeed.
 */
function throwWithCallers(error: unknown): never {
  const engine = Error as { captureStackTrace?: (error: Error) => void };
  if (error instanceof KeeperError) engine.captureStackTrace?.(error);
  throw error;
}

function bodyOf(reply: Reply, path: string | null): JuteReader {
  if (reply.ok) return reply.body;
  if (reply.reason === undefined) throw keeperError(reply.code, path);
  if (reply.isUnreadable === true) throw new UnreadableReply(path, reply.reason);
  throw new KeeperError(reply.code, path, reply.reason);
}

/** Reads a `getData` response and copies the data, which would otherwise be a view of the whole message buffer. */
function readDataCopy(body: JuteReader): GetDataResponse {
  const { data, stat } = readGetDataResponse(body);
  return { data: data === null ? null : data.slice(), stat };
}

const ignoreBody = (): void => {};
const writePath = (writer: JuteWriter, path: string): void => writePathRequest(writer, { path });
const isFinal = (state: ClientState): boolean =>
  state === 'closed' || state === 'expired' || state === 'authFailed';
