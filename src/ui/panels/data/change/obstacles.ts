/** Why an edit cannot be written: its znode is not as the user saw it, or a server would refuse it. No I/O. */

import { escapeControls } from '../../../../core/base/userText.ts';
import { parentPath } from '../../../../core/tree/paths.ts';
import { type ACL, Perms } from '../../../../core/wire/dataRecords.ts';
import { JUTE_MAX_BUFFER_BYTES } from '../../../../core/wire/jute.ts';
import { pathText } from '../../../../events/narration/index.ts';
import { aclText } from '../../../../inspect/data/aclText.ts';
import { previewText } from '../../../views/znodes/contentViews.ts';
import { RefusalError } from '../subtree/problem.ts';
import {
  findAclProblem,
  findExposure,
  findMaskedUser,
  hasExtraReaders,
  type Identity,
  mayAllow,
  sameAcl,
} from '../subtree/permissions.ts';
import { type Content, contentOf, type Found } from '../subtree/readZnodes.ts';
import { sameBytes } from '../subtree/subtreeFile.ts';
import { type Edit, REQUEST_BYTES, sizeOf } from './change.ts';
import { findDisclosure } from './disclosure.ts';

export interface Obstacle {
  readonly path: string;
  /**
   * A `conflict` means that the znode has changed since the user saw it. The other kinds forbid the
   * edit, and three of them have their own advice. `closedParent`: the change itself creates the
   * parent, with an ACL that forbids creating its children. `exposure`: the znode's ACL has readers
   * who must not see the new data. `disclosure`: an Undo would give readers access to something newer.
   */
  readonly kind: 'conflict' | 'blocker' | 'closedParent' | 'exposure' | 'disclosure';
  readonly text: string;
  /** The edit may be possible for another user. */
  readonly needsSignIn?: boolean;
}

/** Without duplicates, since one parent can block many edits. */
export const textsOf = (obstacles: readonly Obstacle[]): readonly string[] => [
  ...new Set(obstacles.map(({ text }) => text)),
];

export const needSignIn = (obstacles: readonly Obstacle[]): boolean =>
  obstacles.some(({ needsSignIn }) => needsSignIn === true);

export class ChangeRefusedError extends RefusalError {
  readonly paths: readonly string[];
  /**
   * True if all obstacles are conflicts, so the user can review the new state and confirm again.
   */
  readonly isConflict: boolean;
  readonly hasExposure: boolean;
  readonly hasDisclosure: boolean;

  constructor(obstacles: readonly Obstacle[], options?: ErrorOptions) {
    const [first = '', ...others] = textsOf(obstacles);
    const more =
      others.length === 1
        ? 'There is 1 more problem.'
        : `There are ${others.length} more problems.`;
    super(others.length === 0 ? first : `${first} ${more}`, needSignIn(obstacles), options);
    this.paths = [...new Set(obstacles.map(({ path }) => path))];
    this.isConflict = obstacles.every(({ kind }) => kind === 'conflict');
    this.hasExposure = obstacles.some(({ kind }) => kind === 'exposure');
    this.hasDisclosure = obstacles.some(({ kind }) => kind === 'disclosure');
  }
}

export const isConflict = (error: unknown): error is ChangeRefusedError =>
  error instanceof ChangeRefusedError && error.isConflict;

export const aclListText = (acl: readonly ACL[]): string =>
  escapeControls(acl.map(aclText).join(' '));

const NO_BYTES = new Uint8Array();

/** Whether the tree is already in the state that the edit would produce. */
export function isDone(edit: Edit, found: Found | undefined): boolean {
  if (found === undefined) return edit.kind === 'delete' || edit.isOptional === true;
  if (edit.kind === 'create' && edit.czxid !== undefined && edit.czxid === found.access?.czxid)
    return true;
  if (isHidden(edit, found)) return false;
  const { data, acl, ephemeral } = contentOf(found);
  switch (edit.kind) {
    case 'create': {
      // Treat null as empty data: an implicitly created parent has null, whereas the form sends
      // empty data.
      const isSameData = sameBytes(data ?? NO_BYTES, edit.after.data ?? NO_BYTES);
      return isSameData && sameAcl(acl, edit.after.acl) && !ephemeral;
    }
    case 'delete':
      return false;
    case 'set':
      return !sameBytes(data, edit.before) && sameBytes(data, edit.after);
    case 'setAcl':
      return !sameAcl(acl, edit.before) && sameAcl(acl, edit.after);
  }
}

export function findObstacle(
  edit: Edit,
  found: Found | undefined,
  parent: Found | undefined,
  identity: Identity,
  isParentNew: boolean,
): Obstacle | null {
  const { path } = edit;
  const as = (kind: Obstacle['kind'], text: string | null, needsSignIn = false) =>
    text ? { path, kind, text, needsSignIn } : null;
  if (found !== undefined && isHidden(edit, found))
    return as('blocker', `The ACL of ${pathText(path)} does not let this tab read it.`, true);
  const blocker = edit.kind === 'create' && isParentNew ? 'closedParent' : 'blocker';
  const allowed = edit.kind === 'set' ? edit.afterAcl : undefined;
  const acl = edit.kind === 'create' ? edit.after.acl : edit.kind === 'setAcl' ? edit.after : [];
  const needsUser = findMaskedUser(acl) !== null || acl.some(({ id }) => id.scheme === 'auth');
  const present = found && contentOf(found).acl;
  return (
    as('conflict', findConflict(edit, found, parent)) ??
    as('blocker', findInvalidContent(edit, identity), needsUser) ??
    as(blocker, findImpossibility(edit, parent, identity)) ??
    as(blocker, findDenial(edit, found, parent, identity), true) ??
    (allowed && present
      ? as(
          'exposure',
          findExposure(pathText(path), present, allowed),
          findMaskedUser(present) !== null,
        )
      : null)
  );
}

