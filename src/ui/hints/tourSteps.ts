/** The steps of the tour, in the order in which they are easiest, with what to notice at each. Text only. */

import { majorityOf } from '../../events/membership.ts';

export type StepName =
  | 'company'
  | 'replicated'
  | 'watched'
  | 'succession'
  | 'return'
  | 'noQuorum'
  | 'past';

export interface TourStep {
  readonly name: StepName;
  readonly title: string;
  readonly how: string;
  /** Where the step starts: in a new tab of this room, or at the control that the first matching selector finds. */
  readonly leadsTo: 'newTab' | readonly string[] | null;
  readonly notice: string;
}

export function tourSteps(voterCount: number): readonly TourStep[] {
  if (voterCount === 1) {
    return [
      company('one more tab', 'One server votes here, so the new one observes.'),
      REPLICATED,
      WATCHED,
      PAST,
    ];
  }
  const quorum = majorityOf(voterCount);
  return [
    company(
      quorum === 2 ? 'one more tab' : `${quorum - 1} more tabs`,
      `${quorum} of ${voterCount} servers are a majority, and elect a leader.`,
    ),
    REPLICATED,
    WATCHED,
    {
      name: 'succession',
      title: 'Close the leader’s tab',
      how: `With ${quorum + 1} tabs open, close the one whose server has the star.`,
      leadsTo: 'newTab',
      notice:
        'The newest history wins; where all have the same, the highest server id. “Why?” says what decided, and the ribbon below shows it slowly.',
    },
    {
      name: 'return',
      title: 'Bring the server back',
      how: 'Open the room again in a new tab.',
      leadsTo: 'newTab',
      notice:
        'It takes the free seat with the data it left there, and catches up. “Why?” says how.',
    },
    {
      name: 'noQuorum',
      title: 'Lose the majority',
      how: `Close tabs until fewer than ${quorum} servers are left.`,
      leadsTo: null,
      notice:
        'Reads and writes are refused, since the others might decide something else. One tab more, and the room goes on.',
    },
    PAST,
  ];
}

const company = (more: string, notice: string): TourStep => ({
  name: 'company',
  title: 'Bring in another server',
  how: `Open this room in ${more}.`,
  leadsTo: 'newTab',
  notice,
});

const REPLICATED: TourStep = {
  name: 'replicated',
  title: 'Write here, read there',
  how: 'Create a node in the data tree, and choose it in another tab’s tree.',
  leadsTo: ['#create-node:enabled', '#tree-list'],
  notice: 'It is there at once: a write is answered only when a majority has it on disk.',
};

const WATCHED: TourStep = {
  name: 'watched',
  title: 'Watch a node',
  how: 'Choose a node, press “Watch data”, and save other data for it, here or in another tab.',
  leadsTo: ['#chosen-node #watch-data:enabled', '#chosen-node #data:enabled', '#tree-list'],
  notice: 'The watch fires once. To hear about the next change, set the watch again.',
};

/** Leads to the data field if the node is selected, or else to the tree to select it. */
export const toDataOf = (path: string): readonly string[] => [
  `:root:has(#tree-list [data-path="${CSS.escape(path)}"][aria-selected="true"]) #data:enabled`,
  '#tree-list',
];

const PAST: TourStep = {
  name: 'past',
  title: 'Go back in time',
  how: 'Open “History” and drag its slider to the left.',
  leadsTo: ['#history-scrub', '#open-history'],
  notice: 'Every write is one step in the log, and the tree stands below as it was then.',
};
