/**
 * Interprets a znode's `ephemeralOwner`: no owner, a session, a container or a TTL
 * (`EphemeralType`).
 */

/** The owner that marks a container node. */
export const CONTAINER_EPHEMERAL_OWNER = -(1n << 63n);
/** A TTL is stored as 40 bits of milliseconds, which is about 34 years. */
export const MAX_TTL_MS = (1n << 40n) - 1n;

/** A top byte of 0xff marks an extended type. The next two bytes select the type; 0 is TTL. */
const EXTENDED_MASK = 0xff00_0000_0000_0000n;
const RESERVED_BITS_MASK = 0x00ff_ff00_0000_0000n;

/** `VOID`: no owner. `NORMAL`: an ephemeral node of a session. */
export type EphemeralType = 'VOID' | 'NORMAL' | 'CONTAINER' | 'TTL';

/** The settings that decide which owners are TTLs. Both default to false. */
export interface TTLSettings {
  /** An owner with a top byte of 0xff is a TTL, not a session. */
  readonly extendedTypesEnabled?: boolean;
  /** With `extendedTypesEnabled`, every negative owner is a TTL, as ZooKeeper 3.5.3 stored them. */
  readonly emulate353TTLNodes?: boolean;
}

export function ephemeralTypeOf(owner: bigint, settings: TTLSettings): EphemeralType {
  if (owner === 0n) return 'VOID';
  if (owner === CONTAINER_EPHEMERAL_OWNER) return 'CONTAINER';
  if (settings.extendedTypesEnabled !== true) return 'NORMAL';
  if (settings.emulate353TTLNodes === true && owner < 0n) return 'TTL';
  return isTTLOwner(BigInt.asUintN(64, owner)) ? 'TTL' : 'NORMAL';
}

const isTTLOwner = (owner: bigint): boolean =>
  (owner & EXTENDED_MASK) === EXTENDED_MASK && (owner & RESERVED_BITS_MASK) === 0n;

export const isValidTTL = (ttlMs: bigint): boolean => ttlMs > 0n && ttlMs <= MAX_TTL_MS;

/** Encodes a TTL as an `ephemeralOwner`. It must satisfy {@link isValidTTL}. */
export const ttlToEphemeralOwner = (ttlMs: bigint): bigint =>
  BigInt.asIntN(64, EXTENDED_MASK | ttlMs);

/** Decodes the TTL, in milliseconds, from an `ephemeralOwner`. */
export const ttlOfEphemeralOwner = (owner: bigint): bigint => owner & MAX_TTL_MS;
