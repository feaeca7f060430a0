/**
 * The known differences listed in `test/fidelity.json`: requests that scripts skip because the
 * servers' trees or watches would diverge, and replies that may differ.
 */

import { readFileSync } from 'node:fs';
import { findQuotaProblem } from '../../../src/core/tree/quotas.ts';
import {
  readCreateRequest,
  readCreateTTLRequest,
  readDeleteRequest,
  readSetACLRequest,
  readSetDataRequest,
} from '../../../src/core/wire/clientRequests.ts';
import { createModeFromFlags, isTTL } from '../../../src/core/wire/createModes.ts';
import { type ACL, Perms } from '../../../src/core/wire/dataRecords.ts';
import { JuteError, JuteReader } from '../../../src/core/wire/jute.ts';
import { readMultiRequest } from '../../../src/core/wire/multiRecords.ts';
import { OpCode, opName } from '../../../src/core/wire/opCodes.ts';
import { WatcherType } from '../../../src/core/wire/watchTypes.ts';
import { DEFAULT_VERSION } from '../frame/apache.ts';
import {
  type Acls,
  codeOf,
  encodeFrame,
  type Damage,
  type MultiPart,
  type Operation,
} from './operations.ts';
import type { Step } from './scripts.ts';

/** The requests to match: all given fields must agree. */
interface Pattern {
  readonly op: readonly string[];
  /** Matches on a field's value. */
  readonly flags?: readonly number[];
  /** The watcher type. */
  readonly kind?: readonly number[];
  readonly path?: string | null;
  readonly acl?: null;
  /** For setWatches: one of the paths is null. */
  readonly paths?: null;
  /** One operation of a multi. */
  readonly part?: Pattern;
  /** A further condition. `in a batch` means that another request follows in the same write. */
  readonly when?:
    | 'damaged'
    | 'unreadable'
    | 'in a batch'
    | 'the path has a watch of another mode'
    | 'the znode may become unreadable'
    | 'a quota is malformed'
    | 'the flags are not those of its record';
}

interface AnswerPattern {
  readonly op: string;
  /** Error codes. */
  readonly theirs: number;
  readonly ours: number;
}

interface Difference {
  readonly id: string;
  /** The versions that differ. Default: all. */
  readonly only?: readonly string[];
  readonly leftOut?: readonly Pattern[];
  readonly answers?: readonly AnswerPattern[];
}

const listed = JSON.parse(
  readFileSync(new URL('../../fidelity.json', import.meta.url), 'utf8'),
) as { differences: readonly Difference[] };
const differences = listed.differences.filter(
  ({ only }) => only?.includes(DEFAULT_VERSION) ?? true,
);

/** Whether the version under test sends watch events without a zxid. */
export const lacksEventZxid = differences.some(({ id }) => id === 'event-zxid');

/** How often each difference was hit, by id. */
export const met = new Map<string, number>(
  differences
    .filter(({ leftOut, answers }) => leftOut !== undefined || answers !== undefined)
    .map(({ id }) => [id, 0]),
);

const meet = (id: string): true => {
  met.set(id, (met.get(id) ?? 0) + 1);
  return true;
};

/** True if these error codes are a known difference between the answers to that op. */
export const mayDiffer = (code: number, theirs: number, ours: number): boolean =>
  differences.some(
    ({ id, answers }) =>
      answers?.some(
        (one) => one.op === opName(code) && one.theirs === theirs && one.ours === ours,
      ) === true && meet(id),
  );

/** The script without the requests that are known to get different answers. */
export function withoutKnown(steps: readonly Step[]): readonly Step[] {
  const modes = new WatchModes();
  return steps.flatMap((step): Step[] => {
    if (step.kind === 'reattach') modes.forget(step.session);
    if (step.kind === 'request') {
      const { session, operation, damage } = step;
      const isOther = modes.note(session, operation, damage);
      return isKnown(asRead(operation, damage), { damage, isOther, batch: false }) ? [] : [step];
    }
    if (step.kind !== 'batch') return [step];
    const operations = step.operations.filter((operation) => {
      const isOther = modes.note(step.session, operation, UNDAMAGED);
      return !isKnown(asRead(operation, UNDAMAGED), { damage: UNDAMAGED, isOther, batch: true });
    });
    return operations.length === 0 ? [] : [{ ...step, operations }];
  });
}

