/**
 * The identity of a room's history. One invite link can start several ensembles whose zxids look alike, so servers
 * link only to servers with the same identity. Pure.
 */

import type { Binding, Bindings } from './bindings.ts';
import type { MemberState } from './messages.ts';
import { voterSids } from './seats.ts';

/** 16 random bytes in hex. */
export type HistoryId = string;

/** Shared by all disks of a room that were created before histories had an identity. New histories never use it. */
export const LEGACY_HISTORY: HistoryId = '0'.repeat(32);

export interface History {
  readonly id: HistoryId;
  /** This browser started the history, and so may give out the voters' seats that were never used. */
  readonly isFounder: boolean;
  /** It was started by "Open a room". */
  readonly isOriginal?: boolean | undefined;
  /** A disk has data even if there never was a quorum, as after a restore. */
  readonly hasData?: boolean | undefined;
}

/** What one browser knows of its history. */
export type HistoryView = Pick<MemberState, 'servers' | 'history' | 'bindings' | 'membership'>;

export const isOlderBuild = ({ history }: HistoryView): boolean => history === undefined;

/** Older builds send no identity. Null for a tab that has not chosen a history yet. */
export const historyIdOf = ({ history }: HistoryView): HistoryId | null =>
  history === undefined ? LEGACY_HISTORY : (history?.id ?? null);

/**
 * Whether no server of that browser can have been part of a quorum. A browser stores a voter's disk before it links to
 * it, so one that knows less than a majority has no transactions.
 */
export function isBlank({ servers, history, bindings, membership }: HistoryView): boolean {
  if (bindings === undefined || membership !== undefined || history?.hasData === true) return false;
  return Object.keys(bindings).filter((sid) => Number(sid) <= servers).length <= servers / 2;
}

/** Orders histories so that everyone who is free to choose picks the same one. Negative if `one` comes first. */
export function compareHistories(one: HistoryView, other: HistoryView): number {
  const keyOf = (view: HistoryView): string =>
    `${Number(isBlank(view))}${Number(view.history?.isOriginal !== true)}${historyIdOf(view)}`;
  return Number(keyOf(one) > keyOf(other)) - Number(keyOf(one) < keyOf(other));
}

/** Whether the tab belongs to another history than ours. `ownSid` is our seat, if we have one. */
export function isForeign(ours: HistoryView, ownSid: number | null, theirs: MemberState): boolean {
  const [ourId, theirId] = [historyIdOf(ours), historyIdOf(theirs)];
  const { seat } = theirs;
  if (ourId === null || theirId === null) return false;
  if (ourId === theirId) return ourId === LEGACY_HISTORY && isLegacyFork(ours, ownSid, theirs);
  if (!isOlderBuild(theirs)) return true;
  return seat.kind === 'holding' && ours.bindings?.[seat.sid]?.diskId !== seat.diskId;
}

/** Histories without an identity can be told apart only if each has its own disk for the same voter. */
function isLegacyFork(ours: HistoryView, ownSid: number | null, theirs: MemberState): boolean {
  const { seat } = theirs;
  const held = seat.kind === 'holding' && seat.generation > 0 ? { [seat.sid]: seat } : {};
  const { shared, disputed } = compareVoters(ours, { ...held, ...theirs.bindings });
  return disputed.some((sid) => sid === ownSid || sid in held || shared.length === 0);
}

/**
 * Whether our disks, which have no identity, belong to that history. They do if an older build joined it: the history
 * then lists the same disks as we do, including those of our own seats.
 */
export function listsOurDisks(
  ours: HistoryView,
  heldSids: readonly number[],
  { bindings = {} }: HistoryView,
): boolean {
  const { shared, disputed } = compareVoters(ours, bindings);
  const isListed = (sid: number): boolean => sid > ours.servers || shared.includes(sid);
  return shared.length > 0 && disputed.length === 0 && heldSids.every(isListed);
}

/** The initial voters' seats for which both have the same disk, and those with two disks of one generation. */
function compareVoters(
  { servers, bindings = {} }: HistoryView,
  theirs: Bindings,
): { shared: number[]; disputed: number[] } {
  const sidsWhere = (test: (one: Binding, other: Binding) => boolean): number[] =>
    voterSids(servers).filter((sid) => {
      const [one, other] = [bindings[sid], theirs[sid]];
      return one !== undefined && other !== undefined && test(one, other);
    });
  return {
    shared: sidsWhere((one, other) => one.diskId === other.diskId),
    disputed: sidsWhere(
      (one, other) =>
        one.diskId !== other.diskId &&
        one.generation === other.generation &&
        (one.epoch === undefined || other.epoch === undefined),
    ),
  };
}
