/** Bounds what the model remembers of transactions. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';

const KEPT_OLD_COUNT = 1_000;

/**
 * Forgets the transactions before `oldest`, whose events are gone. Keeps the newest `KEPT_OLD_COUNT` of them for the
 * log view.
 */
export function forgetOldTxns(known: Map<Zxid, unknown>, oldest: Zxid): void {
  const old = [...known.keys()].filter((zxid) => zxid < oldest);
  for (const zxid of old.slice(0, -KEPT_OLD_COUNT)) known.delete(zxid);
}
