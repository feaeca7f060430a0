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
  shape,
  variants,
  whole,
} from '../../../../core/wire/fieldCodec.ts';
import type { Edit } from '../change/change.ts';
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
  setAcl: { ...common, before: acl, after: acl, data: maybe(data) },
});

export const undoField = shape<Undo>({
  id: nonNegative,
  kind: oneOf('save', 'delete', 'acl', 'import'),
  description: anyText,
  change: listOf(edit, Infinity),
});
