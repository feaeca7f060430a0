/** Formats zxids in hexadecimal, as in ZooKeeper's logs: `0x200000006` is the sixth transaction of epoch 2. Pure. */

import { SUSPECT_ZXID, type Zxid, zxidToString } from '../../../core/wire/ids.ts';

/**
 * Formats a zxid. A server that has lost its data advertises -1, which is shown in words because it is unreadable in
 * hexadecimal.
 */
export const zxidText = (zxid: Zxid): string =>
  zxid === SUSPECT_ZXID ? 'none (empty disk)' : zxidToString(zxid);

/** The zxid in hexadecimal with all 16 digits. */
export const formatPaddedZxid = (zxid: Zxid): string =>
  `0x${BigInt.asUintN(64, zxid).toString(16).padStart(16, '0')}`;
