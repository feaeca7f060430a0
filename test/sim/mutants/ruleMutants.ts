/**
 * One mutant for each rule that the lab can take away. It patches the rule's switch points to
 * `true`, which also works in builds of real servers, as `npm run chaos -- --mutant` needs.
 */

import type { RULE_IDS, RuleId } from '../../../src/core/base/ruleSwitches.ts';
import type { Edit, Mutant } from './mutant.ts';

/** `switches` is the first argument of the `isRuleOff` call in `file`. */
const turnOff = (rule: RuleId, file: string, switches: string): Edit => ({
  file,
  from: `isRuleOff(${switches}, '${rule}')`,
  to: 'true',
});

export const RULE_MUTANTS: Readonly<Record<(typeof RULE_IDS)[number], Mutant>> = {
  quorum: {
    name: 'a write is committed without a quorum',
    ...turnOff('quorum', 'core/quorum/leader/broadcast.ts', 'this.#switches'),
  },
  everybody: {
    name: 'a write waits for all voters',
    ...turnOff('everybody', 'core/quorum/leader/broadcast.ts', 'this.#switches'),
    isSafe: true,
  },
  majority: {
    name: 'half of the voters are a quorum',
    ...turnOff('majority', 'core/config/quorumMaj.ts', 'switches'),
  },
  history: {
    name: 'the shorter history wins the election, and the leader accepts followers that are ahead',
    ...turnOff('history', 'core/election/vote.ts', 'switches'),
    also: [turnOff('history', 'core/quorum/leader/establishment.ts', 'this.#peer.switches')],
  },
  observers: {
    name: 'observers count toward every quorum',
    ...turnOff('observers', 'core/election/syncedLearnerTracker.ts', 'this.#switches'),
    also: [turnOff('observers', 'core/config/quorumMaj.ts', 'switches')],
  },
  flush: {
    name: 'a transaction is acknowledged before it is flushed',
    ...turnOff('flush', 'core/server/syncRequestProcessor.ts', 'this.#server.world.switches'),
  },
  catchUp: {
    name: 'a follower that is behind gets an empty DIFF',
    ...turnOff('catchUp', 'core/quorum/sync/syncPlanner.ts', 'switches'),
  },
  epoch: {
    name: 'a server follows an unconfirmed leader of an older epoch',
    ...turnOff('epoch', 'core/quorum/learner/learner.ts', 'this.peer.switches'),
    also: [turnOff('epoch', 'core/election/tally.ts', 'this.#switches')],
  },
  ephemerals: {
    name: 'closing a session does not delete its ephemeral znodes',
    ...turnOff('ephemerals', 'core/server/txnPreparation.ts', 'this.#server.world.switches'),
    also: [turnOff('ephemerals', 'core/tree/dataTree.ts', 'this.#switches')],
  },
  noWayBack: {
    name: 'a server accepts a client that has seen a later zxid',
    ...turnOff('noWayBack', 'core/server/zooKeeperServer.ts', 'this.world.switches'),
  },
  bothMajorities: {
    name: 'a reconfiguration needs only the new quorum',
    ...turnOff('bothMajorities', 'core/election/syncedLearnerTracker.ts', 'peer.switches'),
    needsReconfig: true,
  },
};
