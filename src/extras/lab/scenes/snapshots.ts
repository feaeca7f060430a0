/** Records what a lesson draws beside the cluster: znodes, variables, sessions and the resource outside ZooKeeper. */

import type { ProcessorQueues } from '../../../core/ports/inside.ts';
import type { Sid, Zxid } from '../../../core/wire/ids.ts';
import type { SimEnsemble } from '../../../platform/sim/ensemble.ts';
import { compareServerTrees } from '../treeComparison.ts';
import { readZnodeText } from '../znodeText.ts';
import { findLastWrite, type LoggedWrite, readLoggedWrites } from './loggedWrites.ts';
import type { Resource } from './resource.ts';
import type { ObservedClient, SceneObserver } from './sceneObserver.ts';
import { findVariable, VARIABLE_NAMES } from './variables.ts';

export interface SceneSnapshot {
  readonly timeMs: number;
  readonly servers: readonly ServerSnapshot[];
  /** Every znode that has existed in this run, so that a deleted one is shown as missing. */
  readonly znodes: readonly ZnodeSnapshot[];
  readonly clients: readonly ClientSnapshot[];
  readonly resource: Resource | null;
}

export interface ServerSnapshot {
  readonly sid: number;
  readonly isDown: boolean;
  readonly isServing: boolean;
  readonly processors: ProcessorQueues | null;
  readonly variables: ReadonlyMap<string, string | null>;
}

export interface ZnodeSnapshot {
  readonly path: string;
  /** The client whose session owns this ephemeral znode. */
  readonly owner: string | null;
  /** One for each server. */
  readonly copies: readonly ZnodeCopy[];
}

export interface ZnodeCopy {
  /** The data in the server's memory. Null if the znode does not exist there, or the server is down. */
  readonly data: string | null;
  /** A write that is in the server's log but not in its memory. */
  readonly logged: LoggedWrite | null;
  /**
   * Whether the server's latest logged write to this znode is uncommitted. The write can be in memory all the same,
   * because a server that stops serving applies its whole log.
   */
  readonly isUncommitted: boolean;
  /** Data that the server had logged and has lost, through a truncation or a wiped disk. */
  readonly lost: string | null;
}

export interface ClientSnapshot extends ObservedClient {
  readonly name: string;
  /** The servers have ended the session. The client may not know yet. */
  readonly isExpired: boolean;
}

const MAX_ZNODES_COUNT = 50;

export class SnapshotRecorder {
  readonly #ensemble: SimEnsemble;
  readonly #observer: SceneObserver;
  readonly #paths = new Set<string>();
  readonly #logs = new Map<Sid, readonly LoggedWrite[]>();
  /** Writes that have disappeared from a server's log. */
  readonly #removed = new Map<Sid, readonly LoggedWrite[]>();
  readonly #committed = new Set<Zxid>();
  #diskChangeCount = -1;

  constructor(ensemble: SimEnsemble, observer: SceneObserver) {
    this.#ensemble = ensemble;
    this.#observer = observer;
  }

  /**
   * Forgets the lost writes of running servers, which the previous scene has shown. A stopped server's losses stay on
   * screen.
   */
  beginScene(): void {
    for (const sid of this.#ensemble.running) this.#removed.delete(sid);
  }

  take(timeMs: number): SceneSnapshot {
    const { clients, closedSessions, resource } = this.#observer;
    this.#readLogs();
    this.#readCommits();
    for (const { path } of compareServerTrees(this.#ensemble).rows) this.#paths.add(path);
    return {
      timeMs,
      servers: this.#ensemble.sids.map((sid) => this.#readServer(sid)),
      znodes: [...this.#paths].slice(0, MAX_ZNODES_COUNT).map((path) => ({
        path,
        owner: this.#findOwner(path),
        copies: this.#ensemble.sids.map((sid) => this.#readCopy(sid, path)),
      })),
      clients: Array.from(clients, ([name, client]) => ({
        ...client,
        name,
        isExpired: client.sessionId !== null && closedSessions.has(client.sessionId),
      })),
      resource,
    };
  }

  #readLogs(): void {
    if (this.#diskChangeCount === this.#observer.diskChangeCount) return;
    this.#diskChangeCount = this.#observer.diskChangeCount;
    for (const sid of this.#ensemble.sids) {
      const log = readLoggedWrites(this.#ensemble, sid);
      const kept = new Set(log.map(({ zxid }) => zxid));
      const earlier = [...(this.#removed.get(sid) ?? []), ...(this.#logs.get(sid) ?? [])];
      this.#removed.set(
        sid,
        earlier.filter(({ zxid }) => !kept.has(zxid)),
      );
      this.#logs.set(sid, log);
      for (const { path } of log) this.#paths.add(path);
    }
  }

  #readCommits(): void {
    for (const { event } of this.#observer.records) {
      if (event.type === 'committed') this.#committed.add(event.zxid);
    }
    // Also count every write that a serving server has applied as committed. A new leader commits
    // its whole log without an event for each write.
    for (const [sid, log] of this.#logs) {
      if (!this.#ensemble.serving(sid)) continue;
      const applied = this.#ensemble.memory(sid)?.lastProcessedZxid ?? 0n;
      for (const { zxid } of log) if (zxid <= applied) this.#committed.add(zxid);
    }
  }

  #readServer(sid: Sid): ServerSnapshot {
    const peer = this.#ensemble.loadedPeer(sid);
    const events = this.#observer.getEventsInState(sid);
    return {
      sid: Number(sid),
      isDown: this.#ensemble.status(sid) === null,
      isServing: this.#ensemble.serving(sid),
      processors: this.#ensemble.inside(sid)?.processors ?? null,
      variables: new Map(
        peer === null ? [] : VARIABLE_NAMES.map((name) => [name, findVariable(name)(peer, events)]),
      ),
    };
  }

  #readCopy(sid: Sid, path: string): ZnodeCopy {
    const tree = this.#ensemble.memory(sid);
    const data = readZnodeText(this.#ensemble, sid, path);
    const last = findLastWrite(this.#logs.get(sid) ?? [], path);
    const isUnapplied = last !== undefined && last.zxid > (tree?.lastProcessedZxid ?? 0n);
    const removed = findLastWrite(this.#removed.get(sid) ?? [], path);
    const isLost = removed !== undefined && removed.data !== data && !this.#isCovered(sid, removed);
    return {
      data,
      logged: isUnapplied ? last : null,
      isUncommitted: last !== undefined && !this.#committed.has(last.zxid),
      lost: isLost ? removed.data : null,
    };
  }

  /** Whether a write that has left the server's log is still part of the server's state, as it is after a SNAP. */
  #isCovered(sid: Sid, { zxid }: LoggedWrite): boolean {
    const isApplied = (this.#ensemble.memory(sid)?.lastProcessedZxid ?? 0n) >= zxid;
    const leader = this.#ensemble.leader();
    const history = leader === null ? [] : (this.#logs.get(leader) ?? []);
    return isApplied && history.some((write) => write.zxid === zxid);
  }

  #findOwner(path: string): string | null {
    // Look at the leader's tree first. Another server may still have an earlier znode at this path,
    // with another owner.
    const owner = [this.#ensemble.leader() ?? [], this.#ensemble.sids]
      .flat()
      .map((sid) => this.#ensemble.memory(sid)?.getNode(path)?.ephemeralOwner)
      .find((sessionId) => sessionId !== undefined);
    const clients = [...this.#observer.clients];
    return clients.find(([, { sessionId }]) => sessionId === owner)?.[0] ?? null;
  }
}
