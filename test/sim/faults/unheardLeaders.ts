/** Faults that cut a leader's outgoing traffic to most or all followers. */

import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { type DrawnFaultKind, type FaultKind, msText } from './faultKind.ts';
import { healNetwork } from './links.ts';

/** The leader logs transactions that reach nobody and then loses power, which leaves an uncommitted tail. */
export const muteLeader: DrawnFaultKind<{ readonly powerLossMs: number }> = {
  text: ({ powerLossMs }) =>
    `the leader's outgoing traffic is blocked, and it loses power in ${msText(powerLossMs)}`,
  draw: ({ random }) => ({ powerLossMs: random.between(5, 100) }),
  inject: ({ powerLossMs }, context) => {
    const { ensemble, network } = context;
    const leader = ensemble.leader();
    context.mutedLeader = leader;
    if (leader === null) return false;
    for (const other of ensemble.sids) {
      if (other === leader) continue;
      network.block(ensemble.machine(leader).name, ensemble.machine(other).name);
    }
    context.after(powerLossMs, () => {
      if (!context.isOver) ensemble.crash(leader, 'silent');
    });
    return true;
  },
  repair: healNetwork,
};

interface SingleAck {
  /** Seeds the choice of follower. */
  readonly pick: number;
  readonly resetMs: number;
}

/** Slow enough to interrupt the follower mid-flush, and fast enough that it returns before the others time out. */
const SINGLE_ACK_FLUSH_MS = [40, 120] as const;

/** Only one follower receives proposals. It acknowledges, loses its connection and returns with a slow disk. */
export const singleAck: FaultKind<SingleAck> = {
  text: ({ resetMs }) =>
    `only one voter hears the leader; in ${msText(resetMs)} its connection resets and its disk slows down`,
  inject: ({ pick, resetMs }, context) => {
    const { ensemble, network } = context;
    const leader = ensemble.leader();
    if (leader === null) return false;
    const voters = ensemble.verifier.votingMembers;
    const [follower, ...others] = new SimRandom(pick, 'oneVoice').shuffle(
      ensemble.sids.filter((sid) => sid !== leader && voters.has(sid)),
    );
    if (follower === undefined || others.length < 2) return false;
    const [from, to] = [ensemble.machine(leader).name, ensemble.machine(follower).name];
    for (const other of others) network.block(from, ensemble.machine(other).name);
    context.afterUnlessRepaired(resetMs, () => {
      ensemble.machine(follower).disk.configure({ flushMs: SINGLE_ACK_FLUSH_MS });
      network.reset(from, to);
    });
    return true;
  },
  repair: healNetwork,
};
