/**
 * A simple model of the tree, built from the committed transactions, that keeps the state of each path at every zxid.
 * It shares no code with `src/core/tree`, so it can serve as the oracle for replies.
 */

import type { ACL, Stat } from '../../src/core/wire/dataRecords.ts';
import {
  type SessionId,
  sessionIdToString,
  type Zxid,
  zxidToString,
} from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import { EventType } from '../../src/core/wire/watchTypes.ts';
import { type CreateTxn, type Txn, decodeSubTxn, decodeTxn } from '../../src/core/wire/txns.ts';
import { findIndexAfterZxid } from '../../src/platform/sim/proposedHistory.ts';
import { ChildHistory } from './childHistory.ts';
import { type Lifetime, ExpiringNodes } from './expiringNodes.ts';
import { RunViolation } from '../../src/platform/sim/invariantChecks.ts';
import type { SessionTimes } from './sessionTimes.ts';

/** One version of a znode. */
export interface NodeVersion {
  readonly data: string | null;
  readonly version: number;
  readonly createdAt: Zxid;
  readonly modifiedAt: Zxid;
  /** 0 if not ephemeral. */
  readonly owner: bigint;
  /** By the clock of the leader that proposed it. */
  readonly createdMs: number;
  readonly modifiedMs: number;
  /** The number of child changes at this path before this znode was created. */
  readonly earlierChildChangesCount: number;
}

/** One version of a znode's ACL. */
interface Access {
  readonly zxid: Zxid;
  readonly version: number;
  readonly acl: readonly ACL[];
}

/** A change under {@link SEQUENCE_PARENT}, as a recursive watch reports it. */
export interface TreeEvent {
  readonly zxid: Zxid;
  readonly type: number;
  readonly path: string;
}

/** When and for whom a transaction was proposed. */
interface Stamp {
  readonly zxid: Zxid;
  readonly session: SessionId;
  readonly timeMs: number;
}

interface Change {
  readonly zxid: Zxid;
  /** Null if the znode was deleted. */
  readonly node: NodeVersion | null;
}

/** The parent of all sequential znodes. */
export const SEQUENCE_PARENT = '/q';

/** The quota of {@link SEQUENCE_PARENT}. */
export const QUOTA_PATH = `/zookeeper/quota${SEQUENCE_PARENT}`;
export const USAGE_PATH = `${QUOTA_PATH}/zookeeper_stats`;

export class TreeModel {
  readonly #changes = new Map<string, Change[]>();
  /** By parent path. */
  readonly #children = new Map<string, ChildHistory>();
  readonly #accesses = new Map<string, Access[]>();
  readonly #expiring = new ExpiringNodes();
  /** In zxid order. Changes within one transaction are unordered. */
  readonly events: TreeEvent[] = [];
  readonly #ephemerals = new Map<SessionId, Set<string>>();
  /** Includes ephemerals that have been deleted. */
  readonly #everEphemeral = new Map<SessionId, Set<string>>();
  readonly #closedSessions = new Map<SessionId, Zxid>();
  readonly #forbidden = new Set<string>();
  readonly #sessions: SessionTimes;
  #lastZxid: Zxid | null = null;

  constructor(sessions: SessionTimes) {
    this.#sessions = sessions;
  }

  /** The last transaction applied; null before the first. */
  get lastZxid(): Zxid | null {
    return this.#lastZxid;
  }

