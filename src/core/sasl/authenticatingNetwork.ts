/**
 * Adds SASL to the election and quorum ports of a network. The election and the roles see only
 * connections that have passed the handshake, and their own timeouts and limits cover one that
 * stalls.
 *
 * On the election port, the handshake follows the preamble, so the caller writes its preamble
 * before the connection opens.
 */

import type { ByteQueue } from '../base/byteQueue.ts';
import { jaasCredentials, jaasPasswords } from '../config/authConfig.ts';
import type { PeerConfig } from '../config/peerConfig.ts';
import type { Timer } from '../ports/clock.ts';
import type { Address, Connection, ConnectionHandler, Network, Port } from '../ports/network.ts';
import type { World } from '../ports/world.ts';
import { takePreamble } from '../wire/electionMessages.ts';
import type { Sid } from '../wire/ids.ts';
import { encodeAuthPacket, nextIsAuthPacket } from '../wire/quorumAuthPackets.ts';
import { DigestMd5Server, QUORUM_SERVICE } from './digestMd5.ts';
import { SaslError } from './directives.ts';
import { HandshakeGate } from './handshakeGate.ts';
import { HandshakeEvents } from './handshakeEvents.ts';
import { type AuthChannel, LearnerHandshake, ServerHandshake } from './quorumHandshakes.ts';

/** Returns the world itself unless `quorum.auth.enableSasl` is set. */
export function withQuorumSasl(world: World, config: PeerConfig): World {
  if (!config.quorumEnableSasl) return world;
  const { clock, disk, random, probe, switches } = world;
  return {
    clock,
    disk,
    random,
    probe,
    switches,
    network: new AuthenticatingNetwork(world, config),
  };
}

class AuthenticatingNetwork implements Network {
  readonly listenSecurely: Network['listenSecurely'];
  readonly #world: World;
  readonly #config: PeerConfig;
  readonly #events: HandshakeEvents;
  readonly #passwords: ReadonlyMap<string, string>;

  constructor(world: World, config: PeerConfig) {
    this.#world = world;
    this.listenSecurely = world.network.listenSecurely?.bind(world.network);
    this.#config = config;
    this.#events = new HandshakeEvents(world.probe, config);
    this.#passwords = jaasPasswords(config, config.quorumServerLoginContext);
  }

  prefetchHost(host: string): void {
    this.#world.network.prefetchHost?.(host);
  }

  readonly listen: Network['listen'] = (port, address, accept, failed) => {
    const { network } = this.#world;
    if (port !== 'election' && port !== 'quorum')
      return network.listen(port, address, accept, failed);
    const timers = new Set<Timer>();
    const listener = network.listen(
      port,
      address,
      (connection) => this.#accept(connection, port, accept(connection), timers),
      failed,
    );
    return {
      close: () => {
        for (const timer of timers) timer.cancel();
        listener.close();
      },
    };
  };

  connect(address: Address, port: Port, handler: ConnectionHandler): Connection {
    const { network, random } = this.#world;
    const config = this.#config;
    if (!config.quorumLearnerRequireSasl) return network.connect(address, port, handler);
    const peer = this.#events.peerAt(address, port);
    const handshake = new LearnerHandshake(
      this.#channel(() => connection, port, peer),
      jaasCredentials(config, config.quorumLearnerLoginContext),
      random,
      () => handler.opened(),
    );
    const gate = new HandshakeGate(handler, () => connection, handshake);
    const connection = network.connect(address, port, gate);
    return connection;
  }

  #accept(
    connection: Connection,
    port: Port,
    handler: ConnectionHandler,
    timers: Set<Timer>,
  ): ConnectionHandler {
    const { quorumServerRequireSasl: isRequired, quorumCnxnTimeoutMs } = this.#config;
    const preamble = new HeldPreamble(port === 'election');
    let handshake: ServerHandshake | null = null;
    let isWaitOver = false;
    const endWait = (): void => {
      isWaitOver = true;
      if (!isRequired && handshake === null) gate.advance();
    };
    const authenticate = (input: ByteQueue): boolean => {
      if (handshake !== null) return handshake.read(input);
      const isAuth = nextIsAuthPacket(input);
      if (isAuth === null) return isWaitOver && !isRequired;
      if (!isAuth && !isRequired) return true;
      if (!isAuth) {
        throw new SaslError(
          'the peer did not authenticate; set quorum.auth.learnerRequireSasl=true on it',
        );
      }
      const peer = preamble.sid ?? this.#events.peerAt(connection.remoteAddress, port);
      handshake = new ServerHandshake(
        this.#channel(() => connection, port, peer),
        new DigestMd5Server(QUORUM_SERVICE, this.#passwords, this.#world.random),
      );
      return handshake.read(input);
    };
    const gate: HandshakeGate = new HandshakeGate(handler, () => connection, {
      read: (input) => {
        if (!preamble.take(input) || !authenticate(input)) return false;
        preamble.putBack(input);
        return true;
      },
      // Without SASL, a peer with a lower sid sends its preamble and closes.
      interrupted: (reason) => {
        endWait();
        return reason;
      },
    });
    if (port === 'election' && !isRequired) {
      // Without SASL, a peer that has no vote to send stays silent after its preamble.
      const timer = this.#world.clock.after(quorumCnxnTimeoutMs / 2, () => {
        timers.delete(timer);
        endWait();
      });
      timers.add(timer);
    }
    return gate;
  }

  #channel(connection: () => Connection, port: Port, peer: Sid | null): AuthChannel {
    return {
      send: (step, packet) => {
        this.#events.emit('sent', connection(), port, peer, step, packet);
        connection().write(encodeAuthPacket(packet));
      },
      received: (step, packet) => {
        this.#events.emit('received', connection(), port, peer, step, packet);
      },
    };
  }
}

/** Holds back the preamble of an election connection until the peer has authenticated. */
class HeldPreamble {
  sid: Sid | null = null;
  #bytes: Uint8Array | null;

  constructor(isExpected: boolean) {
    this.#bytes = isExpected ? null : new Uint8Array(0);
  }

  /** Returns false while the preamble is incomplete. */
  take(input: ByteQueue): boolean {
    if (this.#bytes !== null) return true;
    const arrived = input.take(input.length);
    input.push(arrived);
    const preamble = takePreamble(input);
    if (preamble === null) return false;
    this.sid = preamble.sid;
    this.#bytes = arrived.subarray(0, arrived.length - input.length);
    return true;
  }

  putBack(input: ByteQueue): void {
    if (this.#bytes !== null) input.unshift(this.#bytes);
  }
}
