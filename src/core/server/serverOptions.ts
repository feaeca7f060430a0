/**
 * The options of a `ZooKeeperServer`, with ZooKeeper's defaults. All except `serverId` come from
 * `PeerConfig`.
 */

import { AUTH_DEFAULTS, type AuthConfig } from '../config/authConfig.ts';
import type { WritePolicy } from '../config/writePolicy.ts';
import { JUTE_MAX_BUFFER_BYTES } from '../wire/jute.ts';

export interface ServerOptions {
  /** The top byte of this server's session ids; `serverId` in `conf`. */
  readonly serverId: bigint;
  readonly tickTimeMs: number;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  /**
   * A snapshot is taken after a random number of transactions between half this value and this
   * value. At least 2.
   */
  readonly snapCount: number;
  /** Like `snapCount`, but in logged bytes. 0 or less disables the limit. */
  readonly snapSizeLimitBytes: number;
  /**
   * Above this many requests in flight, the server stops reading from connections that have
   * outstanding requests.
   */
  readonly globalOutstandingLimit: number;
  /**
   * The largest frame a client may send (`jute.maxbuffer`). It also limits the transaction size.
   */
  readonly juteMaxBufferBytes: number;
  /** Whether proposals carry the tree's digest (`digest.enabled`). */
  readonly digestEnabled: boolean;
  /** Whether clients may create TTL nodes. */
  readonly extendedTypesEnabled: boolean;
  /** Whether to read TTL nodes as ZooKeeper 3.5.3 stored them. */
  readonly emulate353TTLNodes: boolean;
  /**
   * How often to check for empty containers and expired TTL nodes
   * (`znode.container.checkIntervalMs`).
   */
  readonly containerCheckIntervalMs: number;
  /** See `PeerConfig.ttlCheckIntervalMs`. */
  readonly ttlCheckIntervalMs?: number | undefined;
  /** `znode.container.maxPerMinute`: how many containers and TTL nodes may be deleted per minute. */
  readonly maxContainersPerMinute: number;
  /** `znode.container.maxNeverUsedIntervalMs`: when to delete a container that never had a child; 0 for never. */
  readonly maxNeverUsedIntervalMs: number;
  /** `multiRead.maxOps`: how many reads a `multiRead` may have; 0 for no limit. */
  readonly multiReadMaxOps: number;
  /** `multiRead.maxResponseBytes`: how much data and how many names it may return; 0 for no limit. */
  readonly multiReadMaxResponseBytes: number;
  readonly reconfigEnabled: boolean;
  /** See `PeerConfig.restrictedReconfig`. */
  readonly restrictedReconfig?: true | undefined;
  readonly writePolicy?: WritePolicy | undefined;
  /** Whether hard quota limits refuse writes. */
  readonly enforceQuota: boolean;
  readonly skipACL: boolean;
  /** `user:base64(sha1(user:password))` of the digest super user; null for none. */
  readonly superDigest: string | null;
  /** The ACL schemes that the configuration enables, in addition to `digest` and `ip`. */
  readonly optionalSchemes: readonly string[];
  /** The subject of the `x509` super user; null for none. */
  readonly x509SuperUser: string | null;
  /** SASL for clients, and the schemes that they must authenticate with. */
  readonly auth: AuthConfig;
}

/** The defaults for a server with this tick time. */
export function defaultServerOptions(serverId: bigint, tickTimeMs: number): ServerOptions {
  return {
    serverId,
    tickTimeMs,
    minSessionTimeoutMs: 2 * tickTimeMs,
    maxSessionTimeoutMs: 20 * tickTimeMs,
    snapCount: 100_000,
    snapSizeLimitBytes: 4_194_304 * 1024,
    globalOutstandingLimit: 1_000,
    juteMaxBufferBytes: JUTE_MAX_BUFFER_BYTES,
    digestEnabled: true,
    extendedTypesEnabled: false,
    emulate353TTLNodes: false,
    containerCheckIntervalMs: 60_000,
    maxContainersPerMinute: 10_000,
    maxNeverUsedIntervalMs: 0,
    multiReadMaxOps: 1_000,
    multiReadMaxResponseBytes: 64 * 1024 * 1024,
    reconfigEnabled: false,
    enforceQuota: false,
    skipACL: false,
    superDigest: null,
    optionalSchemes: [],
    x509SuperUser: null,
    auth: AUTH_DEFAULTS,
  };
}
