/** Packs a plan into as few requests as ZooKeeper allows, since only a single request is atomic. No I/O. */

import { Op } from '../../../../client/zooKeeper.ts';
import { childPath, parentPath } from '../../../../core/tree/paths.ts';
import { OPEN_ACL_UNSAFE } from '../../../../core/wire/dataRecords.ts';
import { JUTE_MAX_BUFFER_BYTES } from '../../../../core/wire/jute.ts';
import type { MultiOp } from '../../../../core/wire/multiRecords.ts';
import { REQUEST_BYTES, sizeOf } from './change.ts';
import type { Plan, Step } from './planChange.ts';
import { PLACEHOLDER_NAME } from './sequenceCounters.ts';

/**
 * One step of the plan, or one placeholder znode (see `sequenceCounters.ts`). No client can see a
 * placeholder, because it is created and deleted in the same `multi`.
 */
export interface Part {
  readonly step?: Step;
  /** Empty for an ACL. */
  readonly ops: () => readonly MultiOp[];
  readonly sizeBytes: number;
}

/**
 * One `multi`, or a run of ACL changes. A `multi` cannot set an ACL, so each ACL change is a
 * separate request.
 */
interface Batch {
  readonly isAcl: boolean;
  readonly parts: readonly Part[];
}

type Writes = Pick<Plan, 'steps' | 'counters'>;

/** In the order of the plan. */
export function* packPlan(plan: Writes): Generator<Batch, void> {
  let [parts, sizeBytes, wasAcl]: [Part[], number, boolean] = [[], REQUEST_BYTES, false];
  for (const part of partsOf(plan)) {
    const isAcl = part.step?.edit.kind === 'setAcl';
    const isFull = !isAcl && sizeBytes + part.sizeBytes > JUTE_MAX_BUFFER_BYTES;
    if (parts.length > 0 && (isFull || isAcl !== wasAcl)) {
      yield { isAcl: wasAcl, parts };
      [parts, sizeBytes] = [[], REQUEST_BYTES];
    }
    parts.push(part);
    sizeBytes += part.sizeBytes;
    wasAcl = isAcl;
  }
  if (parts.length > 0) yield { isAcl: wasAcl, parts };
}

export function needsSeveralRequests(plan: Writes): boolean {
  const [first, second] = packPlan(plan);
  return second !== undefined || (first?.isAcl === true && first.parts.length > 1);
}

/**
 * Writes a parent's placeholders, which raise its sequence counter, before its first new child.
 * That order makes a retry safe if the write stops halfway. Either the counter is already raised,
 * or a child is still missing, and the retry plans the placeholders again.
 */
function* partsOf({ steps, counters }: Writes): Generator<Part> {
  const remaining = new Map(counters.placeholders);
  for (const step of steps) {
    const parent = parentPath(step.edit.path);
    if (step.edit.kind === 'create' && remaining.has(parent)) {
      const part = placeholderOf(childPath(parent, PLACEHOLDER_NAME));
      for (let left = remaining.get(parent) ?? 0; left > 0; left--) yield part;
      remaining.delete(parent);
    }
    // The server replaces `auth` in an ACL with the session's users. The resulting transaction can
    // be larger than the request, and must fit too.
    const sizeBytes = Math.max(sizeOf(step.edit), sizeOf(step.stored));
    yield { step, ops: () => opsOf(step), sizeBytes };
  }
}

function placeholderOf(path: string): Part {
  const content = { data: null, acl: OPEN_ACL_UNSAFE, ephemeral: false };
  const ops = [Op.create(path), Op.delete(path)];
  const sizeBytes =
    sizeOf({ kind: 'create', path, before: null, after: content }) +
    sizeOf({ kind: 'delete', path, before: content, after: null });
  return { ops: () => ops, sizeBytes };
}

function opsOf({ edit: { kind, path, after }, version }: Step): readonly MultiOp[] {
  if (kind === 'create') return [Op.create(path, after.data, { acl: after.acl })];
  if (kind === 'delete') return [Op.delete(path, version)];
  return kind === 'set' ? [Op.setData(path, after, version)] : [];
}