/** The length, the xid and the op code come first. */
const BODY_OFFSET = 12;

/** A script's base node. All have the same length, so that damage hits the same field. */
export const scriptBase = (index: number): string => `/d${String(index).padStart(6, '0')}`;

const UNDAMAGED: Damage = { kind: 'none' };

interface Circumstances {
  readonly damage: Damage;
  readonly batch: boolean;
  /** Whether it sets a watch where its session has one of another mode. */
  readonly isOther: boolean;
}

/** The fields of a request, or of a part of one, that patterns match on. */
interface MatchFields {
  readonly op: string;
  readonly flags?: number;
  readonly kind?: number;
  readonly acl?: Acls;
  /** Whether it is a write whose body cannot be decoded. */
  readonly isUnreadable?: boolean;
  readonly path?: string | null;
  readonly data?: string | Uint8Array | null;
  readonly paths?: readonly (readonly (string | null)[])[];
  readonly parts?: readonly MatchFields[];
}

const isKnown = (looked: MatchFields, circumstances: Circumstances): boolean =>
  differences.some(
    ({ id, leftOut }) =>
      leftOut?.some((pattern) => matches(pattern, looked, circumstances)) === true && meet(id),
  );

function matches(pattern: Pattern, looked: MatchFields, circumstances: Circumstances): boolean {
  const { op, flags, kind, acl, path, paths, part, when } = pattern;
  if (!op.includes(looked.op)) return false;
  if (flags !== undefined && !(looked.flags !== undefined && flags.includes(looked.flags)))
    return false;
  if (kind !== undefined && !kind.some((one) => one === looked.kind)) return false;
  if (acl === null && looked.acl !== null) return false;
  if (path !== undefined && looked.path !== path) return false;
  if (paths === null && looked.paths?.flat().includes(null) !== true) return false;
  if (part !== undefined && !looked.parts?.some((one) => matches(part, one, circumstances)))
    return false;
  if (when === 'damaged') return circumstances.damage.kind !== 'none';
  if (when === 'unreadable') return looked.isUnreadable === true;
  if (when === 'in a batch') return circumstances.batch;
  if (when === 'a quota is malformed') return isMalformedQuota(looked);
  if (when === 'the znode may become unreadable') {
    return circumstances.damage.kind === 'patch' || !isReadableByAll(looked.acl ?? null);
  }
  if (when === 'the flags are not those of its record') {
    const mode = createModeFromFlags(looked.flags ?? 0);
    return mode === null || isTTL(mode);
  }
  return when === undefined || circumstances.isOther;
}

function isMalformedQuota({ path, data }: MatchFields): boolean {
  const bytes = typeof data === 'string' ? Buffer.from(data, 'latin1') : data;
  return findQuotaProblem(path?.replaceAll('~', scriptBase(0)) ?? '', bytes ?? null) !== null;
}

const isReadableByAll = (acl: Acls): boolean =>
  acl?.some(({ perms, scheme }) => scheme === 'world' && (perms & Perms.READ) !== 0) === true;

/** Decodes the frame, because damage may turn it into a different request, or into none. */
function asRead(operation: Operation, damage: Damage): MatchFields {
  const undamaged: MatchFields =
    operation.op === 'stray' ? { ...operation, op: opName(operation.code) } : operation;
  const frame = encodeFrame(operation, 0, damage, { base: scriptBase(0), lastZxid: 0n });
  if (frame.length < BODY_OFFSET) return undamaged;
  try {
    const decoded = decode(codeOf(operation), new JuteReader(frame, BODY_OFFSET));
    // A stray part has no body, so a server may read the bytes after it as one, such as that of a `check`.
    const hasStrayPart = undamaged.parts?.some(({ op }) => op === 'stray') === true;
    return damage.kind === 'patch' || hasStrayPart ? { ...undamaged, ...decoded } : undamaged;
  } catch (error) {
    if (!(error instanceof JuteError)) throw error;
    const parts = operation.op === 'multi' ? { parts: withNullChecks(operation.parts) } : {};
    return { ...undamaged, ...parts, isUnreadable: true };
  }
}

