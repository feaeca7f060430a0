/**
 * The rules of ZooKeeper's protocol that the lab can disable. Each has an example run in which a client observes a
 * violation only if the rule is disabled.
 */

import type { RULE_IDS } from '../../../core/base/ruleSwitches.ts';
import { UNRESOLVED_EVENT_COUNT } from '../../../inspect/runs/timedCommand.ts';
import type { Run } from '../../../inspect/runs/run.ts';

export interface Rule {
  /** The id that disables the rule, as in `without=quorum`. */
  readonly id: (typeof RULE_IDS)[number];
  readonly name: string;
  /** What the rule says and why, for a beginner. */
  readonly text: string;
  /** Where Apache ZooKeeper implements it. */
  readonly zooKeeper: string;
  /**
   * Describes a second safeguard of ZooKeeper that is turned off along with this rule. Otherwise it
   * would prevent the violation.
   */
  readonly guard?: string;
  readonly voters: number;
  readonly observers?: number;
  /** Set if the example run changes the members. */
  readonly reconfig?: true;
  /** The example run's commands. */
  readonly script: readonly (readonly [timeMs: number, command: string])[];
}

export const RULES: readonly Rule[] = [
  {
    id: 'quorum',
    name: 'A commit needs a majority',
    text: 'A write is committed once the leader hears that a majority of the servers has it on disk. It then survives the failure of any one server.',
    zooKeeper: 'Leader.tryToCommit',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'partition 1 2 | 3'],
      [410, 'create Alice /hello 42'],
      [2_000, 'read Alice /hello'],
    ],
  },
  {
    id: 'everybody',
    name: 'A majority is enough',
    text: 'The leader waits only for a majority, not for every server. Writes therefore continue when one server is down.',
    zooKeeper: 'SyncedLearnerTracker.hasAllQuorums',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'crash 1'],
      [410, 'create Alice /hello 42'],
    ],
  },
  {
    id: 'majority',
    name: 'Half is not a majority',
    text: 'More than half of the servers must agree. Any two majorities share a server, so two leaders can never both commit writes.',
    zooKeeper: 'QuorumMaj.containsQuorum',
    voters: 4,
    script: [
      [0, 'start 1 2 3 4'],
      [300, 'partition 1 2 | 3 4'],
      [1_900, 'client Alice 4'],
      [1_910, 'client Bob 1'],
      [1_950, 'create Alice /lock Alice ephemeral'],
      [1_960, 'create Bob /lock Bob ephemeral'],
    ],
  },
  {
    id: 'history',
    name: 'The newest log wins the election',
    text: 'Servers vote for the candidate with the most recent history, so the new leader has every acknowledged write.',
    zooKeeper: 'FastLeaderElection.totalOrderPredicate',
    guard:
      'A new leader rejects a follower whose history is more recent than its own (Leader.waitForEpochAck).',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'crash 1'],
      [410, 'create Alice /hello 42'],
      [500, 'crash 3'],
      [510, 'start 1'],
      [1_500, 'read Alice /hello'],
    ],
  },
  {
    id: 'observers',
    name: 'Observers do not vote',
    text: 'Observers receive every write but do not vote. A leader with only observers left must step down, because the other voters may have elected a new leader.',
    zooKeeper: 'SyncedLearnerTracker.addAck',
    voters: 3,
    observers: 2,
    script: [
      [0, 'start 1 2 3 4 5'],
      [300, 'client Alice 4'],
      [400, 'partition 1 2 | 3 4 5'],
      [410, 'crash 1 2'],
      [420, 'start 1 2'],
      [900, 'client Bob 1'],
      [950, 'create Bob /hello 42'],
      [3_000, 'read Alice /hello'],
    ],
  },
  {
    id: 'flush',
    name: 'Flush before you acknowledge',
    text: 'A server acknowledges a write only after flushing it to disk. Data that is only in memory is lost in a power failure.',
    zooKeeper: 'SyncRequestProcessor.flush',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [400, 'disk 1 slow'],
      [400, 'disk 2 slow'],
      [400, 'disk 3 slow'],
      [410, 'create Alice /hello 42'],
      [420, 'powerOff 1 2 3'],
      [500, 'start 1 2 3'],
      [1_900, 'client Bob 1'],
      [2_000, 'read Bob /hello'],
    ],
  },
  {
    id: 'catchUp',
    name: 'Catch up before you serve',
    text: 'A server that rejoins first receives the writes it missed. Only then does it serve clients.',
    zooKeeper: 'LearnerHandler.syncFollower',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [310, 'client Bob 1'],
      [400, 'crash 1'],
      [410, 'create Alice /hello 42'],
      [500, 'start 1'],
      [900, 'client Bob 1'],
      [2_500, 'read Bob /hello'],
    ],
  },
  {
    id: 'epoch',
    name: 'Never follow an old leader',
    text: 'Each new leader has a higher epoch number than the last. A server that has accepted epoch 2 never follows a leader of epoch 1.',
    zooKeeper: 'Learner.registerWithLeader',
    guard:
      'A server joins a leader only when a majority confirms that leader (FastLeaderElection.lookForLeader).',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Bob 3'],
      [400, 'freeze 3'],
      [1_800, 'client Alice 1'],
      [1_850, 'create Alice /lock Alice ephemeral'],
      [1_900, 'crash 2'],
      [1_901, 'thaw 3'],
      [2_300, 'create Bob /lock Bob ephemeral'],
    ],
  },
  {
    id: 'ephemerals',
    name: 'Ephemeral znodes end with their session',
    text: 'A client that is silent for too long loses its session and its ephemeral znodes. A lock is therefore released when its owner disappears.',
    zooKeeper: 'PrepRequestProcessor.pRequest2Txn (closeSession)',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 1'],
      [320, 'create Alice /lock Alice ephemeral'],
      [400, 'leave Alice'],
      [5_000, 'client Bob 2'],
      [5_050, 'create Bob /lock Bob ephemeral'],
    ],
  },
  {
    id: 'noWayBack',
    name: 'A client never goes back in time',
    text: 'A connecting client reports the last transaction it has seen. A server that does not have it yet refuses the connection.',
    zooKeeper: 'ZooKeeperServer.processConnectRequest',
    voters: 3,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 1'],
      [400, 'partition 1 2 | 3'],
      [410, 'crash 1 2'],
      [420, 'start 1 2'],
      [900, 'client Alice 1'],
      [950, 'create Alice /hello 42'],
      [1_000, 'client Alice 3'],
      [1_200, 'read Alice /hello'],
    ],
  },
  {
    id: 'bothMajorities',
    name: 'A membership change needs both majorities',
    text: 'A change of the voters is committed by a majority of the old voters and a majority of the new ones. Otherwise each of the two could have its own leader.',
    zooKeeper: 'Leader.propose',
    voters: 3,
    reconfig: true,
    script: [
      [0, 'start 1 2 3'],
      [300, 'client Alice 3'],
      [320, 'join 4 5'],
      [600, 'partition 1 2 | 3 4 5'],
      [610, 'add 4 5'],
      [2_300, 'client Bob 1'],
      [2_350, 'create Alice /lock Alice ephemeral'],
      [2_360, 'create Bob /lock Bob ephemeral'],
    ],
  },
];

