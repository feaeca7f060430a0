/** The stored form of an Undo. IndexedDB holds bytes as they are, so it is not JSON. */

import type { ACL, Id } from '../../../../core/wire/dataRecords.ts';
import {
  anyText,
  type Field,
  flag,
  int64,
  listOf,
  maybe,
  nonNegative,
  nullable,
  oneOf,
  primitive,
  readOrNull,
  shape,
  variants,
  whole,
} from '../../../../core/wire/fieldCodec.ts';
import type { Edit } from '../change/change.ts';
import { hashOf, type Visible } from '../change/disclosure.ts';
import { hasExtraReaders } from '../subtree/permissions.ts';
import type { Content } from '../subtree/readZnodes.ts';
import type { Undo } from './undo.ts';

const bytes: Field<Uint8Array> = {
  ...primitive('bytes', (value) => value instanceof Uint8Array),
  // Copy a partial view, because the browser would store the whole underlying buffer.
  write: (value) => (value.length === value.buffer.byteLength ? value : value.slice()),
};
const data = nullable(bytes);
const id = shape<Id>({ scheme: anyText, id: anyText });
const acl = listOf(shape<ACL>({ perms: whole, id }), Infinity);
const content = shape<Content>({ data, acl, ephemeral: flag });
const nothing = primitive('null', (value) => value === null);
const visible = shape<Visible>({
  dataHash: maybe(bytes),
  children: maybe(listOf(anyText, Infinity)),
  mzxid: maybe(int64),
  pzxid: maybe(int64),
});
const common = {
  path: anyText,
  isOptional: maybe(flag),
  czxid: maybe(int64),
  ephemeralOwner: maybe(int64),
};

const edit = variants<'kind', Edit>('kind', {
  create: { ...common, before: nothing, after: content },
  delete: { ...common, before: content, after: nothing },
  set: { ...common, before: data, after: data, beforeAcl: maybe(acl), afterAcl: maybe(acl) },
  setAcl: {
    ...common,
    before: acl,
    after: acl,
    data: maybe(data),
    wasVisible: maybe(visible),
    mayShow: maybe(visible),
  },
});

/** Format 2 added `mayShow`, `atMs` and `isInterrupted`. A record of format 1 has no number. */
const FORMAT = 2;

const record = shape<Undo & { readonly format?: number | undefined }>({
  format: maybe(whole),
  id: nonNegative,
  kind: oneOf('save', 'delete', 'acl', 'import'),
  description: anyText,
  change: listOf(edit, Infinity),
  atMs: maybe(nonNegative),
  isInterrupted: maybe(flag),
});

export const writeUndo = (undo: Undo): unknown => record.write({ ...undo, format: FORMAT });

/** Null if the record is damaged. */
export function readUndo(stored: unknown): Undo | null {
  const undo = readOrNull(record, stored);
  if (undo === null || undo.format !== undefined) return undo;
  return { ...undo, change: undo.change.map(addMayShow) };
}

/** Format 1 has the data that was visible only for an import, and never the children. */
function addMayShow(old: Edit): Edit {
  if (old.kind !== 'setAcl' || !hasExtraReaders(old.after, old.before)) return old;
  const mayShow = old.data === undefined ? {} : { dataHash: hashOf(old.data) };
  return { ...old, data: undefined, mayShow };
}
