/** Finds the steps of an import that the servers would reject, as far as a client can know in advance. */

import { LENGTH_BYTES } from '../../../../client/frameReader.ts';
import { requestFrame } from '../../../../client/requestFrame.ts';
import { aclText } from '../../../../inspect/data/aclText.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import { writeSetACLRequest } from '../../../../core/wire/clientRequests.ts';
import { Perms, type Stat } from '../../../../core/wire/dataRecords.ts';
import { JUTE_MAX_BUFFER_BYTES } from '../../../../core/wire/jute.ts';
import { writeMultiRequest } from '../../../../core/wire/multiRecords.ts';
import { OpCode } from '../../../../core/wire/opCodes.ts';
import { type Identity, isAccepted, mayAllow, findMaskedUser } from '../subtree/permissions.ts';
import { type ImportStep, opsOf, sizeOf } from '../subtree/importSteps.ts';
import type { SubtreeZnode } from '../subtree/subtreeFile.ts';

/** A znode that already exists at the destination. */
export interface ExistingZnode extends SubtreeZnode {
  /** Missing if it is unreadable. */
  readonly stat?: Stat;
  /** This tab may not read it, so its data and its ACL are unknown. */
  readonly isUnreadable?: boolean;
}

interface StepContext {
  /** The znode at the step's path. */
  readonly found: ExistingZnode | undefined;
  readonly parent: ExistingZnode | undefined;
  readonly identity: Identity;
}

/** Why the step would fail, or null. */
export function findBlocker(step: ImportStep, context: StepContext): string | null {
  return checkSize(step) ?? checkNewAcl(step, context) ?? checkExisting(step, context);
}

function checkSize(step: ImportStep): string | null {
  if (sizeOf(step) < JUTE_MAX_BUFFER_BYTES / MAX_UTF8_BYTES_PER_UNIT) return null;
  const sizeBytes = requestOf(step).length - LENGTH_BYTES;
  return sizeBytes <= JUTE_MAX_BUFFER_BYTES
    ? null
    : `${step.path} is too large: the request needs ${sizeBytes} bytes, and the limit is ${JUTE_MAX_BUFFER_BYTES}.`;
}

/** Per UTF-16 code unit. */
const MAX_UTF8_BYTES_PER_UNIT = 3;

function requestOf(step: ImportStep): Uint8Array {
  const ops = opsOf(step);
  if (ops.length > 0)
    return requestFrame(0, OpCode.multi, (writer) => writeMultiRequest(writer, ops));
  const acl = 'znode' in step ? step.znode.acl : [];
  return requestFrame(0, OpCode.setACL, (writer) =>
    writeSetACLRequest(writer, { path: step.path, acl, version: -1 }),
  );
}

function checkNewAcl(step: ImportStep, { identity }: StepContext): string | null {
  if (step.kind !== 'create' && step.kind !== 'acl') return null;
  const { path, znode } = step;
  if (znode.acl.length === 0) return `${path} has an empty ACL, which is invalid.`;
  const user = findMaskedUser(znode.acl);
  if (user !== null) {
    return `${path} would lock out ${user}, because the export lacks the password hash. Sign in as a user with admin permission and export it again.`;
  }
  const refused = znode.acl.find((entry) => !isAccepted(entry, identity));
  return refused === undefined
    ? null
    : `${path} has the ACL entry ${aclText(refused)}, which this room’s servers do not accept.`;
}

function checkExisting(step: ImportStep, { found, parent, identity }: StepContext): string | null {
  const { path } = step;
  if (found?.isUnreadable === true && step.kind !== 'delete') {
    return `The ACL of ${path} does not let this tab compare it with the file.`;
  }
  switch (step.kind) {
    case 'create':
      return parent?.ephemeral === true
        ? `${path} cannot be created, because its parent is ephemeral.`
        : checkPermission(parentPath(path), parent, 'CREATE', identity);
    case 'delete':
    case 'placeholder':
      return checkPermission(parentPath(path), parent, 'DELETE', identity);
    case 'change':
      return checkPermission(path, found, 'WRITE', identity);
    case 'acl':
      return checkPermission(path, found, 'ADMIN', identity);
  }
}

const ACTIONS = {
  CREATE: 'create children',
  DELETE: 'delete children',
  WRITE: 'set the data',
  ADMIN: 'set the ACL',
} as const;

function checkPermission(
  path: string,
  znode: ExistingZnode | undefined,
  needed: keyof typeof ACTIONS,
  identity: Identity,
): string | null {
  return znode === undefined || mayAllow(znode.acl, Perms[needed], identity)
    ? null
    : `The ACL of ${path} does not let this tab ${ACTIONS[needed]}.`;
}
