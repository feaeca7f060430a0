/**
 * Reports the steps of a handshake between servers as packet events, for the message view. An event
 * has the token's length but never its bytes, because a proof allows guessing the password offline.
 */

import type { PeerConfig } from '../config/peerConfig.ts';
import type { QuorumServer } from '../config/quorumServer.ts';
import type { Address, Connection, Port } from '../ports/network.ts';
import type { Probe } from '../ports/probe.ts';
import { zxid, type Sid } from '../wire/ids.ts';
import type { QuorumAuthPacket } from '../wire/quorumAuthPackets.ts';

const hostOf = (address: Address): string => address.replace(/:\d+$/, '');

export class HandshakeEvents {
  readonly #probe: Probe;
  readonly #members: readonly QuorumServer[];

  constructor(probe: Probe, { quorumVerifier }: PeerConfig) {
    this.#probe = probe;
    this.#members = [...(quorumVerifier?.allMembers.values() ?? [])];
  }

  /**
   * The server at an address, or null if it is unknown. A learner names itself only after the
   * handshake, so on the quorum port this works only if every server has its own host.
   */
  peerAt(address: Address, port: Port): Sid | null {
    const matches = this.#members.filter((member) =>
      port === 'election'
        ? member.electionAddresses.includes(address)
        : hostOf(member.quorumAddress) === hostOf(address),
    );
    return matches.length === 1 ? (matches[0]?.sid ?? null) : null;
  }

  emit(
    type: 'sent' | 'received',
    connection: Connection,
    port: Port,
    peer: Sid | null,
    step: number,
    { token }: QuorumAuthPacket,
  ): void {
    if (peer === null || !this.#probe.watches('packet')) return;
    this.#probe.emit({
      topic: 'packet',
      type,
      connection: connection.id,
      peer,
      ...(port === 'election' ? { onElectionPort: true } : {}),
      offsetBytes: 0,
      packetType: step,
      zxid: zxid(-1n),
      data: null,
      dataBytes: token.length,
    });
  }
}
