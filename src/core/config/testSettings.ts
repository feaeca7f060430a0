/** The settings that the servers of a test share on every platform, so that a client's bug shows as it would on ZooKeeper. */

import type { PeerConfig } from './peerConfig.ts';

/** ZooKeeper checks once a minute. An application meets that check at any moment, but a test would end before the first. */
const CONTAINER_CHECK_INTERVAL_MS = 1_000;
const ZOOKEEPER_CHECK_INTERVAL_MS = 60_000;

/** TTL nodes keep ZooKeeper's interval, or a test could rely on their prompt removal. A test's own interval applies to both. */
export const buildContainerChecks = (ownIntervalMs?: number): Partial<PeerConfig> =>
  ownIntervalMs === undefined
    ? {
        containerCheckIntervalMs: CONTAINER_CHECK_INTERVAL_MS,
        ttlCheckIntervalMs: ZOOKEEPER_CHECK_INTERVAL_MS,
      }
    : { containerCheckIntervalMs: ownIntervalMs };

/** ZooKeeper 3.10's default. It is only for servers without stored data, whose owner may want to keep such containers. */
export const UNUSED_CONTAINER_REMOVAL = { maxNeverUsedIntervalMs: 300_000 } as const;

/** What the option `productionLike` sets. The timing is that of ZooKeeper's `zoo_sample.cfg`. */
export const PRODUCTION_LIKE = {
  tickTimeMs: 2_000,
  initLimit: 10,
  syncLimit: 5,
  finalizeEarly: false,
  extendedTypesEnabled: false,
  maxLearnerLagMs: 10,
} as const satisfies Partial<PeerConfig>;
