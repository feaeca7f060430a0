/**
 * Validates arguments that JavaScript callers can get wrong, and throws `KeeperError` BadArguments. Without these
 * checks the encoder would silently coerce a list of names to zero bytes, an object to version 0, or `'rw'` to no
 * permissions.
 */

import type { ReconfigRequest } from '../core/wire/clientRequests.ts';
import type { ACL } from '../core/wire/dataRecords.ts';
import { ErrorCode, KeeperError } from '../core/wire/errorCodes.ts';

/** The data that callers can store in a znode. Strings are encoded as UTF-8. */
export type NodeContent = Uint8Array | string | null;

const encoder = new TextEncoder();

export function badArgument(name: string, expected: string, value: unknown): KeeperError {
  return new KeeperError(
    ErrorCode.BadArguments,
    null,
    `${name} must be ${expected}, not ${describe(value)}`,
  );
}

/** Describes a value for an error message. Never includes a string's content, which may be a password. */
function describe(value: unknown): string {
  if (value === null || value === undefined || typeof value === 'number') return String(value);
  return `a value of type ${typeName(value)}`;
}

/** Unlike `instanceof`, this also works for values from another realm, such as a frame or Jest's sandbox. */
const typeName = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

/**
 * Converts a value to bytes, or returns null. Also accepts an array of numbers from 0 to 255, because that is how JSON
 * represents bytes.
 */
export function coerceToBytes(value: unknown): Uint8Array | null {
  if (ArrayBuffer.isView(value) && /^(?:Uint8|Uint8Clamped|Int8)Array$/.test(typeName(value))) {
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  }
  if (!Array.isArray(value)) return null;
  const items: readonly unknown[] = value;
  const bytes = Uint8Array.from(items, (item) => (typeof item === 'number' ? item : 0));
  return bytes.every((byte, index) => byte === items[index]) ? bytes : null;
}

export function encodeNodeContent(content: NodeContent): Uint8Array | null {
  if (content === null) return null;
  const bytes = typeof content === 'string' ? encoder.encode(content) : coerceToBytes(content);
  if (bytes === null) throw badArgument('data', 'text, a Uint8Array or null', content);
  return bytes;
}

/** Converts an integer given as a number, a bigint or a numeric string. Returns null for anything else. */
export function coerceToBigInt(value: unknown): bigint | null {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : null;
  return typeof value === 'string' && /^\s*(?:-?\d+|0x[\da-f]+)\s*$/i.test(value)
    ? BigInt(value)
    : null;
}

/** Like {@link coerceToBigInt}, for a 32-bit field. */
export function coerceToInt32(value: unknown): number | null {
  const integer = coerceToBigInt(value);
  return integer !== null && BigInt.asIntN(32, integer) === integer ? Number(integer) : null;
}

export function checkedVersion(version: number): number {
  const checked = coerceToInt32(version);
  if (checked === null) throw badArgument('version', 'a 32-bit whole number', version);
  return checked;
}

/** Throws unless `value` is a member of `constants`, an enumeration such as `AddWatchMode`. A misspelt one is undefined. */
export function checkConstant(
  name: string,
  constants: Readonly<Record<string, number>>,
  value: unknown,
): void {
  if (Object.values<unknown>(constants).includes(value)) return;
  throw badArgument(name, `one of the constants ${Object.keys(constants).join(', ')}`, value);
}

/** Accepts null, because the server reports a missing ACL with its own error code. */
export const isAcl = (acl: unknown): boolean =>
  acl === null || (Array.isArray(acl) && acl.every(isAclEntry));

/** The id may be null, because the `auth` scheme needs none. */
const isAclEntry = (entry: Partial<ACL> | null): boolean =>
  coerceToInt32(entry?.perms) !== null &&
  typeof entry?.id?.scheme === 'string' &&
  (typeof entry.id.id === 'string' || entry.id.id === null);

export function checkedAcl(acl: readonly ACL[]): readonly ACL[] {
  if (isAcl(acl)) return acl;
  // A misspelt constant, such as `Perms.Read`, is undefined.
  const entries: readonly (Partial<ACL> | null)[] = Array.isArray(acl) ? acl : [];
  if (entries.some((entry) => entry?.id !== undefined && entry.perms === undefined))
    throw badArgument('perms', 'a number such as Perms.READ', undefined);
  throw badArgument('acl', 'a list of { perms: number, id: { scheme, id } }', acl);
}

/** Explains a server's BadArguments for this request. The reply has only the code. */
export function explainBadReconfig({ joiningServers }: ReconfigRequest): string {
  const incomplete = joiningServers
    ?.split(',')
    .map((line) => line.trim())
    .find((line) => line.includes('=') && !/;\s*\S/.test(line));
  return incomplete === undefined
    ? 'the server refused the member lines or the resulting ensemble'
    : `the member line "${incomplete}" has no client port; add one, as in server.4=host:2888:3888;2181`;
}

export function checkedReconfig(request: ReconfigRequest): ReconfigRequest {
  for (const field of ['joiningServers', 'leavingServers', 'newMembers'] as const) {
    const value: unknown = request[field];
    if (typeof value !== 'string' && value !== null)
      throw badArgument(field, 'text or null', value);
  }
  const curConfigId = coerceToBigInt(request.curConfigId);
  if (curConfigId === null) throw badArgument('curConfigId', 'a bigint', request.curConfigId);
  return { ...request, curConfigId };
}
