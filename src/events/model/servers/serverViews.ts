/**
 * Derives every server's state at one moment, or its last known state if the server is silent. The input is an
 * `EnsemblePicture`, so it works for both rooms and simulations. Pure.
 */

import type { SeatView } from '../../../core/ports/probe.ts';
import type { Membership } from '../../recording/membership.ts';
import type { Standing } from './membershipTracker.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import { counterOf, type Epoch, type Zxid } from '../../../core/wire/ids.ts';
import type { EnsemblePicture } from './ensemblePicture.ts';
import type { ServerPicture } from './serverPicture.ts';
import { findHalt, type Halt } from '../../recording/recordedFaults.ts';
import type { ReportedTimeout } from './timeouts.ts';

export interface ServerView {
  readonly sid: number;
  readonly isSelf: boolean;
  /** `participant` if the server is a voter in the active configuration. */
  readonly kind: SeatView['kind'];
  readonly standing: Standing;
  /** A guest's observer that may only watch. The diagram has no card for it. */
  readonly isSpectator: boolean;
  /** How the reconfiguration in flight changes this server's vote. */
  readonly change: 'gainsVote' | 'losesVote' | null;
  /** The membership as this server knows it, which may be outdated. */
  readonly knownMembership: Membership;
  readonly presence: SeatView['presence'];
  readonly disk: SeatView['disk'];
  /** The fault that was injected into its process in a room. */
  readonly halt: Halt | null;
  /** True if this tab does not currently hear the server, so its zxids and votes may be outdated. */
  readonly isLastKnown: boolean;
  /** True if the server is running but has not read its disk yet. */
  readonly isLoading: boolean;
  /** Null while the server is stopped or unreachable. */
  readonly state: ServerState | null;
  /** The last known state of a server that is silent, cut off or halted. */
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

/**
 * Whether the server serves clients. The room's report lags behind an election, so it is used only if some of the
 * server's own events are missing.
 */
export function isServing(
  { sid, state, picture }: ServerView,
  { seats }: EnsemblePicture,
): boolean {
  if (picture !== null && (picture.serving || picture.role !== null)) return picture.serving;
  const seat = seats.get(sid);
  return seat?.serving === true && seat.state === state;
}

/** Whether the server is running in read-only mode. */
export const isReadOnly = (server: ServerView, { seats }: EnsemblePicture): boolean =>
  server.state === 'LOOKING' &&
  (server.picture?.readOnly === true || seats.get(server.sid)?.readOnly === true);

/**
 * Returns the timeout at which a learner will give up on a leader that it no longer hears. Returns
 * null if the learner still hears its leader.
 */
export function findLeaderTimeout(
  { sid, state }: ServerView,
  servers: readonly ServerView[],
  picture: EnsemblePicture,
  { self }: Viewpoint,
): ReportedTimeout | null {
  const master = servers.find((each) => each.sid === picture.timeouts.masterOf(sid));
  if (master === undefined || (state !== 'FOLLOWING' && state !== 'OBSERVING')) return null;
  const isHeld = picture.links.cable(master.sid, sid) === 'held';
  const isMute = master.halt === 'frozen' || master.halt === 'poweredOff';
  const isTabSilent =
    isMute || (self !== 0 && !isHeld && picture.links.between(master.sid, sid)?.state === 'silent');
  // A late keep-alive alone starts no countdown, since the leader's page may only be busy.
  const isSilent = isHeld || isMute || picture.muted.has(master.sid);
  return isSilent ? picture.timeouts.ofLearner(sid, isTabSilent) : null;
}

function serverView(picture: EnsemblePicture, sid: number, isSelf: boolean): ServerView {
  const seat = picture.seats.get(sid);
  const server = picture.servers.get(sid) ?? null;
  const presence = presenceOf(picture, sid, seat, server);
  const halt = findHalt(picture.faults, sid);
  const isReachable = halt === null && (isSelf || presence === 'here');
  const state = server?.state ?? seat?.state ?? null;
  const isLost = presence === 'silent' || presence === 'cutOff';
  const standing = picture.members.standingOf(sid);
  const isVoter = standing === 'voter';
  const isLoading = isReachable && seat?.isLoading === true && (server?.state ?? null) === null;
  // A server reports epoch 0 until it has read its disk.
  const reportedEpoch = seat?.isLoading === true ? null : realEpoch(seat?.epoch);
  const willVote = picture.membership.next?.isVoter(sid) ?? isVoter;
  return {
    sid,
    isSelf,
    kind: isVoter ? 'participant' : 'observer',
    standing,
    isSpectator: seat?.isWatcher === true && !isVoter && !willVote,
    change: willVote === isVoter ? null : willVote ? 'gainsVote' : 'losesVote',
    knownMembership: picture.members.knownTo(sid),
    presence,
    halt,
    isLastKnown: picture.isLastKnown(sid),
    isLoading,
    disk: seat?.disk ?? 'none',
    state: isReachable ? state : null,
    lastState: halt !== null || (isLost && !isSelf) ? state : null,
    epoch: isLoading ? null : newest(realEpoch(server?.epoch), reportedEpoch),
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

/** A server with an empty disk has epoch -1. */
const realEpoch = (epoch: Epoch | null = null): Epoch | null =>
  epoch !== null && epoch < 0n ? null : epoch;

function newest<Id extends bigint>(...ids: readonly (Id | null | undefined)[]): Id | null {
  let best: Id | null = null;
  for (const id of ids)
    if (id !== null && id !== undefined && (best === null || id > best)) best = id;
  return best;
}