/** A stray `check` takes the next part's code for the length of its path, and -1 means null. Our decoder stops there. */
function withNullChecks(parts: readonly MultiPart[]): readonly MatchFields[] {
  const isStray = (at: number, code: number): boolean => {
    const part = parts[at];
    return part?.op === 'stray' && part.code === code;
  };
  return parts.map((part, at) =>
    isStray(at, OpCode.check) && isStray(at + 1, -1) ? { op: 'check', path: null } : part,
  );
}

function decode(code: number, reader: JuteReader): Partial<MatchFields> {
  switch (code) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
      return fieldsOf(readCreateRequest(reader));
    case OpCode.createTTL:
      return fieldsOf(readCreateTTLRequest(reader));
    case OpCode.setACL:
      return fieldsOf(readSetACLRequest(reader));
    case OpCode.setData:
      return fieldsOf(readSetDataRequest(reader));
    case OpCode.delete:
      return fieldsOf(readDeleteRequest(reader));
    case OpCode.multi:
    case OpCode.multiRead:
      return {
        parts: readMultiRequest(reader).map((part) => ({
          ...fieldsOf(part),
          op: opName(part.type),
        })),
      };
    default:
      return {};
  }
}

function fieldsOf(record: {
  readonly path: string | null;
  readonly flags?: number;
  readonly acl?: readonly ACL[] | null;
}): Omit<MatchFields, 'op'> {
  const { acl, ...rest } = record;
  if (acl === undefined) return rest;
  return { ...rest, acl: acl?.map(({ perms, id }) => ({ perms, ...id })) ?? null };
}

type Mode = 'once' | 'persistent' | 'recursive';

/** The watch modes that each session has ever set on each path. */
class WatchModes {
  readonly #modes = new Map<string, Mode>();

  /** Returns true if the request sets or names a watch where there is one of another mode. */
  note(session: number, operation: Operation, damage: Damage): boolean {
    const left = watchesOf(operation);
    // Which watch a corrupted request sets, and where, is not analysed.
    if (left.length > 0 && damage.kind === 'patch') return true;
    const others = left.filter(([path, mode]) => {
      const known = this.#modes.get(`${session} ${path}`);
      return known !== undefined && known !== mode;
    });
    if (others.length > 0) return true;
    const own = new Map(left);
    if (left.some(([path, mode]) => own.get(path) !== mode)) return true;
    for (const [path, mode] of left) this.#modes.set(`${session} ${path}`, mode);
    return false;
  }

  /** The session's connection has closed, which removes its watches. */
  forget(session: number): void {
    for (const key of [...this.#modes.keys()]) {
      if (key.startsWith(`${session} `)) this.#modes.delete(key);
    }
  }
}

const SET_WATCHES_MODES: readonly Mode[] = ['once', 'once', 'once', 'persistent', 'recursive'];

function watchesOf(operation: Operation): (readonly [path: string | null, mode: Mode])[] {
  switch (operation.op) {
    case 'getData':
    case 'exists':
    case 'getChildren':
    case 'getChildren2':
      return operation.watch ? [[operation.path, 'once']] : [];
    case 'removeWatches':
    case 'checkWatches':
      return operation.kind === WatcherType.Any ? [] : [[operation.path, 'once']];
    case 'addWatch':
      return [[operation.path, operation.kind === 1 ? 'recursive' : 'persistent']];
    case 'setWatches':
    case 'setWatches2':
      return operation.paths.flatMap((paths, i) =>
        paths.map((path) => [path, SET_WATCHES_MODES[i] ?? 'once'] as const),
      );
    default:
      return [];
  }
}
