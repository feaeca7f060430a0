/**
 * Every exception that the seat rules make for older versions. An _older build_ is one from before 1.0.0: it has no
 * history identity, and neither asks for grants nor gives any. The rooms that it started share one _legacy_ identity.
 * Pure.
 */

import { majorityOf } from '../../../events/membership.ts';
import {
  type Application,
  type Claim,
  isSeated,
  type MemberState,
  seatSid,
} from '../signalling/messages.ts';
import {
  acceptDisk,
  type Binding,
  type Bindings,
  filterBindings,
  FOUNDING_EPOCH,
  type RoomRecord,
} from './bindings.ts';
import type { History, HistoryId, HistoryView } from './history.ts';
import type { RosterEntry } from './rosterEntry.ts';
import { activeMembers, holdsVote, type RosterView } from './rosterView.ts';
import type { StoredDisk } from './seatDisks.ts';
import { voterSids } from './seats.ts';

/** Shared by all disks of a room that were created before histories had an identity. New histories never use it. */
export const LEGACY_HISTORY: HistoryId = '0'.repeat(32);

const isOlderBuild = ({ history }: HistoryView): boolean => history === undefined;

export const isLegacy = ({ history }: HistoryView): boolean => history?.id === LEGACY_HISTORY;

/** Null for a tab that has not chosen a history yet. */
export const historyIdOf = ({ history }: HistoryView): HistoryId | null =>
  history === undefined ? LEGACY_HISTORY : (history?.id ?? null);

export const historyOfServer = ({ history }: MemberState): History =>
  history ?? { id: LEGACY_HISTORY, isFounder: false };

export const historyOfDisk = ({ history }: StoredDisk): HistoryId => history ?? LEGACY_HISTORY;

/** Changes when a browser moves to another history, even from one legacy history to another. */
export const historyKey = (record: RoomRecord): string =>
  `${record.history?.id} ${isLegacy(record) ? (record.discarded?.length ?? 0) : ''}`;

/** An older build may belong to any history. */
export const areDifferentHistories = (one: HistoryView, other: HistoryView): boolean =>
  ![one, other].some(isOlderBuild) && historyIdOf(one) !== historyIdOf(other);

type Abilities = Pick<MemberState, 'canReconfigure'>;

export const cannotReconfigure = ({ canReconfigure }: Abilities): boolean =>
  canReconfigure !== true;

/** A build that would keep voting with the initial voters gets no seat in a reconfigured room. */
export const isLockedOut = ({ isDynamic }: RosterView, build: Abilities): boolean =>
  isDynamic && cannotReconfigure(build);

const hasOlderVoter = (view: RosterView): boolean =>
  activeMembers(view).some(({ state }) => isOlderBuild(state) && holdsVote(view, state.seat));

/** While an older build votes in a legacy room, tabs take seats as it does. */
export const followsOldRules = (view: RosterView): boolean => isLegacy(view) && hasOlderVoter(view);

/** Older builds promoted observers without a grant, so their records cannot tell which seats may have voted. */
export const mayHavePromotedWithoutGrant = (view: RosterView): boolean =>
  isLegacy(view) && view.isDynamic;

/** Version 1.0.0 stores the grant of a reused seat, but cannot make one. Older builds can do neither. */
export const preventsReuse = (view: RosterView, leader: RosterEntry): boolean =>
  leader.state.boundObservers === undefined || hasOlderVoter(view);

/** Older builds report only which voters' seats are bound, not to which disks. */
export const isReportedBound = (view: RosterView, sid: number): boolean =>
  activeMembers(view).some(({ state }) => state.boundVoters?.includes(sid));

/** An older build does not apply. It takes the seat as soon as nobody objects to its claim. */
export function impliedApplication({ state, freshClaim }: RosterEntry): Application | undefined {
  if (!isOlderBuild(state)) return undefined;
  if (state.seat.kind !== 'holding' || state.seat.diskId !== freshClaim?.diskId) return undefined;
  return freshClaim.takeover ? 'takeover' : 'unused';
}

/** Whether the claimer would start a new disk without waiting for the grant that our history requires. */
export const wouldSkipGrant = (
  view: RosterView,
  claimer: MemberState | undefined,
  { fresh }: Claim,
): boolean =>
  claimer !== undefined && isOlderBuild(claimer) && fresh && isSeated(view.seat) && !isLegacy(view);

/** Older builds stored a takeover even if it never got any data, so only a grant replaces a disk by hearsay. */
export const withoutUngrantedTakeovers = (view: RosterView, reported: Bindings): Bindings =>
  filterBindings(reported, (sid, { epoch }) => epoch !== undefined || !(sid in view.bindings));

/** Whether it is an older build in another disk's seat. Its voters may then be those of another history. */
export function runsOnOtherDisk({ bindings }: RosterView, state: MemberState): boolean {
  const { seat } = state;
  return (
    isOlderBuild(state) &&
    seat.kind !== 'none' &&
    (bindings[seat.sid] ?? seat).diskId !== seat.diskId
  );
}

/** An older observer cannot name its history, so the members pass its binding on like a grant. */
export const observerEpoch = (view: RosterView, state: MemberState): Pick<Binding, 'epoch'> =>
  isOlderBuild(state) && !isLegacy(view) ? { epoch: FOUNDING_EPOCH } : {};

/** In a legacy room, a later generation takes a seat without a grant. */
export function seatByOldRules(view: RosterView, state: MemberState): Bindings {
  if (!isLegacy(view) || !isSeated(state.seat)) return {};
  const { sid, diskId, generation } = state.seat;
  const bound = view.bindings[sid];
  const applies = isOlderBuild(state) || bound?.epoch === undefined;
  return applies && generation > (bound?.generation ?? 0)
    ? { [sid]: { ...bound, diskId, generation } }
    : {};
}

/** Whether the member's disks are of another history than ours. Null if the identities can tell. */
export function isForeignByDisks(
  view: RosterView,
  { state, freshClaim }: RosterEntry,
): boolean | null {
  const { seat } = state;
  const isNewcomer = seat.kind !== 'none' && seat.diskId === freshClaim?.diskId;
  if (isOlderBuild(state) && isNewcomer) return false;
  if (isLegacy(view) && historyIdOf(state) === LEGACY_HISTORY)
    return isLegacyFork(view, seatSid(view.seat), state);
  if (!isOlderBuild(state)) return null;
  return seat.kind === 'holding' && view.bindings[seat.sid]?.diskId !== seat.diskId;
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
  theirs: HistoryView,
): boolean {
  if (historyIdOf(theirs) === LEGACY_HISTORY) return false;
  const { shared, disputed } = compareVoters(ours, theirs.bindings ?? {});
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

/** Gives the record of an older build its history. */
export function migrateRecord(
  record: RoomRecord,
  disks: ReadonlyMap<number, StoredDisk>,
): RoomRecord {
  if (record.history !== undefined) return record;
  const id =
    [...disks.values()].find(({ history }) => history !== undefined)?.history ?? LEGACY_HISTORY;
  const voters = [...disks].filter(
    ([sid, { diskId }]) => sid <= record.servers && record.bindings[sid]?.diskId === diskId,
  );
  // A browser with a majority of the disks was part of every quorum, so it knows which seats were used.
  const isFounder = id === LEGACY_HISTORY && voters.length >= majorityOf(record.servers);
  return [...disks].reduce<RoomRecord>((next, [sid, { diskId }]) => acceptDisk(next, sid, diskId), {
    ...record,
    history: { id, isFounder },
  });
}