  /** The number of znodes that exist now. */
  get nodeCount(): number {
    return [...this.#changes.values()].filter((changes) => changes.at(-1)?.node !== null).length;
  }

  /** Every path that ever existed. */
  get paths(): Iterable<string> {
    return this.#changes.keys();
  }

  /** Makes it a violation to commit this value. */
  forbid(value: string): void {
    this.#forbidden.add(value);
  }

  /** Applies the next committed transaction. Throws {@link RunViolation} if no correct leader would propose it. */
  apply(bytes: Uint8Array): void {
    const { header, txn } = decodeTxn(bytes);
    const closedAt = this.#closedSessions.get(header.clientId);
    // A client may close a session that has already expired.
    const closesAgain = txn.type === OpCode.closeSession;
    // No writes after close.
    if (closedAt !== undefined && !closesAgain && !isFailure(txn)) {
      throw new RunViolation(
        `session ${sessionIdToString(header.clientId)} was closed at ${zxidToString(closedAt)} and has a transaction at ${zxidToString(header.zxid)}`,
      );
    }
    this.#lastZxid = header.zxid;
    this.#apply(txn, { zxid: header.zxid, session: header.clientId, timeMs: header.time });
  }

  /** The node as of that zxid; null if there was none. */
  at(path: string, zxid: Zxid): NodeVersion | null {
    const changes = this.#changes.get(path);
    if (changes === undefined) return null;
    const node =
      changes[findIndexAfterZxid(changes, zxid, (change) => change.zxid) - 1]?.node ?? null;
    return node !== null && path === USAGE_PATH ? { ...node, data: this.#usageAt(zxid) } : node;
  }

  /** The expected quota usage of {@link SEQUENCE_PARENT}, whose znodes have no data. */
  #usageAt(zxid: Zxid): string {
    const parent = this.statAt(SEQUENCE_PARENT, zxid);
    return `count=${parent === null ? 0 : parent.numChildren + 1},bytes=0`;
  }

  /** The first change of the node after `after`; null if there was none. */
  firstChange(path: string, after: Zxid): Zxid | null {
    const changes = this.#changes.get(path);
    if (changes === undefined) return null;
    return changes[findIndexAfterZxid(changes, after, (change) => change.zxid)]?.zxid ?? null;
  }

  /** The event type that a watch set at `after` should get, or null if the znode has not changed. */
  firstEvent(path: string, after: Zxid): number | null {
    const changes = this.#changes.get(path) ?? [];
    const change = changes[findIndexAfterZxid(changes, after, ({ zxid }) => zxid)];
    if (change === undefined) return null;
    if (change.node === null) return EventType.NodeDeleted;
    return change.node.version === 0 ? EventType.NodeCreated : EventType.NodeDataChanged;
  }

  /** Whether any change after `after` left the znode existing (or, with false, deleted). */
  wasChangedTo(exists: boolean, path: string, after: Zxid): boolean {
    const changes = this.#changes.get(path) ?? [];
    return changes
      .slice(findIndexAfterZxid(changes, after, ({ zxid }) => zxid))
      .some(({ node }) => (node !== null) === exists);
  }

  /** When a child was first created or deleted after `after`; null if none was. */
  firstChildChange(path: string, after: Zxid): Zxid | null {
    return this.#children.get(path)?.firstChange(after) ?? null;
  }

  childrenAt(path: string, zxid: Zxid): readonly string[] {
    const names = this.#children.get(path)?.names ?? new Set<string>();
    const prefix = path === '/' ? '/' : `${path}/`;
    return [...names].filter((name) => this.at(prefix + name, zxid) !== null).sort();
  }

  /** The znode's stat as of that zxid, or null if it did not exist. */
  statAt(path: string, zxid: Zxid): Stat | null {
    const node = this.at(path, zxid);
    if (node === null) return null;
    const children = this.#childrenOf(path).at(zxid, node.earlierChildChangesCount);
    return {
      czxid: node.createdAt,
      mzxid: node.modifiedAt,
      ctime: node.createdMs,
      mtime: node.modifiedMs,
      version: node.version,
      cversion: children.changeCount,
      aversion: this.#accessAt(path, zxid)?.version ?? 0,
      ephemeralOwner: node.owner,
      dataLength: encoder.encode(node.data ?? '').length,
      numChildren: children.liveCount,
      pzxid: children.changedAt ?? node.createdAt,
    };
  }

  aclAt(path: string, zxid: Zxid): readonly ACL[] {
    return this.#accessAt(path, zxid)?.acl ?? [];
  }

  /** Whether the path is or was a container or TTL znode. */
  canExpire(path: string): boolean {
    return this.#expiring.has(path);
  }

  ephemeralsAt(session: SessionId, zxid: Zxid): readonly string[] {
    const owns = (path: string): boolean => this.at(path, zxid)?.owner === session;
    return [...(this.#everEphemeral.get(session) ?? [])].filter(owns).sort();
  }

  /** Containers that have lost all their children and still exist. */
  get emptiedContainers(): readonly string[] {
    return this.#expiring.containers.filter((path) => this.#isEmptied(path));
  }

  /** Ephemeral cleanup: returns ephemerals whose session is closed. There should be none. */
  orphans(zxid: Zxid): readonly string[] {
    return [...this.#changes.keys()].filter((path) => {
      const node = this.at(path, zxid);
      if (node === null || node.owner === 0n) return false;
      const closedAt = this.#closedSessions.get(node.owner as SessionId);
      return closedAt !== undefined && closedAt <= zxid;
    });
  }

  #accessAt(path: string, zxid: Zxid): Access | undefined {
    const accesses = this.#accesses.get(path) ?? [];
    return accesses[findIndexAfterZxid(accesses, zxid, (access) => access.zxid) - 1];
  }

  #apply(txn: Txn, stamp: Stamp): void {
    switch (txn.type) {
      case OpCode.create:
      case OpCode.create2:
        return this.#create(txn, stamp, txn.ephemeral ? stamp.session : 0n, null);
      case OpCode.createContainer:
        return this.#create(txn, stamp, 0n, 'container');
      case OpCode.createTTL:
        return this.#create(txn, stamp, 0n, txn.ttl);
      case OpCode.delete:
        return this.#delete(txn.path, stamp.zxid);
      case OpCode.deleteContainer:
        return this.#expire(txn.path, stamp.zxid);
      case OpCode.reconfig:
        // The model leaves out /zookeeper.
        return;
      case OpCode.setData:
        return this.#set(txn.path, txn.data, txn.version, stamp);
      case OpCode.setACL:
        return this.#setACL(txn.path, txn.acl ?? [], txn.version, stamp.zxid);
      case OpCode.multi: {
        if (isFailure(txn)) return;
        for (const part of txn.txns) this.#apply(decodeSubTxn(part), stamp);
        return;
      }
      case OpCode.closeSession:
        return this.#closeSession(stamp.session, txn.paths2Delete, stamp.zxid);
      case OpCode.createSession:
        this.#sessions.opened(stamp.session, txn.timeOut);
        return;
      case OpCode.check:
      case OpCode.error:
        return;
    }
  }

