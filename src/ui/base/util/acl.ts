/** Parses access control lists in the form that ZooKeeper's command line uses. */

import { type ACL, Perms } from '../../../core/wire/dataRecords.ts';

export const PERMISSIONS = [
  { letter: 'c', bit: Perms.CREATE, name: 'Create', meaning: 'Create children' },
  { letter: 'd', bit: Perms.DELETE, name: 'Delete', meaning: 'Delete children' },
  { letter: 'r', bit: Perms.READ, name: 'Read', meaning: 'Read the data and list the children' },
  { letter: 'w', bit: Perms.WRITE, name: 'Write', meaning: 'Set the data' },
  { letter: 'a', bit: Perms.ADMIN, name: 'Admin', meaning: 'Set the ACL' },
] as const;

/** The permission bits for `letters`. Unknown letters are passed to `unknown` and left out. */
function permsOf(letters: string, unknown: (letter: string) => void): number {
  let perms = 0;
  for (const letter of letters) {
    const found = PERMISSIONS.find((permission) => permission.letter === letter);
    if (found === undefined) unknown(letter);
    else perms |= found.bit;
  }
  return perms;
}

/** Parses `scheme:id:perms`, where the id may contain colons. Null for any other form. */
export function parseAcl(text: string, unknown: (letter: string) => void): ACL | null {
  const first = text.indexOf(':');
  const last = text.lastIndexOf(':');
  if (first < 0 || first === last) return null;
  return {
    perms: permsOf(text.slice(last + 1), unknown),
    id: { scheme: text.slice(0, first), id: text.slice(first + 1, last) },
  };
}
