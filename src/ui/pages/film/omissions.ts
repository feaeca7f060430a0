/** What a room's saved past lacks. Pure. */

import { LISTED_TXN_COUNT, REPLAYABLE_TXN_COUNT } from '../../../events/recording/index.ts';
import type { Timeline } from '../../../events/model/index.ts';

export function listOmissions({ inheritance }: Timeline, hasValues: boolean): readonly string[] {
  const { joinMs = -Infinity, thinnedUntilMs = -Infinity, lacksOlderTxns } = inheritance ?? {};
  return [
    ...(joinMs > -Infinity ? ['It starts after the ensemble did.'] : []),
    ...(lacksOlderTxns === true
      ? [`It lacks older writes: it lists at most the last ${LISTED_TXN_COUNT}.`]
      : []),
    ...(thinnedUntilMs > -Infinity
      ? [`At most the last ${REPLAYABLE_TXN_COUNT} writes have a replay.`]
      : []),
    hasValues
      ? 'It has pings only around faults, and only the start of a long value.'
      : 'It has no pings, znode values or ACLs, except for the pings around faults.',
  ];
}
