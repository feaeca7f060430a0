/**
 * Marks the names in a server's events that a client without credentials could list, and finds the znodes that have been
 * protected since. `ViewerFilter` needs both.
 *
 * Only the server that emits an event can judge it, and only at that moment. Suppose a client protects `/staff` and at
 * once creates `/staff/alice`. The leader proposes both while `/staff` is still open in its tree. Later, `/staff` may be
 * opened again when Alice's znode is long gone.
 */

import type { ProbeEvent, ProbeRecord } from '../../core/ports/probe.ts';
import type { TxnSummary } from '../../core/ports/serverOutline.ts';
import type { QuorumPeer } from '../../core/quorum/quorumPeer.ts';
import { checkACL } from '../../core/tree/acl.ts';
import type { DataNode } from '../../core/tree/dataNode.ts';
import type { DataTree } from '../../core/tree/dataTree.ts';
import { childPath, ROOT } from '../../core/tree/paths.ts';
import { Perms } from '../../core/wire/dataRecords.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';

/** If more znodes than this have been protected, viewers' events have no names at all. */
const MAX_PROTECTED_COUNT = 10_000;
/** Forgetting when an ACL was first seen can only hide more names. */
const MAX_KNOWN_ACL_COUNT = 10_000;

type Server = NonNullable<QuorumPeer['runningServer']>;

/** Identifies one ACL of one znode. */
type AclVersion = Pick<DataNode, 'czxid' | 'aversion'>;

const isSameAcl = (one: AclVersion, other: AclVersion | null | undefined): boolean =>
  one.czxid === other?.czxid && one.aversion === other.aversion;

const isListable = (tree: DataTree, node: DataNode): boolean =>
  checkACL(tree.aclOf(node), Perms.READ, []);

export class PublicNames {
  /** Null unless the server runs. At other times its tree may include transactions that are never committed. */
  readonly #findServer: () => Server | null;
  /** For znodes whose ACL was set after their creation: a zxid by which they had their current ACL. */
  readonly #knownAcls = new Map<string, AclVersion & { readonly sinceZxid: Zxid }>();
  #server: Server | null = null;
  #scanned: { readonly server: Server; readonly aclChangeCount: number } | null = null;

  constructor(findServer: () => Server | null) {
    this.#findServer = findServer;
  }

  /** Call while the event is being emitted. */
  mark(record: ProbeRecord): ProbeRecord {
    const { event } = record;
    if (event.type === 'pingCheck' || event.type === 'syncChosen') {
      const recentTxns = event.recentTxns && this.markTxns(event.recentTxns);
      return recentTxns ? { ...record, event: { ...event, recentTxns } } : record;
    }
    const [paths, zxid] = listPaths(event);
    return paths.length === 0 ? record : { ...record, publicDepth: this.#findDepth(paths, zxid) };
  }

  markTxns(txns: readonly TxnSummary[]): readonly TxnSummary[] {
    return txns.map((txn) =>
      txn.path === null ? txn : { ...txn, publicDepth: this.#findDepth([txn.path], txn.zxid) },
    );
  }

  /**
   * Returns the znodes that were given an ACL which hides their children. Returns null if no ACL has changed since the
   * last call, or if the server does not run.
   */
  takeProtectedPaths(): readonly string[] | null {
    const server = this.#readServer();
    if (server === null) return null;
    const { tree } = server.db;
    const { aclChangeCount } = tree;
    if (this.#scanned?.server === server && this.#scanned.aclChangeCount === aclChangeCount)
      return null;
    this.#scanned = { server, aclChangeCount };
    const root = tree.getNode(ROOT);
    if (root === null || !isListable(tree, root)) return [ROOT];
    const paths: string[] = [];
    for (const node of tree.nodes()) {
      if (node.aversion === 0) continue;
      if (isListable(tree, node)) this.#findAclZxid(tree, node);
      else if (paths.push(node.path) > MAX_PROTECTED_COUNT) return [ROOT];
    }
    return paths;
  }

  #readServer(): Server | null {
    const server = this.#findServer();
    if (server !== this.#server) this.#knownAcls.clear();
    return (this.#server = server);
  }

  /** The depth of the shallowest hidden name, or else that of the deepest path. */
  #findDepth(paths: readonly string[], zxid: Zxid | null): number | undefined {
    const server = this.#readServer();
    if (server === null) return undefined;
    let [deepest, limit] = [0, Infinity];
    for (const path of paths) {
      const names = path === ROOT ? [] : path.split('/').slice(1);
      const count = this.#countPublicNames(server, names, zxid);
      deepest = Math.max(deepest, count);
      if (count < names.length) limit = Math.min(limit, count);
    }
    return Math.min(deepest, limit);
  }

  #countPublicNames(server: Server, names: readonly string[], zxid: Zxid | null): number {
    const { tree } = server.db;
    let [path, node] = [ROOT, tree.getNode(ROOT)];
    for (const [depth, name] of names.entries()) {
      if (node === null || !isListable(tree, node)) return depth;
      const child = tree.getNode(childPath(path, name));
      // Nobody can list this name now. It is public only if its parent had this same ACL when the transaction used it.
      if (child === null) {
        const pending = server.outstandingChanges.get(path);
        const isSettled = pending === undefined || isSameAcl(node, pending.stat);
        return isSettled && zxid !== null && this.#findAclZxid(tree, node) < zxid
          ? depth + 1
          : depth;
      }
      [path, node] = [child.path, child];
    }
    return names.length;
  }

  /** A znode does not record the zxid of its ACL, so use the zxid at which this ACL was first seen. */
  #findAclZxid(tree: DataTree, node: DataNode): Zxid {
    const { path, czxid, aversion } = node;
    if (aversion === 0) return czxid;
    const known = this.#knownAcls.get(path);
    if (known !== undefined && isSameAcl(node, known)) return known.sinceZxid;
    if (this.#knownAcls.size >= MAX_KNOWN_ACL_COUNT) this.#knownAcls.clear();
    this.#knownAcls.set(path, { czxid, aversion, sinceZxid: tree.lastProcessedZxid });
    return tree.lastProcessedZxid;
  }
}

/** Returns the event's paths, and the transaction that used them. Without one, only existing znodes count as public. */
function listPaths(event: ProbeEvent): readonly [readonly string[], Zxid | null] {
  switch (event.type) {
    case 'proposed': {
      const { paths = [], refused, txnType, zxid } = event;
      if (!refused?.path) return [paths, zxid];
      // A refused multi may have replaced the path's parent first, and that change has been rolled back.
      return [[...paths, refused.path], txnType === OpCode.multi ? null : zxid];
    }
    case 'applied':
      return [event.path ? [event.path] : [], event.zxid];
    case 'closed':
      return [event.topic === 'session' ? event.ephemerals : [], null];
    case 'watchFired':
      return [[event.path], null];
    default:
      return [[], null];
  }
}
