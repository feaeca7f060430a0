/** The request processor chains of Apache ZooKeeper 3.10, as `setupRequestProcessors` builds them for each role. Pure. */

import type { ProcessorQueues, ServerMode } from '../../../core/ports/inside.ts';

export interface Stage {
  /** The class name is `name` followed by `suffix`. */
  readonly name: string;
  readonly suffix: string;
  readonly text: string;
  readonly queue?: Exclude<keyof ProcessorQueues, 'mode'>;
  /** True if only Apache ZooKeeper has this processor as a separate stage. */
  readonly isApacheOnly?: true;
}

export interface Chain {
  readonly main: readonly Stage[];
  /**
   * The second chain, which writes the transaction log. `from` is the stage that feeds this chain,
   * and is missing if the leader's packets feed it.
   */
  readonly log?: {
    readonly stages: readonly Stage[];
    readonly from?: Stage;
    readonly text: string;
  };
}

const stage = (name: string, text: string, more: Partial<Stage> = {}): Stage => ({
  name,
  suffix: 'RequestProcessor',
  text,
  ...more,
});

const APACHE_ONLY = { isApacheOnly: true } as const;
const FORWARDS = 'Forwards a write to the leader.';
const PREP = stage('Prep', 'Checks a write and gives it a zxid.');
const PROPOSAL = stage('Proposal', 'Sends it to every follower.', { queue: 'outstanding' });
const SYNC = stage('Sync', 'Writes it to the log on disk.', { queue: 'sync' });
const FINAL = stage('Final', 'Applies it to the tree and replies.');
const COMMIT = stage('Commit', 'Holds it until it is committed.', {
  suffix: 'Processor',
  queue: 'commit',
});

export const CHAINS: Readonly<Record<ServerMode, Chain>> = {
  leader: {
    main: [
      stage('Leader', 'Upgrades a local session if needed.', APACHE_ONLY),
      PREP,
      PROPOSAL,
      // Apache's CommitProcessor also queues the requests that learners forward. Ours queues only
      // those of its own clients.
      { ...COMMIT, text: 'Holds it until it is committed (here: own clients only).' },
      stage('ToBeApplied', 'Tracks a commit until it is applied.', APACHE_ONLY),
      FINAL,
    ],
    log: {
      stages: [SYNC, stage('Ack', 'Counts the leader’s own copy.')],
      from: PROPOSAL,
      text: 'COMMIT, once a majority has acknowledged',
    },
  },
  follower: {
    main: [stage('Follower', FORWARDS), COMMIT, FINAL],
    log: {
      stages: [SYNC, stage('SendAck', 'Sends the ACK to the leader.')],
      text: 'For each PROPOSAL from the leader:',
    },
  },
  observer: {
    main: [stage('Observer', FORWARDS), COMMIT, FINAL],
    log: { stages: [SYNC], text: 'For each committed write (INFORM):' },
  },
  'read-only': {
    main: [
      stage('ReadOnly', 'Refuses writes.'),
      stage('Prep', 'Checks the session of a read.', APACHE_ONLY),
      stage('Final', 'Answers a read from the tree.'),
    ],
  },
  standalone: { main: [PREP, SYNC, FINAL] },
};

/** Says in one sentence what the chain is waiting for. */
export function describeQueues({ outstanding, commit, sync }: ProcessorQueues): string {
  const waiting = [
    [outstanding, '1 write is', 'writes are', 'a majority'],
    [commit, '1 request is', 'requests are', 'a commit'],
    [sync, '1 request is', 'requests are', 'the disk'],
  ] as const;
  for (const [queue, one, many, cause] of waiting) {
    const count = queue?.count ?? 0;
    if (count > 0) return `${count === 1 ? one : `${count} ${many}`} waiting for ${cause}.`;
  }
  return 'Nothing is waiting.';
}
