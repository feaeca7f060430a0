/**
 * Isolates a candidate before it is established, lets the others continue, and reunites them before it gives up. This
 * exercises the guards in ZAB's discovery phase.
 */

import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { epoch, type Sid } from '../../../src/core/wire/ids.ts';
import type { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import type { FaultKind } from './faultKind.ts';
import { healNetwork } from './links.ts';
import { makePeerConfig } from '../../../src/core/config/makePeerConfig.ts';
import { createElectionAlgorithm } from '../../../src/core/election/createElectionAlgorithm.ts';
import { ownVote, type LeaderProposal } from '../../../src/core/election/vote.ts';

/** How the candidate differs from the others when it rejoins. */
const VARIANTS = {
  sameEpoch: 'after another server has won the epoch that it proposed',
  lessHistory: 'after the others have committed a transaction that it lacks',
  laterEpoch: 'after it has accepted a later epoch than the others',
} as const;

interface LoneCandidateFault {
  readonly variant: keyof typeof VARIANTS;
  /** Seeds the choice of the servers that elect the candidate. */
  readonly pick: number;
}

type Matches = (record: ProbeRecord) => boolean;

export const loneCandidate: FaultKind<LoneCandidateFault> = {
  text: ({ variant }) =>
    `all servers lose power; a candidate is isolated and rejoins ${VARIANTS[variant]}`,
  inject: (fault, context) =>
    isolateCandidate(context.ensemble, fault, context.undisturbed(), () => {
      context.note(`a lone candidate: ${fault.variant}`);
    }),
  repair: healNetwork,
  effects: Object.keys(VARIANTS).map((variant) => `a lone candidate: ${variant}`),
};

/** Returns false if every quorum needs all servers. `shouldContinue` turns false when another fault interferes. */
export function isolateCandidate(
  ensemble: SimEnsemble,
  { variant, pick }: LoneCandidateFault,
  shouldContinue: () => boolean,
  met: () => void,
): boolean {
  const voters = new SimRandom(pick, 'loneCandidate').shuffle([
    ...ensemble.verifier.votingMembers.keys(),
  ]);
  const count = voters.findIndex((_, index) =>
    ensemble.verifier.containsQuorum(new Set(voters.slice(0, index + 1))),
  );
  const group = voters.slice(0, count + 1);
  if (group.length < 2 || group.length === voters.length) return false;
  new LoneCandidate(ensemble, group, shouldContinue, met).play(variant);
  return true;
}

class LoneCandidate {
  readonly #ensemble: SimEnsemble;
  /** A minimal quorum, which elects the candidate. */
  readonly #group: readonly Sid[];
  readonly #shouldContinue: () => boolean;
  readonly #met: () => void;

  constructor(
    ensemble: SimEnsemble,
    group: readonly Sid[],
    shouldContinue: () => boolean,
    met: () => void,
  ) {
    this.#ensemble = ensemble;
    this.#group = group;
    this.#shouldContinue = shouldContinue;
    this.#met = met;
  }

  play(variant: LoneCandidateFault['variant']): void {
    switch (variant) {
      case 'sameEpoch':
        // One of the others becomes leader with the same epoch that the candidate has proposed.
        return this.#isolateCandidate(isZab('epochProposed'), isZab('epochAcked'), (candidate) => {
          this.#start(this.#group.filter((sid) => sid !== candidate));
        });
      case 'lessHistory':
        return this.#isolateCandidate(isElected, isCommitted, (candidate) => {
          this.#bringTogetherByLateVotes(candidate);
        });
      case 'laterEpoch':
        return this.#loseTwice();
    }
  }

  /** Isolates the candidate at the `lost` event. When the others emit `met`, calls `meet` to reconnect some of them. */
  #isolateCandidate(lost: Matches, met: Matches, meet: (candidate: Sid) => void): void {
    this.#startOnly(this.#group);
    this.#once(lost, (candidate) => {
      const { network } = this.#ensemble.simulation;
      const others = this.#ensemble.sids.filter((sid) => sid !== candidate);
      const nameOf = (sid: Sid): string => this.#ensemble.machine(sid).name;
      this.#crash(others);
      network.partition([nameOf(candidate)], others.map(nameOf));
      this.#start(others);
      this.#once(met, () => {
        this.#crash(others);
        network.heal();
        meet(candidate);
        this.#met();
      });
    });
  }

  /** A server follows a candidate with less history only if stale votes say that a quorum does. */
  #bringTogetherByLateVotes(candidate: Sid): void {
    const { currentEpoch, lastZxid } = this.#ensemble.invariants.history(candidate);
    const vote = { id: candidate, zxid: lastZxid, peerEpoch: currentEpoch ?? epoch(0n) };
    // The others' first commit may have been a reconfiguration that removed some of the group.
    const members = this.#group.filter((sid) => this.#ensemble.verifier.allMembers.has(sid));
    for (const sid of members) if (sid !== candidate) sendStaleVotes(this.#ensemble, sid, vote);
    const voters = [...this.#ensemble.verifier.votingMembers.keys()];
    this.#start(voters.filter((sid) => !this.#group.includes(sid)));
  }

  /**
   * The candidate accepts two epochs that nobody else knows, and returns when the others have established the first.
   */
  #loseTwice(timesLeft = 2): void {
    this.#startOnly(this.#group);
    this.#once(isZab('epochProposed'), (candidate) => {
      this.#crash(this.#group.filter((sid) => sid !== candidate));
      this.#once(isWritten(candidate), () => {
        if (timesLeft > 1) return this.#loseTwice(timesLeft - 1);
        this.#startOnly(this.#ensemble.sids.filter((sid) => sid !== candidate));
        this.#once(isZab('established'), () => {
          this.#start([candidate]);
          this.#met();
        });
      });
    });
  }

  #startOnly(sids: readonly Sid[]): void {
    this.#crash(this.#ensemble.sids);
    this.#start(sids);
  }

  #crash(sids: readonly Sid[]): void {
    for (const sid of sids) this.#ensemble.crash(sid, 'silent');
  }

  /** Deferred, since the event that triggered this is still being handled. */
  #start(sids: readonly Sid[]): void {
    this.#ensemble.simulation.time.schedule(0, () => {
      if (this.#shouldContinue()) this.#ensemble.start(...sids);
    });
  }

  #once(matches: Matches, then: (sid: Sid) => void): void {
    const subscription = this.#ensemble.simulation.subscribe(
      ['peer', 'zab', 'txn', 'storage'],
      (record) => {
        const shouldContinue = this.#shouldContinue();
        if (shouldContinue && !matches(record)) return;
        subscription.close();
        if (shouldContinue) then(record.sid);
      },
    );
  }
}

