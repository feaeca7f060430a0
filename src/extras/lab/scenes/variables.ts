/** The server variables that a lesson can show and assert, by their names in Apache ZooKeeper's source. */

import { parseQuorumVerifier } from '../../../core/config/configText.ts';
import { memberLines, type QuorumVerifier } from '../../../core/config/quorumVerifier.ts';
import type { Vote } from '../../../core/election/vote.ts';
import type { ProbeEvent } from '../../../core/ports/probe.ts';
import type { QuorumPeer } from '../../../core/quorum/quorumPeer.ts';
import { type Sid, sid as sidOf, zxidToString } from '../../../core/wire/ids.ts';
import { RunTextError } from '../runTextError.ts';

/**
 * Reads a variable from a running server, or from the events that it has emitted since it last changed state. Returns
 * null if the variable has no value on this server.
 */
type VariableReader = (peer: QuorumPeer, events: readonly ProbeEvent[]) => string | null;

/** `1→3 2→3` means that servers 1 and 2 vote for server 3. */
function formatVotes(votes: ReadonlyMap<Sid, Vote>): string {
  const sorted = [...votes].toSorted(([one], [other]) => Number(one) - Number(other));
  return sorted.map(([voter, { id }]) => `${voter}→${id}`).join(' ') || 'empty';
}

const formatSet = (sids: Iterable<Sid>): string =>
  [...new Set(sids)].toSorted((one, other) => Number(one - other)).join(' ') || 'empty';

/** Reads a variable of `Leader`, which exists only on the leader. */
const onLeader =
  (read: VariableReader): VariableReader =>
  (peer, events) =>
    peer.serverState() === 'LEADING' ? read(peer, events) : null;

/**
 * Formats a field of a proposed vote. A server that cannot vote proposes Java's `Long.MIN_VALUE`, which is shown by
 * name.
 */
const formatProposed = (value: bigint | number, text = String(value)): string =>
  value < -1 ? 'MIN_VALUE' : text;

/**
 * Returns the servers that this server is counting towards a quorum: those whose votes agree with its own, or those
 * that have acknowledged its latest proposal. Null if it is counting neither.
 */
function findCountedSet(peer: QuorumPeer, events: readonly ProbeEvent[]): readonly Sid[] | null {
  if (peer.serverState() === 'LOOKING') {
    const { recvset, proposal } = peer.tally;
    return [...recvset].flatMap(([voter, { id }]) => (id === proposal.id ? voter : []));
  }
  const zxid = events.findLast((event) => event.type === 'proposed')?.zxid;
  if (zxid !== undefined) {
    return events.flatMap((event) =>
      event.type === 'acked' && event.zxid === zxid ? event.by : [],
    );
  }
  const [first] = events;
  const isJustElected = first?.type === 'state' && peer.zabState() !== 'BROADCAST';
  return isJustElected && first.cause.kind === 'elected' ? first.cause.supporters : null;
}

/** Shows the comparison that a verifier makes, as in `{2 3}: 2 > 1, true`. */
const showQuorumCheck =
  (chooseVerifier: (active: QuorumVerifier) => QuorumVerifier): VariableReader =>
  (peer, events) => {
    const counted = findCountedSet(peer, events);
    if (counted === null) return null;
    const verifier = chooseVerifier(peer.quorumVerifier());
    const voters = [...verifier.votingMembers.keys()];
    const agreeing = voters.filter((sid) => counted.includes(sid));
    const weigh = (sids: readonly Sid[]): number =>
      sids.reduce((sum, sid) => sum + verifier.weight(sid), 0);
    const half = Math.floor(weigh(voters) / 2);
    const isQuorum = verifier.containsQuorum(new Set(agreeing));
    return `{${formatSet(agreeing)}}: ${weigh(agreeing)} > ${half}, ${isQuorum}`;
  };

/**
 * Returns a weighted quorum as an example for lessons. It has the same voters in one group; server
 * 1 has weight 3 and the others have weight 1.
 */
function addExampleWeights({ votingMembers }: QuorumVerifier): QuorumVerifier {
  const group = `group.1=${[...votingMembers.keys()].join(':')}`;
  const weights = votingMembers.has(sidOf(1)) ? ['weight.1=3'] : [];
  return parseQuorumVerifier([...memberLines(votingMembers), group, ...weights].join('\n'));
}

const VARIABLES: Readonly<Record<string, VariableReader>> = {
  state: (peer) => peer.serverState(),
  zabState: (peer) => peer.zabState(),
  logicalclock: ({ tally }) => String(tally.logicalClock),
  proposedLeader: ({ tally }) => formatProposed(tally.proposal.id),
  proposedZxid: ({ tally: { proposal } }) =>
    formatProposed(proposal.zxid, zxidToString(proposal.zxid)),
  proposedEpoch: ({ tally }) => formatProposed(tally.proposal.peerEpoch),
  recvset: ({ tally }) => formatVotes(tally.recvset),
  outofelection: ({ tally }) => formatVotes(tally.outOfElection),
  acceptedEpoch: ({ epochs }) => String(epochs.acceptedEpoch),
  currentEpoch: ({ epochs }) => String(epochs.currentEpoch),
  lastLoggedZxid: (peer) => zxidToString(peer.lastLoggedZxid()),
  lastProcessedZxid: ({ db }) => zxidToString(db.tree.lastProcessedZxid),
  minCommittedLog: ({ db }) => zxidToString(db.minCommittedLog),
  maxCommittedLog: ({ db }) => zxidToString(db.maxCommittedLog),
  votingMembers: (peer) => formatSet(peer.quorumVerifier().votingMembers.keys()),
  containsQuorum: showQuorumCheck((active) => active),
  weightedQuorum: showQuorumCheck(addExampleWeights),
  senderWorkerMap: (peer) =>
    formatSet(
      [...peer.quorumVerifier().allMembers.keys()].filter((sid) => peer.connectedToPeer(sid)),
    ),
  connectingFollowers: onLeader((peer, events) => {
    const voters = events.flatMap((event) =>
      event.type === 'learnerRegistered' && event.learnerType === 'participant'
        ? [event.learner]
        : [],
    );
    const complete = events.find((event) => event.type === 'epochProposed');
    return formatSet(complete?.supporters ?? [peer.sid, ...voters]);
  }),
  electingFollowers: onLeader((_peer, events) => {
    const complete = events.find((event) => event.type === 'epochAcked');
    return complete === undefined ? 'no quorum yet' : formatSet(complete.supporters);
  }),
  outstandingProposals: onLeader((_peer, events) => {
    const committed = events.findLast((event) => event.type === 'committed')?.zxid ?? 0n;
    const outstanding = events.flatMap((event) =>
      event.type === 'proposed' && event.zxid > committed ? [zxidToString(event.zxid)] : [],
    );
    return outstanding.join(' ') || 'empty';
  }),
  peerLastZxid: (_peer, events) => {
    const event = events.findLast((each) => each.type === 'syncChosen');
    return event === undefined ? null : zxidToString(event.learnerZxid);
  },
};

export const VARIABLE_NAMES: readonly string[] = Object.keys(VARIABLES);

/** @throws RunTextError if there is no such variable */
export function findVariable(name: string): VariableReader {
  const read = Object.hasOwn(VARIABLES, name) ? VARIABLES[name] : undefined;
  if (read !== undefined) return read;
  throw new RunTextError(
    `unknown variable "${name}". The variables are: ${VARIABLE_NAMES.join(', ')}.`,
  );
}
