/** Newcomers' questions about an ensemble, answered with the room's own numbers. Text only. */

import { counted } from '../../events/sentence.ts';
import { majorityOf } from '../../events/membership.ts';

export interface Question {
  readonly question: string;
  readonly answer: string;
  /** How to see it in this room. */
  readonly tryIt: string;
}

/** The number of voters that may be missing while the others still have a quorum. */
export const spareCount = (voterCount: number): number => voterCount - majorityOf(voterCount);

export function questions(voterCount: number): readonly Question[] {
  const quorum = majorityOf(voterCount);
  const even = voterCount + 1;
  return [
    {
      question: 'What if the leader goes while a write is half sent?',
      answer: `Nobody was told “done” yet. If a server that has saved the write takes part in the next election, it has the newest history, so it wins and the write stays. If ${quorum} others elect a leader without it, the write is cut from its log when it comes back. Either way all servers end up with the same data. The client only learns that the connection broke, so it has to look before it writes again.`,
      tryIt:
        'Write something, close the leader’s tab at once, and walk through the election on the ribbon.',
    },
    {
      question: 'Can there be two leaders, and can both commit?',
      answer: `Two servers may believe for a moment that they lead: one that is frozen or cut off does not know yet that the others have elected a new one. Only one can commit, since each write has to be saved by ${quorum} of ${voterCount}, and no two such groups are without a common member. That one follows only the newer epoch.`,
      tryIt: 'Let the leader’s tab sleep in the background, and see who gets the star.',
    },
    {
      question: 'Can a client read old data?',
      answer:
        'Yes, for a moment. Every server answers reads from its own copy, and a follower may hear of a commit a little later than others. Who calls “sync” first reads what the leader had at that time.',
      tryIt: 'Compare “newest change” of the servers on the ring while somebody writes.',
    },
    {
      question: `Are ${even} servers better than ${voterCount}?`,
      answer: `No. Of ${voterCount} servers ${quorum} are a majority, so ${counted(spareCount(voterCount), 'server')} may be missing. Of ${even} it takes ${majorityOf(even)}, so again only ${spareCount(even)} may be missing, and each write waits for one more. ${voterCount + 2} servers can miss ${spareCount(voterCount + 2)}.`,
      tryIt: 'Open a room with more seats from the front page, and close tabs until it stops.',
    },
    {
      question: 'What does a closed tab mean for the others, and a frozen one?',
      answer:
        'A closed tab says goodbye: the others know at once, and elect a new leader if it led. A frozen one only falls silent. The others give it up after about two seconds, and show what was last known of it. When it wakes up it follows the leader of that time.',
      tryIt: 'Close a tab, and open its seat again on the ring.',
    },
  ];
}
