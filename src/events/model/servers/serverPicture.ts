/** The state of one server, and how each of its own events changes it. */

import type {
  ElectionEvent,
  PeerEvent,
  StorageEvent,
  TxnEvent,
  VoteView,
  ZabEvent,
  ZabState,
} from '../../../core/ports/probe.ts';
import type { Epoch, Zxid } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import { type BallotBox, EMPTY_BOX } from '../elections/ballotBox.ts';
import { type RoleFacts, roleFactsAfter } from './roleFacts.ts';

export interface FinalizeWait {
  readonly sinceMs: number;
  readonly waitMs: number;
}

export interface ServerPicture {
  /** Null unless the server is known to be running. */
  state: ServerState | null;
  zab: ZabState | null;
  /** When `state` or `serving` last changed, by the server's own clock. */
  roleChangedMs: number;
  /** True if the server has neither served nor lost a leader since it started. */
  hasJustStarted: boolean;
  serving: boolean;
  /** True if the server has no leader and answers only reads. */
  readOnly: boolean;
  /** True if a digest mismatch with the leader has been found since the server last loaded its tree. */
  hasDiverged: boolean;
  epoch: Epoch | null;
  /** The last applied transaction. */
  zxid: Zxid | null;
  /** The last transaction on disk. */
  loggedZxid: Zxid | null;
  round: bigint;
  /** The server's current vote, or null outside an election. */
  vote: VoteView | null;
  box: BallotBox;
  /** The server's ballot box at the end of its last election. */
  finalBox: BallotBox;
  finalizeWait: FinalizeWait | null;
  /**
   * Details of the server's current role. Null if this page missed the start of that role, or any
   * of the server's later events.
   */
  role: RoleFacts | null;
  /** The server is silent or has no working link left, so this picture of it may be outdated. */
  isOutOfReach: boolean;
}

export const unknownServer = (): ServerPicture => ({
  state: null,
  zab: null,
  roleChangedMs: -Infinity,
  hasJustStarted: false,
  serving: false,
  readOnly: false,
  hasDiverged: false,
  epoch: null,
  zxid: null,
  loggedZxid: null,
  round: 0n,
  vote: null,
  box: EMPTY_BOX,
  finalBox: EMPTY_BOX,
  finalizeWait: null,
  role: null,
  isOutOfReach: false,
});

/** Counts the received votes that agree with the server's own vote. Observers' notifications do not count. */
export function tally({ vote, box }: ServerPicture, voters: readonly number[]): number {
  if (vote === null) return 0;
  return voters.filter((voter) => box.ballots.get(voter) === Number(vote.leader)).length;
}

export function endElection(server: ServerPicture): void {
  server.vote = null;
  server.finalizeWait = null;
  if (server.box.ballots.size > 0) server.finalBox = server.box;
  server.box = EMPTY_BOX;
}

export function readPeer(server: ServerPicture, event: PeerEvent, timeMs: number): void {
  server.role = roleFactsAfter(server.role, event);
  if (event.type === 'state' || event.type === 'serving') server.roleChangedMs = timeMs;
  switch (event.type) {
    case 'state':
      server.state = event.state;
      endElection(server);
      // A change of state ends read-only mode, unless an election merely restarts with a new
      // configuration.
      if (event.cause.kind !== 'reconfigured') server.readOnly = false;
      if (event.state !== 'LOOKING') return;
      server.serving = false;
      server.hasJustStarted = event.cause.kind === 'started';
      return;
    case 'zabState':
      server.zab = event.state;
      return;
    case 'serving':
      server.serving = event.serving;
      if (event.serving) server.hasJustStarted = false;
      server.readOnly = event.readOnly === true;
      return;
    case 'membership':
    case 'stopped':
    case 'warning':
    case 'logged':
      return;
  }
}

export function readElection(
  server: ServerPicture,
  sid: number,
  event: ElectionEvent,
  timeMs: number,
): void {
  switch (event.type) {
    case 'roundStarted':
      server.state = 'LOOKING';
      server.round = event.round;
      server.vote = event.vote;
      // A server first votes for itself, with the last transaction on its disk.
      if (event.vote.leader === BigInt(sid)) server.zxid = server.loggedZxid = event.vote.zxid;
      server.finalizeWait = null;
      return;
    case 'roundAdopted':
      server.round = event.round;
      server.finalizeWait = null;
      return;
    case 'voteChanged':
      server.vote = event.vote;
      server.finalizeWait = null;
      return;
    case 'quorumOfVotes':
      server.finalizeWait = { sinceMs: timeMs, waitMs: event.finalizeWaitMs };
      return;
    case 'decided':
      server.role = roleFactsAfter(server.role, event);
      endElection(server);
      return;
    case 'notificationReceived':
    case 'notificationSent':
    case 'timedOut':
    case 'notReached':
    case 'ignored':
      return;
  }
}

export function readZab(server: ServerPicture, event: ZabEvent): void {
  server.role = roleFactsAfter(server.role, event);
  if (event.type === 'established') server.epoch = event.epoch;
  if (event.type === 'upToDate') {
    server.epoch = event.epoch;
    server.zxid = event.zxid;
  }
}

export function readTxn(server: ServerPicture, event: TxnEvent): void {
  if (event.type === 'applied') server.zxid = event.zxid;
  if (event.type === 'flushed') server.loggedZxid = event.zxid;
}

export function readStorage(server: ServerPicture, event: StorageEvent): void {
  switch (event.type) {
    case 'loaded':
    case 'truncated':
    case 'snapshotInstalled':
      server.zxid = event.zxid;
      server.loggedZxid = event.zxid;
      if (event.type !== 'truncated') server.hasDiverged = false;
      return;
    case 'digestMismatch':
      server.hasDiverged = true;
      return;
    case 'epochWritten':
      if (event.file === 'currentEpoch') server.epoch = event.epoch;
      return;
    default:
      return;
  }
}
