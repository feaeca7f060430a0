/**
 * Tracks quotas and subtree usage, and checks whether a write would exceed a quota (`Quotas`,
 * `PathTrie`, `ZooKeeperServer.checkQuota`). As in ZooKeeper, limits and usage are stored in znodes
 * under `/zookeeper/quota`.
 */

import type { DataNode } from './dataNode.ts';
import type { NodeHashMap } from './nodeHashMap.ts';
import { childName, childPath, parentPath, QUOTA_ZOOKEEPER, ROOT } from './paths.ts';
import {
  formatStatsTrack,
  isValidStatsTrack,
  parseStatsTrack,
  type StatsTrack,
  statValue,
} from './statsTrack.ts';

const LIMIT_NODE = 'zookeeper_limits';
const STAT_NODE = 'zookeeper_stats';

export const quotaLimitPath = (path: string): string => `${QUOTA_ZOOKEEPER}${path}/${LIMIT_NODE}`;
export const quotaStatPath = (path: string): string => `${QUOTA_ZOOKEEPER}${path}/${STAT_NODE}`;

/** A quota that a write would exceed. A hard quota can reject the write; a soft one only warns. */
export interface QuotaExceeded {
  readonly kind: 'soft' | 'hard';
  /** The root of the subtree with the quota. */
  readonly quotaPath: string;
  readonly what: 'count' | 'bytes';
  readonly limit: bigint;
  /** The subtree's usage after the write. */
  readonly value: bigint;
}

const QUOTA_PREFIX = `${QUOTA_ZOOKEEPER}/`;

/** Why a client may not write this data to a quota's limit or stat znode. Null if it may, and for any other znode. */
export function findQuotaProblem(path: string, data: Uint8Array | null): string | null {
  if (!path.startsWith(QUOTA_PREFIX) || ![LIMIT_NODE, STAT_NODE].includes(childName(path)))
    return null;
  if (parentPath(path) === QUOTA_ZOOKEEPER) return 'the root cannot have a quota';
  return isValidStatsTrack(data) ? null : 'expected data such as count=10,bytes=1000';
}

export class Quotas {
  readonly #nodes: NodeHashMap;
  /** Roots of subtrees with a quota. */
  readonly #paths = new Set<string>();

  constructor(nodes: NodeHashMap) {
    this.#nodes = nodes;
  }

  /** The deepest subtree with a quota that contains `path`; null if there is none. */
  maxPrefixWithQuota(path: string): string | null {
    if (this.#paths.size === 0) return null;
    for (let prefix = path; prefix !== ROOT; prefix = parentPath(prefix))
      if (this.#paths.has(prefix)) return prefix;
    return null;
  }

  nodeCreated(path: string, dataLength: number): void {
    const limited = subtreeOf(path, LIMIT_NODE);
    if (limited !== null) this.#paths.add(limited);
    const counted = subtreeOf(path, STAT_NODE);
    if (counted !== null) this.#recount(counted);
    this.#addUsage(path, 1, dataLength);
  }

  nodeDeleted(path: string, dataLength: number): void {
    const limited = subtreeOf(path, LIMIT_NODE);
    if (limited !== null) this.#paths.delete(limited);
    this.#addUsage(path, -1, -dataLength);
  }

  dataChanged(path: string, bytesDiff: number): void {
    this.#addUsage(path, 0, bytesDiff);
  }

  /** Finds all quotas and recomputes their usage. Call it after loading a snapshot. */
  rebuild(): void {
    this.#paths.clear();
    this.#walk(QUOTA_ZOOKEEPER, (path) => {
      const limited = subtreeOf(path, LIMIT_NODE);
      if (limited === null) return;
      this.#paths.add(limited);
      this.#recount(limited);
    });
  }

  /**
   * The quota that would be exceeded by adding `bytesDiff` bytes and `countDiff` znodes at `path`.
   * Hard quotas take precedence over soft ones.
   */
  check(path: string, bytesDiff: number, countDiff: number): QuotaExceeded | null {
    const quotaPath = this.maxPrefixWithQuota(path);
    if (quotaPath === null) return null;
    const limitNode = this.#nodes.get(quotaLimitPath(quotaPath));
    const statNode = this.#nodes.get(quotaStatPath(quotaPath));
    if (limitNode === undefined || statNode === undefined) return null;
    const limits = parseStatsTrack(limitNode.data);
    const used = parseStatsTrack(statNode.data);
    const exceeded = [
      exceeds(quotaPath, 'count', limits, used, countDiff),
      exceeds(quotaPath, 'bytes', limits, used, bytesDiff),
    ];
    return exceeded.find((one) => one?.kind === 'hard') ?? exceeded.find((one) => one) ?? null;
  }

  #addUsage(path: string, countDiff: number, bytesDiff: number): void {
    const quotaPath = this.maxPrefixWithQuota(path);
    if (quotaPath === null) return;
    const statNode = this.#nodes.get(quotaStatPath(quotaPath));
    if (statNode === undefined) return;
    const used = parseStatsTrack(statNode.data);
    this.#setUsage(
      statNode,
      new Map(used)
        .set('count', statValue(used, 'count') + BigInt(countDiff))
        .set('bytes', statValue(used, 'bytes') + BigInt(bytesDiff)),
    );
  }

  #recount(quotaPath: string): void {
    const statNode = this.#nodes.get(quotaStatPath(quotaPath));
    if (statNode === undefined) return;
    let count = 0n;
    let bytes = 0n;
    this.#walk(quotaPath, (_path, node) => {
      count++;
      bytes += BigInt(node.dataLength);
    });
    this.#setUsage(
      statNode,
      new Map([
        ['count', count],
        ['bytes', bytes],
      ]),
    );
  }

  /**
   * Updates the data in place, with no new version, zxid or watch event. Each server computes usage
   * locally, which is why the digest excludes these znodes.
   */
  #setUsage(statNode: DataNode, used: StatsTrack): void {
    this.#nodes.preChange(statNode);
    this.#nodes.setData(statNode, formatStatsTrack(used));
    this.#nodes.postChange(statNode);
  }

  #walk(root: string, visit: (path: string, node: DataNode) => void): void {
    const stack = [root];
    for (let path = stack.pop(); path !== undefined; path = stack.pop()) {
      const node = this.#nodes.get(path);
      if (node === undefined) continue;
      visit(path, node);
      for (const child of node.children) stack.push(childPath(path, child));
    }
  }
}

/** Returns `/a` for `/zookeeper/quota/a/<name>`, otherwise null. The root cannot have a quota. */
function subtreeOf(path: string, name: string): string | null {
  if (!path.startsWith(QUOTA_PREFIX) || !path.endsWith(`/${name}`)) return null;
  const subtree = path.slice(QUOTA_ZOOKEEPER.length, -(name.length + 1));
  return subtree === '' ? null : subtree;
}

const hardLimitName = { count: 'countHardLimit', bytes: 'byteHardLimit' } as const;

function exceeds(
  quotaPath: string,
  what: 'count' | 'bytes',
  limits: StatsTrack,
  used: StatsTrack,
  diff: number,
): QuotaExceeded | null {
  const hardLimit = statValue(limits, hardLimitName[what]);
  const kind = hardLimit > -1n ? 'hard' : 'soft';
  const limit = kind === 'hard' ? hardLimit : statValue(limits, what);
  if (diff === 0 || limit <= -1n) return null;
  const value = statValue(used, what) + BigInt(diff);
  return value > limit ? { kind, quotaPath, what, limit, value } : null;
}
