/** The steps of the protocol at which a test can crash a server, and how each shows in the server's events. Pure. */

import type { ProbeEvent, ProbeTopic } from '../core/ports/probe.ts';
import { counterOf, type Zxid } from '../core/wire/ids.ts';
import { OpCode } from '../core/wire/opCodes.ts';
import { PacketType } from '../core/wire/quorumPackets.ts';
import { FaultError } from './fault.ts';

/** In the order of the protocol. */
export const FAILPOINT_STEPS = [
  'beforeNewVote',
  'afterElection',
  'beforeLeaderInfo',
  'beforeAckEpoch',
  'beforeNewLeader',
  'beforeNewLeaderAck',
  'afterNewLeaderAck',
  'beforeUpToDate',
  'afterProposal',
  'beforeAck',
  'afterAck',
  'beforeCommit',
  'afterFirstCommit',
] as const;

export type FailpointStep = (typeof FAILPOINT_STEPS)[number];

export const FAILPOINT_TOPICS: readonly ProbeTopic[] = ['peer', 'election', 'packet', 'txn'];

/** Whether the server crashes just before or just after what an event reports. */
export type CrashMoment = 'before' | 'after';

/** In a transaction's header, the type follows the session id, cxid, zxid and time. */
const TXN_TYPE_OFFSET_BYTES = 28;
/** Enough for any write that is in flight. A server that never reaches its step would collect zxids forever. */
const MAX_ZXIDS_COUNT = 10_000;

/** @throws FaultError */
export function checkFailpointStep(step: unknown): void {
  if (FAILPOINT_STEPS.some((known) => known === step)) return;
  throw new FaultError(
    `there is no failpoint "${String(step)}"; there are ${FAILPOINT_STEPS.join(', ')}`,
  );
}

/** Follows the events of one run of a server, from the moment a failpoint is armed. */
export class StepFinder {
  readonly step: FailpointStep;
  /** The writes that this server has proposed as the leader. */
  readonly #proposed = new Set<Zxid>();
  /** The writes and the NEWLEADER that this server has received as a learner. */
  readonly #received = new Set<Zxid>();

  constructor(step: FailpointStep) {
    this.step = step;
  }

  /** Returns null unless the event marks the step. */
  read(event: ProbeEvent): CrashMoment | null {
    this.#remember(event);
    const before = (isStep: boolean): CrashMoment | null => (isStep ? 'before' : null);
    const after = (isStep: boolean): CrashMoment | null => (isStep ? 'after' : null);
    const sends = (type: number): boolean => event.type === 'sent' && event.packetType === type;
    const zxid = event.topic === 'packet' || event.topic === 'txn' ? event.zxid : null;
    const isOwnWrite = zxid !== null && this.#proposed.has(zxid);
    const acks = zxid !== null && sends(PacketType.ACK) && this.#received.has(zxid);
    const acksNewLeader = acks && counterOf(zxid) === 0n;
    switch (this.step) {
      case 'beforeNewVote':
        return after(event.type === 'voteChanged');
      case 'afterElection':
        return after(event.type === 'decided');
      case 'beforeLeaderInfo':
        return before(sends(PacketType.LEADERINFO));
      case 'beforeAckEpoch':
        return before(sends(PacketType.ACKEPOCH));
      case 'beforeNewLeader':
        return before(sends(PacketType.NEWLEADER));
      case 'beforeNewLeaderAck':
        return before(acksNewLeader);
      case 'afterNewLeaderAck':
        return after(acksNewLeader);
      case 'beforeUpToDate':
        return before(sends(PacketType.UPTODATE));
      case 'afterProposal':
        return before(event.type === 'appended' && isOwnWrite);
      case 'beforeAck':
        // A leader's own ACK is no packet. One flush covers all transactions up to its zxid.
        return event.type === 'flushed'
          ? after([...this.#proposed].some((write) => write <= event.zxid))
          : before(acks && !acksNewLeader);
      case 'afterAck':
        return after(acks && !acksNewLeader);
      case 'beforeCommit':
        return after(event.type === 'committed' && isOwnWrite);
      case 'afterFirstCommit':
        return after(sends(PacketType.COMMIT) && isOwnWrite);
    }
  }

  #remember(event: ProbeEvent): void {
    if (event.type === 'proposed' && isWrite(event.txnType)) addTo(this.#proposed, event.zxid);
    // A zxid of an earlier role may come back in a DIFF.
    if (event.type === 'state') for (const zxids of [this.#proposed, this.#received]) zxids.clear();
    if (event.topic !== 'packet' || event.type !== 'received') return;
    const { packetType, data, zxid } = event;
    const isProposedWrite = packetType === PacketType.PROPOSAL && isWrite(readTxnType(data));
    if (isProposedWrite || packetType === PacketType.NEWLEADER) addTo(this.#received, zxid);
  }
}

/** Sessions open and close in the background, and would trigger a failpoint that is meant for the test's write. */
const isWrite = (txnType: number | null): boolean =>
  txnType !== null && txnType !== OpCode.createSession && txnType !== OpCode.closeSession;

const readTxnType = (txn: Uint8Array | null): number | null =>
  txn === null || txn.length < TXN_TYPE_OFFSET_BYTES + 4
    ? null
    : new DataView(txn.buffer, txn.byteOffset).getInt32(TXN_TYPE_OFFSET_BYTES);

function addTo(zxids: Set<Zxid>, zxid: Zxid): void {
  if (zxids.size >= MAX_ZXIDS_COUNT) zxids.clear();
  zxids.add(zxid);
}
