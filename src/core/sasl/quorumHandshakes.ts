/**
 * The two sides of the SASL handshake between servers (`SaslQuorumAuthLearner` and
 * `SaslQuorumAuthServer`). The server that opens a connection acts as the SASL client.
 */

import type { ByteQueue } from '../base/byteQueue.ts';
import type { CloseReason } from '../ports/network.ts';
import type { Random } from '../ports/random.ts';
import {
  AuthStatus,
  type QuorumAuthPacket,
  SaslStep,
  takeAuthPacket,
} from '../wire/quorumAuthPackets.ts';
import {
  answerChallenge,
  type ChallengeResponse,
  type DigestMd5Server,
  QUORUM_SERVICE,
  type SaslCredentials,
} from './digestMd5.ts';
import { SaslError } from './directives.ts';
import type { Handshake } from './handshakeGate.ts';

/** The connection on which a handshake runs. `step` is a {@link SaslStep}. */
export interface AuthChannel {
  send(step: number, packet: QuorumAuthPacket): void;
  received(step: number, packet: QuorumAuthPacket): void;
}

const NO_TOKEN = new Uint8Array(0);

export class LearnerHandshake implements Handshake {
  readonly #channel: AuthChannel;
  readonly #credentials: SaslCredentials;
  readonly #random: Random;
  readonly #authenticated: () => void;
  #hasStarted = false;
  #response: ChallengeResponse | null = null;

  constructor(
    channel: AuthChannel,
    credentials: SaslCredentials,
    random: Random,
    authenticated: () => void,
  ) {
    this.#channel = channel;
    this.#credentials = credentials;
    this.#random = random;
    this.#authenticated = authenticated;
  }

  opened(): void {
    this.#hasStarted = true;
    this.#channel.send(SaslStep.START, { status: AuthStatus.IN_PROGRESS, token: NO_TOKEN });
  }

  read(input: ByteQueue): boolean {
    const packet = takeAuthPacket(input);
    if (packet === null) return false;
    const expected = this.#response === null ? AuthStatus.IN_PROGRESS : AuthStatus.SUCCESS;
    if (packet.status !== expected) {
      this.#channel.received(SaslStep.ERROR, packet);
      throw new SaslError(`the peer rejected user ${this.#credentials.username} or its password`);
    }
    if (this.#response === null) {
      this.#answer(packet);
      return this.read(input);
    }
    this.#channel.received(SaslStep.SUCCESS, packet);
    this.#response.verifyServer(packet.token);
    this.#authenticated();
    return true;
  }

  #answer(challenge: QuorumAuthPacket): void {
    this.#channel.received(SaslStep.CHALLENGE, challenge);
    this.#response = answerChallenge(
      challenge.token,
      QUORUM_SERVICE,
      this.#credentials,
      this.#random,
    );
    const { token } = this.#response;
    this.#channel.send(SaslStep.RESPONSE, { status: AuthStatus.IN_PROGRESS, token });
  }

  interrupted(reason: CloseReason): CloseReason {
    if (!this.#hasStarted || reason.kind !== 'ended') return reason;
    const hint = this.#response === null ? '; check that it has quorum.auth.enableSasl=true' : '';
    return {
      kind: 'broken',
      message: `the peer closed the connection during SASL authentication${hint}`,
    };
  }
}

export class ServerHandshake implements Handshake {
  readonly #channel: AuthChannel;
  readonly #sasl: DigestMd5Server;
  #hasChallenged = false;

  constructor(channel: AuthChannel, sasl: DigestMd5Server) {
    this.#channel = channel;
    this.#sasl = sasl;
  }

  read(input: ByteQueue): boolean {
    const packet = takeAuthPacket(input);
    if (packet === null) return false;
    this.#channel.received(this.#hasChallenged ? SaslStep.RESPONSE : SaslStep.START, packet);
    const token = this.#evaluate(packet.token);
    if (this.#sasl.user !== null) {
      this.#channel.send(SaslStep.SUCCESS, { status: AuthStatus.SUCCESS, token });
      return true;
    }
    this.#hasChallenged = true;
    this.#channel.send(SaslStep.CHALLENGE, { status: AuthStatus.IN_PROGRESS, token });
    return this.read(input);
  }

  #evaluate(token: Uint8Array): Uint8Array {
    try {
      return this.#sasl.evaluate(token);
    } catch (error) {
      this.#channel.send(SaslStep.ERROR, { status: AuthStatus.ERROR, token: NO_TOKEN });
      throw error;
    }
  }
}
