/** Bugs in dynamic reconfiguration. Seeds are tried with `--reconfig`. */

import type { Mutant } from './mutant.ts';

const BOTH = 'both ? [current, lastSeen] : [current]';

const MUTANTS: readonly Mutant[] = [
  {
    name: 'a reconfiguration needs only the old quorum',
    file: 'core/election/syncedLearnerTracker.ts',
    from: BOTH,
    to: '[current]',
  },
  {
    name: 'a new leader chooses its epoch without the new voters',
    file: 'core/quorum/leader/establishment.ts',
    from: 'return SyncedLearnerTracker.of(this.#peer).hasAllQuorumsWith(sids);',
    to: 'return this.#peer.quorumVerifier().containsQuorum(sids);',
  },
  {
    name: 'a follower logs a reconfiguration without noting it',
    file: 'core/quorum/configNode.ts',
    from: 'if (config !== null) configs.propose(config);',
    to: '',
  },
  {
    name: 'a follower activates a configuration when it is proposed',
    file: 'core/quorum/configNode.ts',
    from: 'if (config !== null) configs.propose(config);',
    to: 'if (config !== null) configs.activate(config);',
  },
  {
    name: 'a restart forgets the next configuration',
    file: 'core/quorum/dynamicConfig.ts',
    from: ': this.#active, stored.next);',
    to: ': this.#active, null);',
  },
  {
    name: 'a restart forgets the active configuration',
    file: 'core/quorum/dynamicConfig.ts',
    from: 'const isNewer = stored.active.version > this.#active.version;',
    to: 'const isNewer = false;',
  },
  {
    name: 'two reconfigurations run at once',
    file: 'core/quorum/leader/leaderZooKeeperServer.ts',
    from: 'if (next !== null) throw refusal(ErrorCode.ReconfigInProgress);',
    to: '',
    isSafe: true,
  },
  {
    name: 'a leader proposes a configuration that has no quorum',
    file: 'core/quorum/leader/leaderZooKeeperServer.ts',
    from: '!config.containsQuorum(this.#leader.syncedServers)',
    to: 'false',
    isSafe: true,
  },
  {
    name: 'a removed leader keeps leading',
    file: 'core/quorum/leader/leader.ts',
    from: 'const keepsLeading = remainsLeader(this.sid, configs.active, config);',
    to: 'const keepsLeading = true;',
    isSafe: true,
  },
  {
    name: 'a new leader does not complete the next configuration',
    file: 'core/quorum/leader/leader.ts',
    from: 'if (next === null) return true;',
    to: 'if (next === null || next.version % 2n ** 32n !== 0n) return true;',
    isSafe: true,
    issues: ['ZOOKEEPER-1324'],
  },
  {
    name: 'the initial configuration keeps version 0',
    file: 'core/quorum/leader/leader.ts',
    from: 'configs.propose(withVersion(configs.active, this.#newLeaderZxid));',
    to: '',
    isSafe: true,
    issues: ['ZOOKEEPER-1783'],
  },
  {
    name: 'a newer configuration in a vote is ignored',
    file: 'core/quorum/quorumPeer.ts',
    from: 'if (!this.configs.activate(verifier)) return false;',
    to: 'if (this.configs.isEnabled) return false;',
    issues: ['ZOOKEEPER-2172'],
  },
  {
    name: 'a learner activates an uncommitted configuration at UPTODATE',
    file: 'core/quorum/leader/leader.ts',
    from: 'this.isReconfiguring ? active : (next ?? active)',
    to: 'next ?? active',
    also: [
      {
        file: 'core/quorum/sync/synchronization.ts',
        from: 'return isPending ? null : config;',
        to: 'return config;',
      },
    ],
    isSafe: true,
  },
  {
    name: 'a leader waits forever for voters that have become observers',
    file: 'core/quorum/leader/leader.ts',
    from: 'const isBlocked = this.#isBlockedByReconfig();',
    to: 'const isBlocked = false;',
    isSafe: true,
  },
  {
    name: 'a removed server answers every vote',
    file: 'core/election/fastLeaderElection.ts',
    from: 'if (!this.#electorate.isCandidate(this.#peer.sid) && !isHelpful) return;',
    to: '',
    isSafe: true,
  },
];

export const RECONFIG_MUTANTS = MUTANTS.map((mutant): Mutant => ({
  ...mutant,
  needsReconfig: true,
}));
