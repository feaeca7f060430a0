/** Tells whether another tab has our history, also if either of us has disks from before identities. Pure. */

import type { Binding, Bindings } from './bindings.ts';
import { historyIdOf, type HistoryView, isOlderBuild, LEGACY_HISTORY } from './history.ts';
import type { MemberState } from '../signalling/messages.ts';
import { voterSids } from './seats.ts';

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
