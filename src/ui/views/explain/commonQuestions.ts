/** Questions that newcomers ask about a cluster, answered with this cluster's numbers. */

import { majorityOf } from '../../../events/recording/index.ts';

export interface CommonQuestion {
  readonly question: string;
  readonly answer: string;
  /** How to see it for yourself. */
  readonly tryIt: string;
}

/** The number of voters that can fail while the others still form a quorum. */
export const toleratedFailures = (voterCount: number): number =>
  voterCount - majorityOf(voterCount);

export function commonQuestions(voterCount: number): readonly CommonQuestion[] {
  const quorum = majorityOf(voterCount);
  const odd = voterCount % 2 === 1 ? voterCount : voterCount - 1;
  return [
    {
      question: 'What if the leader fails in the middle of a write?',
      answer:
        'The write survives if the next leader has it in its log, which is certain if a quorum had logged it. Otherwise it is dropped from every log. Either way, all servers end up with the same data. The client sees only a lost connection, so it must check before it retries.',
      tryIt: 'Write a znode, stop the leader at once, and compare the transaction logs.',
    },
    {
      question: 'Can there be two leaders?',
      answer: `Briefly. A leader that is frozen or cut off may not know yet that it was replaced. It cannot commit new writes: each one needs ${quorum} of ${voterCount} servers, any two quorums overlap, and a server that has accepted the new epoch no longer follows the old leader.`,
      tryIt: 'Freeze the leader, wait for the election, and unfreeze it.',
    },
    {
      question: 'Can a client read stale data?',
      answer:
        'Yes. Each server answers reads from its own copy, and a follower can lag behind the leader. Calling sync before a read makes the server catch up with its leader first.',
      tryIt: 'Slow down the link to a follower, write a znode, and watch that follower’s log.',
    },
    {
      question: `Is a cluster of ${odd + 1} safer than one of ${odd}?`,
      answer: `No. A cluster of ${odd} has a quorum of ${majorityOf(odd)} and can lose ${toleratedFailures(odd)}. A cluster of ${odd + 1} has a quorum of ${majorityOf(odd + 1)} and can also lose ${toleratedFailures(odd + 1)}. It takes ${odd + 2} servers to survive the loss of ${toleratedFailures(odd + 2)}.`,
      tryIt: 'Stop one server after another until there is no quorum.',
    },
    {
      question: 'How does a crashed server differ from a frozen one?',
      answer:
        'When a server crashes or its tab is closed, its connections close and the others react at once. A frozen server only goes silent, so they must wait for a timeout. When it resumes, it follows whichever server leads by then.',
      tryIt: 'Stop one leader and freeze the next, then compare the two gaps on the timeline.',
    },
  ];
}
