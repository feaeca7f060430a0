/**
 * Periodically deletes empty containers and expired TTL nodes, at a limited rate
 * (`ContainerManager`). Runs on a leader or a standalone server.
 */

import type { Timer } from '../ports/clock.ts';
import type { DataNode } from '../tree/dataNode.ts';
import { ttlOfEphemeralOwner } from '../tree/ephemeralType.ts';
import { encodeUtf8 } from '../wire/utf8.ts';
import { sessionId } from '../wire/ids.ts';
import { OpCode } from '../wire/opCodes.ts';
import { Request } from './request.ts';
import type { RequestProcessor } from './requestProcessor.ts';
import type { ZooKeeperServer } from './zooKeeperServer.ts';

/** The session id in requests from the server itself. */
const NO_SESSION = sessionId(0n);
const MINUTE_MS = 60_000;

export class ContainerManager {
  readonly #server: ZooKeeperServer;
  readonly #first: RequestProcessor;
  #timer: Timer | null = null;
  #running = false;
  #lastTtlCheckMs = 0;

  /** Deletions are submitted to `first`, the head of the processor chain. */
  constructor(server: ZooKeeperServer, first: RequestProcessor) {
    this.#server = server;
    this.#first = first;
  }

  start(): void {
    if (this.#running) return;
    this.#running = true;
    this.#lastTtlCheckMs = this.#server.world.clock.now();
    this.#after(this.#server.options.containerCheckIntervalMs, () => {
      this.#check();
    });
  }

  stop(): void {
    this.#running = false;
    this.#timer?.cancel();
    this.#timer = null;
  }

  #after(delayMs: number, task: () => void): void {
    this.#timer = this.#server.world.clock.after(delayMs, () => {
      if (this.#running) task();
    });
  }

  #check(): void {
    const nowMs = this.#server.world.clock.now();
    const { ttlCheckIntervalMs = 0 } = this.#server.options;
    const checksTtls = nowMs - this.#lastTtlCheckMs >= ttlCheckIntervalMs;
    if (checksTtls) this.#lastTtlCheckMs = nowMs;
    this.#deleteNext(this.#candidates(checksTtls), nowMs);
  }

  /**
   * Deletes one node at a time. A node that is no longer empty is refused when its deletion is
   * prepared.
   */
  #deleteNext(candidates: string[], startMs: number): void {
    const path = candidates.shift();
    if (path === undefined) {
      const tookMs = this.#server.world.clock.now() - startMs;
      this.#after(Math.max(0, this.#server.options.containerCheckIntervalMs - tookMs), () => {
        this.#check();
      });
      return;
    }
    const request = new Request({
      sessionId: NO_SESSION,
      cxid: 0,
      type: OpCode.deleteContainer,
      payload: encodeUtf8(path),
      createTimeMs: this.#server.world.clock.now(),
    });
    this.#server.coalesceReplies(() => {
      this.#first.processRequest(request);
    });
    this.#after(Math.floor(MINUTE_MS / this.#server.options.maxContainersPerMinute), () => {
      this.#deleteNext(candidates, startMs);
    });
  }

  /** Empty containers that once had a child or were never used in time, and empty, expired TTL nodes. */
  #candidates(checksTtls: boolean): string[] {
    const { tree } = this.#server.db;
    const { maxNeverUsedIntervalMs } = this.#server.options;
    const nowMs = this.#server.world.clock.wallTime();
    const isOlder = (node: DataNode, ageMs: number): boolean =>
      ageMs !== 0 && Math.floor(nowMs - node.mtime) > ageMs;
    const select = (paths: ReadonlySet<string>, isDue: (node: DataNode) => boolean): string[] =>
      [...paths].filter((path) => {
        const node = tree.getNode(path);
        return node !== null && node.childCount === 0 && isDue(node);
      });
    return [
      ...select(
        tree.containers,
        (node) => node.cversion > 0 || isOlder(node, maxNeverUsedIntervalMs),
      ),
      ...select(checksTtls ? tree.ttls : new Set(), (node) =>
        isOlder(node, Number(ttlOfEphemeralOwner(node.ephemeralOwner))),
      ),
    ];
  }
}
