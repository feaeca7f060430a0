/** The one piece of advice that the dialog gives before a change of a room's voters. Pure. */

import type { MembershipCommand } from '../../../core/ports/command.ts';
import { majorityOf } from '../../../events/recording/index.ts';
import { counted, serverList } from '../../../events/narration/index.ts';
import type { VoterChangePreview } from '../../../room/membership/seats/voterChange.ts';
import { listAbsentGuests, type OwnedSeat } from '../../snapshot/seatOwners.ts';
import { findSuccessor } from './voterChanges.ts';

export interface VoterChangeAdvice {
  readonly text: string;
  /** True if, after the change, this browser could no longer keep the room going alone. */
  readonly isWarning?: boolean;
  /** A better change, which the dialog offers instead. */
  readonly alternative?: { readonly label: string; readonly command: MembershipCommand };
}

type Adviser = (
  preview: VoterChangePreview,
  seats: readonly OwnedSeat[],
) => VoterChangeAdvice | null;

/** Returns the first advice that applies, or null if there is none. */
export const adviseVoterChange: Adviser = (preview, seats) => {
  const risk = describeRisk(preview);
  const warning = warnOfLostMajority(preview, seats);
  const replacement = recommendReplacement(preview, seats);
  if (warning === null)
    return replacement ?? explainRemoval(preview, seats) ?? (risk === null ? null : { text: risk });
  // Offer a replacement as the way out. Both kinds keep the number of voters, and neither takes a
  // voter from this browser.
  const wayOut = replacement ?? recommendOwnSuccessor(preview, seats);
  return wayOut === null
    ? warning
    : { ...warning, ...wayOut, text: `${warning.text} ${wayOut.text}` };
};

const warnOfLostMajority: Adviser = ({ before, after }, seats) => {
  const listOwned = (voters: readonly number[], wanted: OwnedSeat['owner']): readonly number[] =>
    voters.filter((voter) => seats.some(({ sid, owner }) => sid === voter && owner === wanted));
  const ownCount = listOwned(after.voters, 'thisBrowser').length;
  const hasMajority = listOwned(before.voters, 'thisBrowser').length >= before.quorumSize;
  if (!hasMajority || ownCount >= after.quorumSize) return null;
  const reason = `This browser would have only ${ownCount} of the ${after.voters.length} voters, and a quorum needs ${after.quorumSize}.`;
  const unused = listOwned(after.voters, 'nobody');
  const text =
    ownCount + unused.length < after.quorumSize
      ? `If the guests leave, this room stops for good. ${reason}`
      : `${reason} Open ${serverList(unused)} in this browser first, or the room may come to depend on its guests.`;
  return { text, isWarning: true };
};

const recommendReplacement: Adviser = ({ before, after }, seats) => {
  const added = after.voters.find((sid) => !before.voters.includes(sid));
  const [absent] = listAbsentGuests(seats);
  if (added === undefined || absent === undefined) return null;
  if (after.voters.length <= before.voters.length) return null;
  return {
    text: `Server ${absent.sid} is absent, but still counts towards the quorum. If it is not coming back, replace it with server ${added} instead of adding a voter.`,
    alternative: {
      label: `Replace server ${absent.sid}…`,
      command: { verb: 'replace', members: [absent.sid, added] },
    },
  };
};

const recommendOwnSuccessor: Adviser = ({ before, after }, seats) => {
  const removed = before.voters.find((sid) => !after.voters.includes(sid));
  const successor = findSuccessor(seats);
  if (removed === undefined || successor === undefined) return null;
  return {
    text: `To avoid that, give the vote to this browser’s server ${successor.sid}.`,
    alternative: {
      label: `Replace with server ${successor.sid}…`,
      command: { verb: 'replace', members: [removed, successor.sid] },
    },
  };
};

const explainRemoval: Adviser = ({ before, after }, seats) => {
  const removed = seats.find(
    ({ sid }) => before.voters.includes(sid) && !after.voters.includes(sid),
  );
  if (removed?.isAbsent !== true) return null;
  if (after.spareCount > before.spareCount) {
    const spare = counted(after.spareCount, 'failure');
    return {
      text: `Server ${removed.sid} is absent. After this change, the room survives ${spare} instead of ${before.spareCount}.`,
    };
  }
  // The advice below is only for a guest's seat. Removing this browser's own server or an unused
  // seat has a real cost, because this browser could have opened it instead.
  if (removed.owner !== 'guest') return null;
  const count = after.voters.length;
  const next = listAbsentGuests(seats).find(({ sid }) => after.voters.includes(sid));
  if (next !== undefined) {
    return {
      text: `Server ${next.sid} is absent too. Remove it next, and the quorum shrinks to ${majorityOf(count - 1)} of ${count - 1}.`,
    };
  }
  // Suggest adding a server only if no voter is missing. Otherwise the page does not offer that
  // action.
  const step =
    after.missing.length === 0
      ? 'Add a server next, and make it a voter.'
      : `Get ${serverList(after.missing)} running next.`;
  return {
    text: `This alone gains nothing, because ${count} voters need the same quorum as ${count + 1}. ${step}`,
  };
};

/** Returns a warning if the room will survive fewer failures, a note if a new voter gains nothing, or else null. */
function describeRisk({ before, after }: VoterChangePreview): string | null {
  if (after.spareCount < before.spareCount) {
    return after.spareCount === 0
      ? 'This reduces fault tolerance. If any running voter then fails, the room stops serving.'
      : `This reduces fault tolerance. The room will survive ${counted(after.spareCount, 'failure')} instead of ${before.spareCount}.`;
  }
  if (after.voters.length - after.quorumSize < before.voters.length - before.quorumSize) {
    return 'This reduces fault tolerance. With all voters running, the room will survive fewer failures than with the current ones.';
  }
  if (after.voters.length <= before.voters.length || after.voters.length % 2 === 1) return null;
  return after.voters.length === 2
    ? 'This reduces fault tolerance. With two voters, the room stops serving if either one fails. Add a third next.'
    : `${after.voters.length} voters survive no more failures than ${after.voters.length - 1}, because the quorum grows too. Add one more next.`;
}
