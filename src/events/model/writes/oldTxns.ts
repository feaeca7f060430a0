/** Bounds what the model remembers of transactions. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';

const KEPT_OLD_COUNT = 1_000;

/** Drops what is known of transactions whose events are gone. The latest of them stay, since the log view may show them. */
export function forgetOldTxns(known: Map<Zxid, unknown>, oldest: Zxid): void {
  const old = [...known.keys()].filter((zxid) => zxid < oldest);
  for (const zxid of old.slice(0, -KEPT_OLD_COUNT)) known.delete(zxid);
}
