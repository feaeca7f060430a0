/** Finds the zxid that a copy of a room's data for the lab must at least reach. Pure. */

import { MAX_ZXID } from '../../../inspect/runs/truncateDataDirectory.ts';
import type { Member } from '../../../room/membership/admin.ts';
import type { Zxid } from '../../../core/wire/ids.ts';

/** The last zxid known to be committed. While no server is serving, it is the last zxid that any server has logged. */
export function committedZxid(members: readonly Member[]): Zxid {
  const serving = members.filter((member) => member.serving);
  const known = serving.length > 0 ? serving.map(({ zxid }) => zxid) : members.map(newestOf);
  return known.reduce<Zxid | null>((last, each) => later(last, each), null) ?? MAX_ZXID;
}

const newestOf = ({ zxid, loggedZxid }: Member): Zxid | null => later(zxid, loggedZxid);

function later(one: Zxid | null, other: Zxid | null): Zxid | null {
  if (one === null || other === null) return one ?? other;
  return one > other ? one : other;
}
