/** Parses access control lists in the form that ZooKeeper's command line uses. Pure. */

import { type ACL, Perms } from '../../core/wire/dataRecords.ts';

export const PERMISSIONS = [
  { letter: 'c', bit: Perms.CREATE, meaning: 'create children' },
  { letter: 'd', bit: Perms.DELETE, meaning: 'delete children' },
  { letter: 'r', bit: Perms.READ, meaning: 'read' },
  { letter: 'w', bit: Perms.WRITE, meaning: 'write' },
  { letter: 'a', bit: Perms.ADMIN, meaning: 'change this list' },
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
