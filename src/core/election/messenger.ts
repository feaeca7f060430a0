/**
 * Encodes and decodes election notifications, including the configuration they carry
 * (`FastLeaderElection.Messenger`).
 */

import { ConfigError } from '../config/configError.ts';
import { parseQuorumVerifier } from '../config/configText.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Ballot, Probe } from '../ports/probe.ts';
import type { ServerState } from '../wire/serverStates.ts';
import {
  decodeNotification,
  encodeNotification,
  type Notification,
} from '../wire/electionMessages.ts';
import type { Sid } from '../wire/ids.ts';
import { JuteError } from '../wire/jute.ts';
import type { ElectionChannel } from './electionChannel.ts';
import type { ElectionPeer } from './electionPeer.ts';
import type { LeaderProposal } from './vote.ts';

/** A notification and its sender. */
export interface ReceivedNotification {
  readonly from: Sid;
  readonly notification: Notification;
}

export class Messenger {
  readonly #probe: Probe;
  readonly #peer: ElectionPeer;
  readonly #channel: ElectionChannel;
  /** Returns null outside an election. */
  readonly #recvset: () => readonly Ballot[] | null;
  /** The last encoded message. It is usually the next one sent, so the probe need not decode it. */
  #latest: { readonly message: Uint8Array; readonly notification: Notification } | null = null;
  /** The message that is being processed, until its receipt has been reported. */
  #unreported: ReceivedNotification | null = null;

  constructor(
    probe: Probe,
    peer: ElectionPeer,
    channel: ElectionChannel,
    recvset: () => readonly Ballot[] | null,
  ) {
    this.#recvset = recvset;
    this.#probe = probe;
    this.#peer = peer;
    this.#channel = channel;
  }

  send(to: Iterable<Sid>, proposal: LeaderProposal, round: bigint, state: ServerState): void {
    this.reportReceipt();
    const notification: Notification = {
      version: 2,
      state,
      leader: proposal.id,
      zxid: proposal.zxid,
      electionEpoch: round,
      peerEpoch: proposal.peerEpoch,
      config: this.#peer.quorumVerifier().toString(),
    };
    const message = encodeNotification(notification);
    this.#latest = { message, notification };
    for (const sid of to) this.#channel.toSend(sid, message);
  }

  /** Reports a sent message to the probe. */
  emitSent(to: Sid, message: Uint8Array): void {
    if (!this.#probe.watches('election')) return;
    const notification =
      this.#latest?.message === message ? this.#latest.notification : decodeNotification(message);
    this.#emit('notificationSent', to, notification);
  }

  /** Decodes a message. Returns an error message if it is malformed. Otherwise call {@link reportReceipt} next. */
  read(from: Sid, message: Uint8Array): ReceivedNotification | string {
    try {
      const notification = decodeNotification(message);
      if (from !== this.#peer.sid && this.#probe.watches('election')) {
        this.#unreported = { from, notification };
      }
      return { from, notification };
    } catch (error) {
      if (error instanceof JuteError) return error.message;
      throw error;
    }
  }

  /** Reports the last message once: after its vote has been counted, and before anything that it causes. */
  reportReceipt(): void {
    if (this.#unreported === null) return;
    const { from, notification } = this.#unreported;
    this.#unreported = null;
    this.#emit('notificationReceived', from, notification, this.#recvset());
  }

  /**
   * Returns the sender's configuration if it is newer than ours, otherwise null. A parse error is
   * reported to the probe, but the vote in the message still counts, as in ZooKeeper.
   */
  newerConfig({ from, notification }: ReceivedNotification): QuorumVerifier | null {
    const ours = this.#peer.quorumVerifier();
    if (notification.config === null || notification.config === ours.toString()) return null;
    try {
      const theirs = parseQuorumVerifier(notification.config);
      return theirs.version > ours.version ? theirs : null;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.ignored(
        from,
        `its configuration cannot be parsed (the vote still counts): ${error.message}`,
      );
      return null;
    }
  }

  /** Whether the sender has missed a reconfiguration. */
  hasOlderConfig({ notification }: ReceivedNotification): boolean {
    const [, hex] = /^version=([0-9a-f]{1,16})$/m.exec(notification.config ?? '') ?? [];
    return hex !== undefined && BigInt(`0x${hex}`) < this.#peer.quorumVerifier().version;
  }

  /** Reports to the probe why a notification was ignored. */
  ignored(from: Sid, reason: string, unknownLeader?: Sid): void {
    this.reportReceipt();
    if (!this.#probe.watches('election')) return;
    const candidate = unknownLeader === undefined ? {} : { unknownLeader };
    this.#probe.emit({ topic: 'election', type: 'ignored', from, reason, ...candidate });
  }

  #emit(
    type: 'notificationSent' | 'notificationReceived',
    peer: Sid,
    { state, leader, zxid, peerEpoch, electionEpoch }: Notification,
    recvset: readonly Ballot[] | null = null,
  ): void {
    const vote = { leader, zxid, peerEpoch };
    this.#probe.emit({
      topic: 'election',
      type,
      peer,
      state,
      vote,
      round: electionEpoch,
      ...(recvset && { recvset }),
    });
  }
}
