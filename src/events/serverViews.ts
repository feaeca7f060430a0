/**
 * Derives every server's state at one moment, or its last known state if the server is silent. The input is an
 * `EnsemblePicture`, so it works for both rooms and simulations. Pure.
 */

import type { SeatView } from '../core/ports/probe.ts';
import type { Membership } from './membership.ts';
import type { Standing } from './membershipTracker.ts';
import type { ServerState } from '../core/wire/serverStates.ts';
import { counterOf, type Epoch, type Zxid } from '../core/wire/ids.ts';
import type { EnsemblePicture, ServerPicture } from './ensemblePicture.ts';

export interface ServerView {
  readonly sid: number;
  readonly isSelf: boolean;
  /** `participant` for an active voter. */
  readonly kind: SeatView['kind'];
  readonly standing: Standing;
  /** What the change in flight does to its vote. */
  readonly change: 'gainsVote' | 'losesVote' | null;
  /** The membership as this server knows it, which may be outdated. */
  readonly knownMembership: Membership;
  readonly presence: SeatView['presence'];
  readonly disk: SeatView['disk'];
  /** Null while the server is stopped or unreachable. */
  readonly state: ServerState | null;
  /** The last known state of a server that is silent or cut off. */
  readonly lastState: ServerState | null;
  readonly epoch: Epoch | null;
  /** The newest saved transaction. The start of an epoch does not count as one. */
  readonly saved: Zxid | null;
  /** The newest transaction that the server knows to be committed. */
  readonly applied: Zxid | null;
  /** The state derived from the server's own events. Null while it is unreachable. */
  readonly picture: ServerPicture | null;
}

interface Viewpoint {
  /** The id of the viewing page's own server. */
  readonly self: number;
}

/** Returns a view of each active or proposed voter, present or not, and of every other known server, in order of id. */
export function serverViews(picture: EnsemblePicture, { self }: Viewpoint): readonly ServerView[] {
  const { membership, seats, servers } = picture;
  return [...new Set([...membership.allVoters, ...seats.keys(), ...servers.keys()])]
    .sort((a, b) => a - b)
    .map((sid) => serverView(picture, sid, sid === self));
}

/** Whether the server is running in read-only mode. */
export const isReadOnly = (server: ServerView, { seats }: EnsemblePicture): boolean =>
  server.state === 'LOOKING' &&
  (server.picture?.readOnly === true || seats.get(server.sid)?.readOnly === true);

function serverView(picture: EnsemblePicture, sid: number, isSelf: boolean): ServerView {
  const seat = picture.seats.get(sid);
  const server = picture.servers.get(sid) ?? null;
  const presence = presenceOf(picture, sid, seat, server);
  const isReachable = isSelf || presence === 'here';
  const state = server?.state ?? seat?.state ?? null;
  const isLost = presence === 'silent' || presence === 'cutOff';
  const standing = picture.members.standingOf(sid);
  const isVoter = standing === 'voter';
  const willVote = picture.membership.next?.isVoter(sid) ?? isVoter;
  return {
    sid,
    isSelf,
    kind: isVoter ? 'participant' : 'observer',
    standing,
    change: willVote === isVoter ? null : willVote ? 'gainsVote' : 'losesVote',
    knownMembership: picture.members.knownTo(sid),
    presence,
    disk: seat?.disk ?? 'none',
    state: isReachable ? state : null,
    lastState: isLost && !isSelf ? state : null,
    epoch: newest(server?.epoch, seat?.epoch),
    saved: newest(
      txnZxid(server?.loggedZxid),
      txnZxid(seat?.loggedZxid),
      txnZxid(server?.zxid),
      txnZxid(seat?.zxid),
    ),
    applied: newest(txnZxid(server?.zxid), txnZxid(seat?.zxid)),
    picture: isReachable ? server : null,
  };
}

function presenceOf(
  picture: EnsemblePicture,
  sid: number,
  seat: SeatView | undefined,
  server: ServerPicture | null,
): SeatView['presence'] {
  if (server?.isOutOfReach === true) return seat?.presence === 'cutOff' ? 'cutOff' : 'silent';
  if (seat !== undefined) return seat.presence;
  return picture.gone.get(sid) ?? (server === null ? 'absent' : 'here');
}

/** Returns null unless the zxid belongs to a transaction. A new leader's zxid has counter 0 until the first write. */
const txnZxid = (zxid: Zxid | null | undefined): Zxid | null =>
  zxid === null || zxid === undefined || zxid < 0n || counterOf(zxid) === 0n ? null : zxid;

function newest<Id extends bigint>(...ids: readonly (Id | null | undefined)[]): Id | null {
  let best: Id | null = null;
  for (const id of ids)
    if (id !== null && id !== undefined && (best === null || id > best)) best = id;
  return best;
}
