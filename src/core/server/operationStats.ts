/** How each operation appears in a server's statistics. */

import type { ServerMetrics } from '../base/serverMetrics.ts';
import { OpCode } from '../wire/opCodes.ts';

type Counters = ServerMetrics['counters'];

/** The name that `cons` prints as `lop`, and the counter in `mntr`. */
const OPERATIONS = new Map<number, readonly [lastOp: string, counter: keyof Counters]>([
  [OpCode.ping, ['PING', 'op_count_ping']],
  [OpCode.createSession, ['SESS', 'op_count_create_session']],
  [OpCode.multi, ['MULT', 'op_count_multi']],
  [OpCode.multiRead, ['MLTR', 'op_count_multi_read']],
  [OpCode.create, ['CREA', 'op_count_create']],
  [OpCode.create2, ['CREA', 'op_count_create']],
  [OpCode.createTTL, ['CREA', 'op_count_create']],
  [OpCode.createContainer, ['CREA', 'op_count_create']],
  [OpCode.delete, ['DELE', 'op_count_delete']],
  [OpCode.deleteContainer, ['DELE', 'op_count_delete']],
  [OpCode.setData, ['SETD', 'op_count_set_data']],
  [OpCode.reconfig, ['RECO', 'op_count_reconfig']],
  [OpCode.setACL, ['SETA', 'op_count_set_acl']],
  [OpCode.closeSession, ['CLOS', 'op_count_close_session']],
  [OpCode.sync, ['SYNC', 'op_count_sync']],
  [OpCode.exists, ['EXIS', 'op_count_exists']],
  [OpCode.getData, ['GETD', 'op_count_get_data']],
  [OpCode.setWatches, ['SETW', 'op_count_set_watches']],
  [OpCode.setWatches2, ['STW2', 'op_count_set_watches']],
  [OpCode.addWatch, ['ADDW', 'op_count_add_watch']],
  [OpCode.getACL, ['GETA', 'op_count_get_acl']],
  [OpCode.getChildren, ['GETC', 'op_count_get_children']],
  [OpCode.getChildren2, ['GETC', 'op_count_get_children']],
  [OpCode.getAllChildrenNumber, ['GETACN', 'op_count_get_all_children_number']],
  [OpCode.checkWatches, ['CHKW', 'op_count_check_watches']],
  [OpCode.removeWatches, ['REMW', 'op_count_remove_watches']],
  [OpCode.whoAmI, ['HOMI', 'op_count_who_am_i']],
  [OpCode.getEphemerals, ['GETE', 'op_count_get_ephemerals']],
]);

export const lastOpOf = (type: number): string => OPERATIONS.get(type)?.[0] ?? 'NA';

export function countOperation(counters: Counters, type: number): void {
  const counter = OPERATIONS.get(type)?.[1];
  if (counter === undefined) return;
  counters[counter] += 1;
  counters.op_count_total += 1;
}