const isZab =
  (type: 'epochProposed' | 'epochAcked' | 'established'): Matches =>
  ({ event }) =>
    event.topic === 'zab' && event.type === type;

const isWritten =
  (candidate: Sid): Matches =>
  ({ sid, event }) =>
    sid === candidate && event.topic === 'storage' && event.type === 'epochWritten';

const isElected: Matches = ({ event }) =>
  event.topic === 'peer' && event.type === 'state' && event.state === 'LEADING';

const isCommitted: Matches = ({ event }) => event.topic === 'txn' && event.type === 'committed';

/**
 * Simulates delayed votes: a server that is down keeps announcing that it follows `leader`, until it starts or its
 * machine crashes. Other servers then join a leader whose supporters have left.
 */
function sendStaleVotes(ensemble: SimEnsemble, sid: Sid, leader: LeaderProposal): void {
  const { verifier } = ensemble;
  const config = makePeerConfig({
    sid,
    quorumVerifier: verifier,
    dataDir: '/data',
    initLimit: 10,
    syncLimit: 5,
  });
  const vote = ownVote(leader, 1n);
  createElectionAlgorithm(ensemble.machine(sid).boot(), config, {
    sid,
    learnerType: () => 'participant',
    serverState: () => 'FOLLOWING',
    quorumVerifier: () => verifier,
    lastSeenQuorumVerifier: () => null,
    lastLoggedZxid: () => leader.zxid,
    currentEpoch: () => leader.peerEpoch,
    currentVote: () => vote,
    configReceived: () => false,
    lookingPeer: () => {},
    followingPeer: () => {},
    disconnectedPeer: () => {},
    electionPortFailed: () => {},
  }).start();
}
