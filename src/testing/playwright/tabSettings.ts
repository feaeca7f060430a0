/** The server settings that a test can change in tabs, and their checks. */

import { inspect } from 'node:util';
import type { PeerConfig } from '../../core/config/peerConfig.ts';
import { buildContainerChecks, PRODUCTION_LIKE } from '../../core/config/testSettings.ts';

/** Timing, snapshots and the limit on connections. Other settings would break what a room relies on. */
export type TabSettings = Partial<
  Pick<
    PeerConfig,
    | 'initLimit'
    | 'syncLimit'
    | 'minSessionTimeoutMs'
    | 'maxSessionTimeoutMs'
    | 'maxClientCnxns'
    | 'containerCheckIntervalMs'
    | 'snapCount'
    | 'commitLogCount'
    | 'snapshotSizeFactor'
    | 'forceSnapshotSync'
  >
>;

interface Timing {
  readonly tickTimeMs: number;
  readonly settings: TabSettings;
}

/** A room's own values. */
export const ROOM_TICK_TIME_MS = 2_000;
const ROOM_SYNC_LIMIT_TICKS = 5;
const ROOM_INIT_TIMEOUT_MS = 20_000;
const ROOM_SESSION_LIMITS = { minSessionTimeoutMs: 4_000, maxSessionTimeoutMs: 40_000 };

/** ZooKeeper's default. */
const MAX_CLIENT_CNXNS = 60;

const MIN_TICK_TIME_MS = 50;
const MAX_INT = 2 ** 31 - 1;

type Rule = readonly [accepted: string, test: (value: unknown) => boolean];

const whole = (min: number, max: number): Rule => [
  `a whole number from ${min} to ${max}`,
  (value) => typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max,
];
/** Ticks times their length must fit into a timer. */
const TICKS = whole(1, 1_000_000);

const RULES: Readonly<Record<keyof TabSettings, Rule>> = {
  initLimit: TICKS,
  syncLimit: TICKS,
  minSessionTimeoutMs: whole(1, MAX_INT),
  maxSessionTimeoutMs: whole(1, MAX_INT),
  maxClientCnxns: whole(0, MAX_INT),
  containerCheckIntervalMs: whole(1, MAX_INT),
  snapCount: whole(2, MAX_INT),
  commitLogCount: whole(500, MAX_INT),
  snapshotSizeFactor: ['a number up to 1', (value) => typeof value === 'number' && value <= 1],
  forceSnapshotSync: ['true or false', (value) => typeof value === 'boolean'],
};

export const SETTING_NAMES = Object.keys(RULES);

function check(name: string, [accepted, test]: Rule, value: unknown): void {
  if (!test(value)) throw new TypeError(`${name} must be ${accepted}, not ${inspect(value)}`);
}

export function checkTiming({ tickTimeMs, settings }: Timing): void {
  check('tickTimeMs', whole(MIN_TICK_TIME_MS, ROOM_TICK_TIME_MS), tickTimeMs);
  for (const [name, rule] of Object.entries(RULES)) {
    if (name in settings) check(name, rule, Reflect.get(settings, name));
  }
  const { minSessionTimeoutMs, maxSessionTimeoutMs } = { ...ROOM_SESSION_LIMITS, ...settings };
  if (minSessionTimeoutMs > maxSessionTimeoutMs) {
    throw new TypeError(
      `minSessionTimeoutMs (${minSessionTimeoutMs}) must not exceed maxSessionTimeoutMs (${maxSessionTimeoutMs})`,
    );
  }
}

/** What replaces a part of a room's configuration. A short tick keeps the session limits and the time for synchronizing. */
export function toServerSettings({
  tickTimeMs,
  settings,
  productionLike,
}: Timing & { readonly productionLike: boolean }): Partial<PeerConfig> {
  return {
    ...(productionLike && PRODUCTION_LIKE),
    tickTimeMs,
    initLimit: Math.ceil(ROOM_INIT_TIMEOUT_MS / tickTimeMs),
    ...buildContainerChecks(settings.containerCheckIntervalMs),
    ...settings,
    // The bridge enforces this limit, because a server's would count its page's own clients too.
    maxClientCnxns: 0,
  };
}

export const getMaxClientCnxns = ({ settings }: Timing): number =>
  settings.maxClientCnxns ?? MAX_CLIENT_CNXNS;

export const getSyncLimitMs = ({ tickTimeMs, settings }: Timing): number =>
  tickTimeMs * (settings.syncLimit ?? ROOM_SYNC_LIMIT_TICKS);
