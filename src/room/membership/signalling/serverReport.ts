/** Builds the status report that a server sends to the other tabs of its room. Pure. */

import type { PeerStatus } from '../../../core/quorum/runningPeer.ts';
import { type Epoch, SUSPECT_ZXID, type Zxid } from '../../../core/wire/ids.ts';
import type { ServerReport } from './messages.ts';

/** `clientCount` is the number of seatless clients connected to the server. */
export const buildServerReport = (
  {
    state,
    serving,
    readOnly,
    zxid,
    loggedZxid,
    epoch,
    leader,
    hasDiverged,
    nextVoters,
  }: Omit<PeerStatus, 'sid' | 'servers'>,
  clientCount: number,
): ServerReport => ({
  state,
  serving,
  readOnly,
  zxid: hexOf(zxid),
  loggedZxid: hexOf(loggedZxid),
  epoch: hexOf(epoch),
  leader: leader === null ? undefined : Number(leader),
  clientCount,
  hasDiverged,
  nextVoters: nextVoters?.map(Number),
});

const hexOf = (value: Zxid | Epoch): string => BigInt.asUintN(64, value).toString(16);

/** Whether the server has lost its data, and casts no vote until it is synchronized. */
export const isAbstaining = (report: ServerReport | null): boolean =>
  report?.zxid === hexOf(SUSPECT_ZXID);