/** Says how a run with `without=<id>` differs from ZooKeeper. Lessons can also turn off a bug fix. */
export function describeDisabledRule(id: string): string {
  const rule = RULES.find((each) => each.id === id);
  return rule === undefined
    ? `This run lacks the fix for ${id.replace('fix-', 'ZOOKEEPER-')}.`
    : `This run breaks the rule “${rule.name}”.`;
}

/** The rule's example run, with the rule on or off. */
export const buildRuleExampleRun = (
  { id, voters, observers = 0, reconfig, script }: Rule,
  isRuleOn: boolean,
): Run => ({
  setup: {
    participantCount: voters,
    observerCount: observers,
    seed: 1,
    pace: 'quick',
    withoutRule: isRuleOn ? null : id,
    ...(reconfig && { reconfig }),
  },
  commands: script.map(([timeMs, command]) => ({
    timeMs,
    eventCount: UNRESOLVED_EVENT_COUNT,
    command,
  })),
});

/** How long a run continues after its last command. Long enough to detect a missing reply. */
const SETTLE_MS = 2_500;

export const getRunEndMs = ({ commands }: Pick<Run, 'commands'>): number =>
  (commands.at(-1)?.timeMs ?? 0) + SETTLE_MS;

/**
 * Finds the rule whose example run has the same voter count and commands, ignoring their times and case. Returns
 * null if there is none.
 */
export function findRuleForRun({ setup, commands }: Run): Rule | null {
  const matches = ({ voters, script }: Rule): boolean =>
    voters === setup.participantCount &&
    script.length === commands.length &&
    script.every(
      ([, command], at) => command.toLowerCase() === commands[at]?.command.toLowerCase(),
    );
  return RULES.find(matches) ?? null;
}
