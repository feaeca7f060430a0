/** Validates the options of a create, and derives the mode and the TTL from them. */

import { isValidTTL, MAX_TTL_MS } from '../core/tree/ephemeralType.ts';
import { CreateMode, createModeFromFlags, isTTL } from '../core/wire/createModes.ts';
import type { ACL } from '../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../core/wire/errorCodes.ts';
import { coerceToBigInt } from './arguments.ts';
import { describeMissingAcl, describeUnknownOption } from './optionChecks.ts';

export interface CreateOptions {
  /** Default: a persistent node. */
  readonly mode?: CreateMode;
  /** Default: `OPEN_ACL_UNSAFE`. */
  readonly acl?: readonly ACL[];
  /**
   * Milliseconds after which an unmodified persistent node without children is deleted. Required for the TTL modes.
   * Setting it turns the other persistent modes into their TTL variants.
   */
  readonly ttlMs?: number;
}

export interface ResolvedCreateMode {
  readonly mode: CreateMode;
  /** Milliseconds; null for the modes without a TTL. */
  readonly ttl: bigint | null;
}

const WITH_TTL: ReadonlyMap<CreateMode, CreateMode> = new Map([
  [CreateMode.PERSISTENT, CreateMode.PERSISTENT_WITH_TTL],
  [CreateMode.PERSISTENT_SEQUENTIAL, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL],
  [CreateMode.PERSISTENT_WITH_TTL, CreateMode.PERSISTENT_WITH_TTL],
  [CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL, CreateMode.PERSISTENT_SEQUENTIAL_WITH_TTL],
]);

const OPTION_NAMES: readonly (keyof CreateOptions)[] = ['mode', 'acl', 'ttlMs'];

/**
 * Returns the create mode and TTL. Throws `KeeperError` BadArguments if the options are invalid. A TTL on an ephemeral
 * node or a container is ignored, because both are deleted automatically.
 */
export function resolveCreateMode(path: string, options: CreateOptions): ResolvedCreateMode {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw badOptions(
      path,
      'the options of a create must be an object, such as { mode, acl, ttlMs }',
    );
  }
  const mistake =
    describeUnknownOption('create', options, OPTION_NAMES) ?? describeMissingAcl(options);
  if (mistake !== null) throw badOptions(path, mistake);
  // A misspelt constant, such as `CreateMode.Ephemeral`, is undefined.
  const mode = modeOf(path, 'mode' in options ? options.mode : CreateMode.PERSISTENT);
  const withTTL = wantsTTL(mode, options) ? WITH_TTL.get(mode) : undefined;
  if (withTTL === undefined) return { mode, ttl: null };
  return { mode: withTTL, ttl: ttlOf(path, options.ttlMs) };
}

function modeOf(path: string, flags: unknown): CreateMode {
  const mode = typeof flags === 'number' ? createModeFromFlags(flags) : null;
  if (mode !== null) return mode;
  if (typeof flags === 'string' && Object.hasOwn(CreateMode, flags)) {
    throw badOptions(path, `${flags} is not a valid mode as a string; use CreateMode.${flags}`);
  }
  throw badOptions(path, `${String(flags)} is not a valid mode; CreateMode has ${listModes()}`);
}

const listModes = (): string => Object.keys(CreateMode).join(', ');

/** Whether a TTL was requested. `ttlMs: 0` together with an explicit non-TTL mode means no TTL. */
const wantsTTL = (mode: CreateMode, { ttlMs, mode: given }: CreateOptions): boolean =>
  isTTL(mode) || ((ttlMs ?? null) !== null && (ttlMs !== 0 || given === undefined));

function ttlOf(path: string, ttlMs: number | undefined): bigint {
  const ttl = coerceToBigInt(ttlMs);
  if (ttl !== null && isValidTTL(ttl)) return ttl;
  const given = ttlMs === undefined ? 'ttlMs is missing' : `ttlMs is ${ttlMs}`;
  throw badOptions(path, `${given}; it takes whole milliseconds from 1 to ${MAX_TTL_MS}`);
}

const badOptions = (path: string, meaning: string): KeeperError =>
  new KeeperError(ErrorCode.BadArguments, path, meaning);