  #create(
    { path, data, acl }: Pick<CreateTxn, 'path' | 'data' | 'acl'>,
    { zxid, timeMs }: Stamp,
    owner: bigint,
    lifetime: Lifetime | null,
  ): void {
    const changes = this.#changes.get(path);
    // Unique sequence names.
    if (path.startsWith(`${SEQUENCE_PARENT}/`) && changes !== undefined) {
      throw new RunViolation(`sequence name ${path} is reused at ${zxidToString(zxid)}`);
    }
    if ((changes?.at(-1)?.node ?? null) !== null) {
      throw new RunViolation(`${path} is created at ${zxidToString(zxid)} although it exists`);
    }
    const node: NodeVersion = {
      data: textOf(data),
      version: 0,
      createdAt: zxid,
      modifiedAt: zxid,
      owner,
      createdMs: timeMs,
      modifiedMs: timeMs,
      earlierChildChangesCount: this.#childrenOf(path).changeCount,
    };
    if (changes === undefined) this.#changes.set(path, [{ zxid, node }]);
    else changes.push({ zxid, node });
    this.#changeAccess(path, { zxid, version: 0, acl: acl ?? [] });
    this.#expiring.created(path, lifetime);
    this.#childChanged(path, zxid, true);
    this.#recordEvent(EventType.NodeCreated, path, zxid);
    if (owner === 0n) return;
    for (const owned of [this.#ephemerals, this.#everEphemeral]) {
      pathsOf(owned, owner as SessionId).add(path);
    }
  }

  #delete(path: string, zxid: Zxid): void {
    const changes = this.#changes.get(path);
    const node = changes?.at(-1)?.node ?? null;
    if (changes === undefined || node === null) {
      throw new RunViolation(
        `${path} is deleted at ${zxidToString(zxid)} although it does not exist`,
      );
    }
    // No orphans.
    const { liveCount } = this.#childrenOf(path);
    if (liveCount > 0) {
      throw new RunViolation(
        `${path} is deleted at ${zxidToString(zxid)} although it has ${liveCount} children`,
      );
    }
    changes.push({ zxid, node: null });
    this.#childChanged(path, zxid, false);
    this.#recordEvent(EventType.NodeDeleted, path, zxid);
    if (node.owner !== 0n) pathsOf(this.#ephemerals, node.owner as SessionId).delete(path);
  }

  /** Container and TTL expiry: a server deletes only emptied containers and znodes whose TTL has passed. */
  #expire(path: string, zxid: Zxid): void {
    if (!this.#expiring.mayExpire(path, this.#isEmptied(path))) {
      throw new RunViolation(
        `a server deletes ${path} at ${zxidToString(zxid)} before it has expired`,
      );
    }
    this.#delete(path, zxid);
  }

  #isEmptied(path: string): boolean {
    const node = this.#changes.get(path)?.at(-1)?.node ?? null;
    const children = this.#childrenOf(path);
    return (
      node !== null &&
      children.liveCount === 0 &&
      children.changeCount > node.earlierChildChangesCount
    );
  }

  #set(path: string, data: Uint8Array | null, version: number, { zxid, timeMs }: Stamp): void {
    const changes = this.#changes.get(path);
    const node = changes?.at(-1)?.node ?? null;
    if (changes === undefined || node === null) {
      throw new RunViolation(`${path} is set at ${zxidToString(zxid)} although it does not exist`);
    }
    if (version !== node.version + 1) {
      throw new RunViolation(
        `${path} gets version ${version} at ${zxidToString(zxid)} after version ${node.version}`,
      );
    }
    const value = textOf(data);
    // Moved sessions: the old server must reject their writes.
    if (value !== null && this.#forbidden.has(value)) {
      throw new RunViolation(
        `${path} is set to "${value}" at ${zxidToString(zxid)} through a server that the session had left`,
      );
    }
    const changed = { data: value, version, modifiedAt: zxid, modifiedMs: timeMs };
    changes.push({ zxid, node: { ...node, ...changed } });
    this.#recordEvent(EventType.NodeDataChanged, path, zxid);
  }

  #setACL(path: string, acl: readonly ACL[], version: number, zxid: Zxid): void {
    const last = this.#accesses.get(path)?.at(-1);
    if (last === undefined || this.at(path, zxid) === null) {
      throw new RunViolation(
        `${path} gets an ACL at ${zxidToString(zxid)} although it does not exist`,
      );
    }
    if (version !== last.version + 1) {
      throw new RunViolation(
        `${path} gets ACL version ${version} at ${zxidToString(zxid)} after ${last.version}`,
      );
    }
    this.#changeAccess(path, { zxid, version, acl });
  }

  #changeAccess(path: string, access: Access): void {
    const accesses = this.#accesses.get(path);
    if (accesses === undefined) this.#accesses.set(path, [access]);
    else accesses.push(access);
  }

  #recordEvent(type: number, path: string, zxid: Zxid): void {
    const isBelow = path === SEQUENCE_PARENT || path.startsWith(`${SEQUENCE_PARENT}/`);
    if (isBelow) this.events.push({ zxid, type, path });
  }

  /** Ephemeral cleanup: the transaction lists exactly the session's ephemerals. */
  #closeSession(session: SessionId, named: readonly string[] | null, zxid: Zxid): void {
    const owned = [...pathsOf(this.#ephemerals, session)].sort();
    const listed = [...(named ?? owned)].sort();
    if (owned.join() !== listed.join()) {
      throw new RunViolation(
        `closing session ${sessionIdToString(session)} at ${zxidToString(zxid)} deletes [${listed.join(', ')}], but its ephemerals are [${owned.join(', ')}]`,
      );
    }
    for (const path of owned) this.#delete(path, zxid);
    this.#ephemerals.delete(session);
    this.#sessions.closed(session);
    if (!this.#closedSessions.has(session)) this.#closedSessions.set(session, zxid);
  }

  #childChanged(path: string, zxid: Zxid, exists: boolean): void {
    const name = path.slice(path.lastIndexOf('/') + 1);
    this.#childrenOf(parentOf(path)).changed(name, zxid, exists);
  }

  #childrenOf(path: string): ChildHistory {
    const known = this.#children.get(path);
    if (known !== undefined) return known;
    const fresh = new ChildHistory();
    this.#children.set(path, fresh);
    return fresh;
  }
}

function pathsOf(owned: Map<SessionId, Set<string>>, session: SessionId): Set<string> {
  const known = owned.get(session);
  if (known !== undefined) return known;
  const fresh = new Set<string>();
  owned.set(session, fresh);
  return fresh;
}

/** The first field that differs, or null. */
export function wrongField(seen: Stat, expected: Stat): keyof Stat | null {
  return FIELDS.find((field) => seen[field] !== expected[field]) ?? null;
}

const FIELDS = [
  'czxid',
  'mzxid',
  'pzxid',
  'ctime',
  'mtime',
  'version',
  'cversion',
  'aversion',
  'ephemeralOwner',
  'dataLength',
  'numChildren',
] as const satisfies readonly (keyof Stat)[];

/** Whether the transaction records a failed request. */
function isFailure(txn: Txn): boolean {
  if (txn.type === OpCode.error) return true;
  // One failed operation fails the whole multi.
  return (
    txn.type === OpCode.multi && txn.txns.some((part) => decodeSubTxn(part).type === OpCode.error)
  );
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

const textOf = (data: Uint8Array | null): string | null =>
  data === null ? null : decoder.decode(data);

const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';