/** Refuses an Undo that would show newer data or children. The text quotes neither, since others may see the screen. */
export function findUndoObstacle(
  edit: Edit,
  found: Found | undefined,
  deleted: ReadonlySet<string>,
): Obstacle | null {
  if (edit.kind !== 'setAcl' || edit.mayShow === undefined || found === undefined) return null;
  const { path, mayShow } = edit;
  const disclosure = findDisclosure(path, mayShow, found, deleted);
  if (disclosure === null) return null;
  const { part, isCertain } = disclosure;
  const text = `The earlier ACL of ${pathText(path)} ${isCertain ? 'would' : 'could'} show newer ${part} to more readers.`;
  return { path, kind: 'disclosure', text, needsSignIn: found.value === null };
}

const isHidden = ({ kind }: Edit, { value, access }: Found): boolean =>
  access === null || (value === null && kind !== 'setAcl');

/** Says how the znode differs from what the user saw. It compares contents and not zxids, so a restored znode is the same. */
function findConflict(edit: Edit, found?: Found, parent?: Found): string | null {
  const path = pathText(edit.path);
  if (found === undefined) {
    if (edit.kind !== 'create') return `${path} has been deleted.`;
    return parent === undefined ? `The parent of ${path} has been deleted.` : null;
  }
  const now = contentOf(found);
  if (edit.kind === 'create') {
    if (!sameAcl(now.acl, edit.after.acl))
      return `${path} has been created, with the ACL ${aclListText(now.acl)}.`;
    if (now.ephemeral) return `${path} has been created as an ephemeral znode.`;
    return `${path} has been created with other data.`;
  }
  const seen = { ...now, ...expectedBy(edit, found) };
  if (!sameBytes(now.data, seen.data))
    return `The data of ${path} has changed to “${previewText(now.data)}”.`;
  if (!sameAcl(now.acl, seen.acl))
    return `The ACL of ${path} has changed to ${aclListText(now.acl)}.`;
  if (now.ephemeral !== seen.ephemeral) return `${path} has been deleted and created again.`;
  if (
    edit.kind === 'delete' &&
    now.ephemeral &&
    found.access?.ephemeralOwner !== edit.ephemeralOwner
  )
    return `${path} now belongs to another session.`;
  const hasChildren = (found.access?.childCount ?? 0) > 0;
  return edit.kind === 'delete' && hasChildren ? `Znodes have been added under ${path}.` : null;
}

function expectedBy(edit: Exclude<Edit, { kind: 'create' }>, found: Found): Partial<Content> {
  if (edit.kind === 'delete') return edit.before;
  if (edit.kind === 'set') return { data: edit.before };
  const { data, before: acl, after } = edit;
  const isOpening = data !== undefined && found.value !== null && hasExtraReaders(after, acl);
  return isOpening ? { acl, data } : { acl };
}

/** Why no server would accept what the edit writes. */
function findInvalidContent(edit: Edit, identity: Identity): string | null {
  if (edit.kind === 'delete') return null;
  const [path, sizeBytes] = [pathText(edit.path), REQUEST_BYTES + sizeOf(edit)];
  if (sizeBytes > JUTE_MAX_BUFFER_BYTES)
    return `${path} is too large: the request needs about ${sizeBytes} bytes, and the limit is ${JUTE_MAX_BUFFER_BYTES}.`;
  if (edit.kind === 'set') return null;
  return findAclProblem(path, edit.kind === 'create' ? edit.after.acl : edit.after, identity);
}

const NEEDS = {
  create: [Perms.CREATE, 'create children'],
  delete: [Perms.DELETE, 'delete children'],
  set: [Perms.WRITE, 'set the data'],
  setAcl: [Perms.ADMIN, 'set the ACL'],
} as const;

/** Why no ACL could allow the edit. */
function findImpossibility(
  { kind, path }: Edit,
  parent: Found | undefined,
  identity: Identity,
): string | null {
  if (kind === 'create' && parent?.access?.ephemeral === true)
    return `${pathText(path)} cannot be created, because its parent is ephemeral.`;
  if (kind === 'delete' && !identity.mayDelete)
    return 'This tab’s link does not let it delete znodes.';
  return null;
}

/** Why the ACL of the znode or its parent does not allow the edit. */
function findDenial(
  { kind, path }: Edit,
  found: Found | undefined,
  parent: Found | undefined,
  identity: Identity,
): string | null {
  const isOfParent = kind === 'create' || kind === 'delete';
  const access = (isOfParent ? parent : found)?.access;
  const [perms, action] = NEEDS[kind];
  // A hidden ACL may allow the edit, so it is not reported as a denial.
  if (!access || mayAllow(access.acl, perms, identity)) return null;
  return `The ACL of ${pathText(isOfParent ? parentPath(path) : path)} does not let this tab ${action}.`;
}
