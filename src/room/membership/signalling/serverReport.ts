/** Converts a server's status to and from the report that it sends to the other members of its room. Pure. */

import type { KnownStatus, ServerStatus } from '../../../core/ports/serverStatus.ts';
import type { PeerStatus } from '../../../core/quorum/runningPeer.ts';
import { type Epoch, epoch, SUSPECT_ZXID, type Zxid, zxid } from '../../../core/wire/ids.ts';
import type { ServerReport } from './messages.ts';

/** The status of a member's own server. */
export type OwnStatus = Omit<PeerStatus, 'sid' | 'servers'>;

/** `clientCount` is the number of seatless clients connected to the server. */
export const buildServerReport = (status: OwnStatus, clientCount: number): ServerReport =>
  ({
    state: status.state,
    serving: status.serving,
    readOnly: status.readOnly,
    zxid: hexOf(status.zxid),
    loggedZxid: hexOf(status.loggedZxid),
    epoch: hexOf(status.epoch),
    leader: status.leader === null ? undefined : Number(status.leader),
    clientCount,
    hasDiverged: status.hasDiverged,
    nextVoters: status.nextVoters?.map(Number),
  }) satisfies Record<keyof OwnStatus | keyof ServerReport, unknown>;

/** `report` is null while the server is stopped or absent. */
export const readStatus = (report: ServerReport | null): KnownStatus =>
  ({
    state: report?.state ?? null,
    serving: report?.serving ?? false,
    readOnly: report?.readOnly,
    hasDiverged: report?.hasDiverged,
    zxid: zxidOf(report?.zxid),
    loggedZxid: zxidOf(report?.loggedZxid),
    epoch: report?.epoch === undefined ? null : epoch(BigInt(`0x${report.epoch}`)),
  }) satisfies Record<keyof ServerStatus, unknown>;

const hexOf = (value: Zxid | Epoch): string => BigInt.asUintN(64, value).toString(16);

const zxidOf = (hex: string | undefined): Zxid | null =>
  hex === undefined ? null : zxid(BigInt.asIntN(64, BigInt(`0x${hex}`)));

/** Whether the server has lost its data, and casts no vote until it is synchronized. */
export const isAbstaining = (report: ServerReport | null): boolean =>
  report?.zxid === hexOf(SUSPECT_ZXID);
