/** Tests connection managers on a simulated network, with some peers scripted at the byte level. */

import { describe, expect, it } from 'vitest';
import { ByteQueue } from '../../../../src/core/base/byteQueue.ts';
import { parseQuorumVerifier } from '../../../../src/core/config/configText.ts';
import type { MessageReceiver } from '../../../../src/core/election/electionChannel.ts';
import {
  QuorumCnxManager,
  type CnxManagerConfig,
} from '../../../../src/core/election/quorumCnxManager.ts';
import type { Clock } from '../../../../src/core/ports/clock.ts';
import type {
  CloseReason,
  Connection,
  ConnectionHandler,
  Network,
} from '../../../../src/core/ports/network.ts';
import type { ConnectionEvent, ProbeEvent } from '../../../../src/core/ports/probe.ts';
import { Simulation, type SimWorld } from '../../../../src/platform/sim/simWorld.ts';
import {
  encodePreamble,
  frameElectionMessage,
  MAX_ELECTION_MESSAGE_BYTES,
  PREAMBLE_VERSION_ADDRESS_LIST,
  PREAMBLE_VERSION_ONE_ADDRESS,
  takeElectionMessage,
  takePreamble,
  type Preamble,
} from '../../../../src/core/wire/electionMessages.ts';
import { sid, type Sid } from '../../../../src/core/wire/ids.ts';
import { ElectingPeer, verifierOf } from './electingPeer.ts';

const CONFIG: CnxManagerConfig = {
  cnxTimeoutMs: 5_000,
  quorumCnxnTimeoutMs: 10_000,
  electionPortBindRetryCount: 3,
  quorumListenOnAllIPs: false,
  multiAddressEnabled: false,
  reconfigEnabled: false,
};
const SETTLE_MS = 50;
/** Slightly longer than a connection must stay open to be considered stable. */
const STABLE_MS = 1_050;

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
const bytesOf = (message: string): Uint8Array => new Uint8Array(Buffer.from(message));

/** A real manager on its machine. */
class Server implements MessageReceiver {
  readonly world: SimWorld;
  readonly peer: ElectingPeer;
  readonly manager: QuorumCnxManager;
  readonly inbox: string[] = [];
  readonly outbox: string[] = [];
  readonly losses: number[] = [];
  readonly events: ConnectionEvent[] = [];

  constructor(fixture: Fixture, number: number, config: Partial<CnxManagerConfig>) {
    this.world = fixture.simulation.machine(`tab-${number}`, sid(number)).boot();
    this.peer = new ElectingPeer(number, fixture.verifier);
    const { clock, probe, network } = this.world;
    const world = { clock, probe, network: fixture.wrapNetwork(network, clock) };
    this.manager = new QuorumCnxManager(world, this.peer, { ...CONFIG, ...config });
    fixture.simulation.subscribe(['connection'], ({ sid: at, event }) => {
      if (at === this.peer.sid && event.topic === 'connection') this.events.push(event);
    });
    this.manager.start(this);
  }

  received(from: Sid, message: Uint8Array): string | null {
    const body = text(message);
    this.inbox.push(`${from}: ${body}`);
    return body === 'invalid' ? 'invalid message' : null;
  }

  sent = (to: Sid, message: Uint8Array): void => void this.outbox.push(`${to}: ${text(message)}`);
  lost = (from: Sid): void => void this.losses.push(Number(from));

  send(to: number, message: string): void {
    this.manager.toSend(sid(to), bytesOf(message));
  }

  closeReasons(): string[] {
    return this.events.flatMap((event) => (event.type === 'closed' ? [event.reason] : []));
  }
}

/** One end of a connection whose bytes the test reads and writes itself. */
class RawSocket implements ConnectionHandler {
  connection: Connection | null = null;
  readonly stream = new ByteQueue();
  isOpen = false;
  end: CloseReason | null = null;

  opened = (): void => void (this.isOpen = true);
  received = (bytes: Uint8Array): void => this.stream.push(bytes);
  drained = (): void => {};
  closed = (reason: CloseReason): void => void (this.end = reason);

  write(bytes: Uint8Array): void {
    if (this.connection === null) throw new Error('not connected');
    this.connection.write(bytes);
  }

  send(message: string): void {
    this.write(frameElectionMessage(bytesOf(message)));
  }

  preamble(): Preamble | null {
    return takePreamble(this.stream);
  }

  messages(): string[] {
    const found: string[] = [];
    for (;;) {
      const message = takeElectionMessage(this.stream);
      if (message === null) return found;
      found.push(text(message));
    }
  }
}

class Fixture {
  readonly simulation = new Simulation(7);
  readonly verifier;
  wrapNetwork = (network: Network, _: Clock): Network => network;

  constructor(verifier = verifierOf(5)) {
    this.verifier = verifier;
  }

  server(number: number, config: Partial<CnxManagerConfig> = {}): Server {
    return new Server(this, number, config);
  }

  /** Listens on a scripted server's election port. Returns the connections it accepts. */
  listen(number: number, address = `tab-${number}:3888`): RawSocket[] {
    const sockets: RawSocket[] = [];
    const host = address.slice(0, address.lastIndexOf(':'));
    const world = this.simulation.machine(host, sid(number)).boot();
    world.network.listen(
      'election',
      address,
      (connection) => {
        const socket = new RawSocket();
        socket.connection = connection;
        socket.isOpen = true;
        sockets.push(socket);
        return socket;
      },
      (reason) => {
        throw new Error(reason);
      },
    );
    return sockets;
  }

  /** Dials a server's election port from a scripted machine. */
  dial(to: number, from = 'elsewhere'): RawSocket {
    const machine = this.simulation.machine(from, sid(99));
    const world = machine.world ?? machine.boot();
    const socket = new RawSocket();
    socket.connection = world.network.connect(`tab-${to}:3888`, 'election', socket);
    return socket;
  }

  settle(ms = SETTLE_MS): void {
    this.simulation.time.runFor(ms);
  }
}

const preamble = (from: bigint | number, ...addresses: string[]): Uint8Array =>
  encodePreamble(
    { sid: sid(from), addresses },
    addresses.length > 1 ? PREAMBLE_VERSION_ADDRESS_LIST : PREAMBLE_VERSION_ONE_ADDRESS,
  );

describe('of two servers, the one with the higher sid', () => {
  it('dials, and both use that connection', () => {
    const fixture = new Fixture();
    const [one, three] = [fixture.server(1), fixture.server(3)];
    three.send(1, 'vote');
    fixture.settle();
    one.send(3, 'answer');
    fixture.settle();
    expect([one.inbox, three.inbox]).toEqual([['3: vote'], ['1: answer']]);
    expect(three.events).toMatchObject([{ type: 'opened', direction: 'dialled', peer: 1n }]);
    expect(one.events).toMatchObject([{ type: 'opened', direction: 'accepted', peer: 3n }]);
  });

  it('dials back when the other connects first, and receives its message', () => {
    const fixture = new Fixture();
    const [one, three] = [fixture.server(1), fixture.server(3)];
    one.send(3, 'vote');
    fixture.settle();
    expect(three.inbox).toEqual(['1: vote']);
    expect(one.events).toMatchObject([
      { type: 'opened', direction: 'dialled', peer: 3n },
      { type: 'closed', by: 'us', peer: 3n },
      { type: 'opened', direction: 'accepted', peer: 3n },
    ]);
    expect(three.closeReasons()).toEqual(['server 1 has the lower sid and will be dialled back']);
  });

  it('keeps one connection when both dial at once', () => {
    const fixture = new Fixture();
    const [one, two] = [fixture.server(1), fixture.server(2)];
    one.send(2, 'from one');
    two.send(1, 'from two');
    fixture.settle();
    expect(one.manager.connectedToPeer(sid(2))).toBe(true);
    expect(two.manager.connectedToPeer(sid(1))).toBe(true);
    expect(new Set(one.inbox)).toEqual(new Set(['2: from two']));
    expect(new Set(two.inbox)).toEqual(new Set(['1: from one']));
    const closedCount = two.closeReasons().length;
    fixture.settle(60_000);
    expect(two.closeReasons()).toHaveLength(closedCount);
  });

  it('receives only a preamble when the other dials', () => {
    const fixture = new Fixture();
    const sockets = fixture.listen(3);
    fixture.server(1).send(3, 'vote');
    fixture.settle();
    expect(sockets).toHaveLength(1);
    expect(sockets[0]?.preamble()).toEqual({ sid: 1n, addresses: ['tab-1:3888'] });
    expect(sockets[0]?.stream.length).toBe(0);
    expect(sockets[0]?.end).toEqual({ kind: 'ended' });
  });

  it('sends its preamble first, then its messages', () => {
    const fixture = new Fixture();
    const sockets = fixture.listen(1);
    const three = fixture.server(3);
    three.send(1, 'a');
    fixture.settle();
    three.send(1, 'b');
    fixture.settle();
    expect(sockets[0]?.preamble()).toEqual({ sid: 3n, addresses: ['tab-3:3888'] });
    expect(sockets[0]?.messages()).toEqual(['a', 'b']);
  });

  it('replaces its connection when the other has lost it and asks to reconnect', () => {
    const fixture = new Fixture();
    const sockets = fixture.listen(1);
    const three = fixture.server(3);
    three.send(1, 'vote');
    fixture.settle();
    fixture.dial(3, 'tab-1').write(preamble(1, 'tab-1:3888'));
    fixture.settle();
    expect(sockets).toHaveLength(2);
    expect(sockets[0]?.end).not.toBeNull();
    expect(sockets[1]?.preamble()?.sid).toBe(3n);
    expect(sockets[1]?.messages()).toEqual(['vote']);
  });

  it('keeps a connection that is newer than the request to reconnect', () => {
    const fixture = new Fixture();
    const sockets = fixture.listen(1);
    const three = fixture.server(3);
    fixture.settle();
    const request = fixture.dial(3, 'tab-1');
    fixture.settle();
    three.send(1, 'vote');
    fixture.settle();
    request.write(preamble(1, 'tab-1:3888'));
    fixture.settle();
    expect(request.end).toEqual({ kind: 'ended' });
    expect(sockets).toHaveLength(1);
    expect(sockets[0]?.end).toBeNull();
  });
});

describe('dialling a server back', () => {
  it('uses the address in its preamble', () => {
    const fixture = new Fixture();
    fixture.server(3);
    const sockets = fixture.listen(1, 'moved:4000');
    fixture.dial(3).write(preamble(1, 'moved:4000'));
    fixture.settle();
    expect(sockets[0]?.preamble()?.sid).toBe(3n);
  });

  it('works with IPv6 addresses', () => {
    const fixture = new Fixture();
    fixture.server(3);
    const sockets = fixture.listen(1, '[fd00::1]:4000');
    fixture.dial(3).write(preamble(1, '[fd00::1]:4000'));
    fixture.settle();
    expect(sockets).toHaveLength(1);
  });

  it('uses the configured address when the preamble has none, or only a wildcard', () => {
    for (const announced of [preamble(1, '0.0.0.0:3888'), preamble(1, '[::]:3888'), bareSid(1n)]) {
      const fixture = new Fixture();
      fixture.server(3);
      const sockets = fixture.listen(1);
      fixture.dial(3).write(announced);
      fixture.settle();
      expect(sockets).toHaveLength(1);
    }
  });

  it('uses the first valid address of a list', () => {
    const fixture = new Fixture();
    fixture.server(3);
    const sockets = fixture.listen(1, 'moved:4000');
    fixture.dial(3).write(preamble(1, '0.0.0.0:1', 'moved:4000'));
    fixture.settle();
    expect(sockets).toHaveLength(1);
  });

  it('reaches a server that is not in the configuration', () => {
    const fixture = new Fixture(verifierOf(3, [], 'server.9=tab-9:2888:3888'));
    fixture.server(9);
    const sockets = fixture.listen(5);
    fixture.dial(9, 'tab-5').write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    expect(sockets[0]?.preamble()?.sid).toBe(9n);
  });
});

const bareSid = (value: bigint): Uint8Array => {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, value);
  return bytes;
};

describe('an accepted connection', () => {
  it.each([
    ['of an unknown protocol version', bareSid(-5n), /unknown protocol version/],
    ['with an oversized address', preamble(5, 'x'.repeat(2049)), /2049 bytes of addresses/],
    ['with an empty address', preamble(5, ''), /0 bytes of addresses/],
    ['with an address without a port', preamble(5, 'tab-5'), /in the preamble: server 5 at tab-5/],
    ['with an invalid port', preamble(5, 'tab-5:port'), /in the preamble: server 5/],
    ['with an invalid host', preamble(5, 'ta b:3888'), /in the preamble: server 5/],
    ['with brackets that do not match', preamble(5, '[::1:3888'), /in the preamble: server 5/],
    ['with a negative sid', preamble(-3, 'tab-5:3888'), /in the preamble: server -3/],
    ['with our own sid', preamble(3, 'tab-3:3888'), /claims our own sid 3/],
  ])('%s is closed without affecting other connections', (_what, bytes, reason) => {
    const fixture = new Fixture();
    const [three, four] = [fixture.server(3), fixture.server(4)];
    four.send(3, 'vote');
    fixture.settle();
    const socket = fixture.dial(3);
    socket.write(bytes);
    fixture.settle();
    expect(socket.end).not.toBeNull();
    expect(three.closeReasons()).toEqual([expect.stringMatching(reason)]);
    expect(three.events).toContainEqual(expect.objectContaining({ type: 'closed', by: 'fault' }));
    four.send(3, 'again');
    fixture.settle();
    expect(three.inbox).toEqual(['4: vote', '4: again']);
  });

  it.each([
    ['from a second host', 5, 'twin', 'tab-5:3888'],
    ['that advertises a second address', 5, 'tab-5', 'twin:3888'],
    ['that asks to be dialled at a second address', 1, 'tab-1', 'twin:3888'],
  ])('%s is reported as another server with the same myid', (_what, number, host, own) => {
    const fixture = new Fixture();
    fixture.listen(number);
    const three = fixture.server(3);
    fixture.dial(3, `tab-${number}`).write(preamble(number, `tab-${number}:3888`));
    fixture.settle();
    fixture.dial(3, host).write(preamble(number, own));
    fixture.settle();
    expect(three.events).toContainEqual(
      expect.objectContaining({
        type: 'closed',
        by: 'fault',
        reason: `server ${number} has connected from ${host} as ${own} too; unless it has just moved, two servers have the same myid`,
      }),
    );
  });

  it('that advertises a new election port is not reported if a reconfiguration may have moved it', () => {
    const fixture = new Fixture();
    const three = fixture.server(3, { reconfigEnabled: true });
    fixture.dial(3, 'tab-5').write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    fixture.dial(3, 'tab-5').write(preamble(5, 'tab-5:3889'));
    fixture.settle();
    const closed = three.events.filter(({ type }) => type === 'closed');
    expect(closed).toMatchObject([{ by: 'us' }]);
  });

  it('from a server that has moved is not reported if the older connection has closed', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const older = fixture.dial(3, 'tab-5');
    older.write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    older.connection?.close();
    fixture.settle();
    fixture.dial(3, 'elsewhere').write(preamble(5, 'elsewhere:3888'));
    fixture.settle();
    expect(three.closeReasons()).toEqual(['closed by the peer']);
  });

  it('is closed if it does not identify itself in time', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    socket.write(preamble(5, 'tab-5:3888').slice(0, 15));
    fixture.settle(CONFIG.quorumCnxnTimeoutMs - 100);
    expect(socket.end).toBeNull();
    fixture.settle(200);
    expect(socket.end).not.toBeNull();
    expect(three.closeReasons()).toEqual(['it sent no preamble within 10000 ms']);
  });

  it('may stay idle indefinitely once it has identified itself', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    socket.write(preamble(5, 'tab-5:3888'));
    fixture.settle(3_600_000);
    expect(socket.end).toBeNull();
    expect(three.manager.connectedToPeer(sid(5))).toBe(true);
  });

  it('may deliver its preamble and messages in pieces of any size', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    const stream = [
      ...preamble(5, 'tab-5:3888'),
      ...frameElectionMessage(bytesOf('a')),
      ...frameElectionMessage(bytesOf('bc')),
    ];
    for (const byte of stream) socket.write(Uint8Array.of(byte));
    fixture.settle();
    expect(three.inbox).toEqual(['5: a', '5: bc']);
  });

  it('from outside the ensemble replaces the oldest such connection when there are too many', () => {
    const fixture = new Fixture();
    const [three] = [fixture.server(3), fixture.server(4)];
    const sockets = Array.from({ length: 101 }, (_, i) => {
      const socket = fixture.dial(3);
      fixture.settle(1);
      if (i === 50) socket.write(preamble(50, 'elsewhere:1'));
      return socket;
    });
    fixture.settle();
    expect(sockets.map(({ end }) => end !== null).lastIndexOf(true)).toBe(0);
    expect(three.manager.connectedToPeer(sid(50))).toBe(true);
    sockets[50]?.connection?.destroy();
    fixture.settle();
    expect(three.manager.connectedToPeer(sid(50))).toBe(false);
    // The slot is free again.
    fixture.dial(3);
    fixture.settle();
    expect(sockets[1]?.end).toBeNull();
  });

  it('from an observer without a sid is assigned one, so that replies reach it', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const [first, second] = [fixture.dial(3), fixture.dial(3)];
    for (const socket of [first, second]) {
      socket.write(preamble(2n ** 63n - 1n, 'elsewhere:1'));
      fixture.settle();
    }
    first.send('who leads?');
    fixture.settle();
    second.send('and now?');
    fixture.settle();
    expect(three.inbox).toEqual(['-1: who leads?', '-2: and now?']);
    three.send(-2, 'three');
    fixture.settle();
    expect([first.messages(), second.messages()]).toEqual([[], ['three']]);
  });

  it('from a ZooKeeper 3.4 server works with a bare sid as its preamble', () => {
    const fixture = new Fixture(verifierOf(5, [5]));
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    socket.write(bareSid(5n));
    socket.send('who leads?');
    fixture.settle();
    expect(three.inbox).toEqual(['5: who leads?']);
    three.send(5, 'three');
    fixture.settle();
    expect(socket.messages()).toEqual(['three']);
  });
});

describe('three servers that each restart five times', () => {
  it('have exactly one connection per pair after every start', () => {
    const fixture = new Fixture(verifierOf(3));
    const open = new Map<number, Set<number>>([1, 2, 3].map((one) => [one, new Set()]));
    fixture.simulation.subscribe(['connection'], ({ sid: at, event }) => {
      if (event.topic !== 'connection') return;
      const connections = open.get(Number(at));
      if (event.type === 'opened') connections?.add(event.connection);
      if (event.type === 'closed') connections?.delete(event.connection);
    });
    const servers = new Map([1, 2, 3].map((one) => [one, fixture.server(one)]));
    const talk = (): void => {
      for (const [one, server] of servers) {
        for (const other of servers.keys()) if (other !== one) server.send(other, 'vote');
      }
      fixture.settle(STABLE_MS);
    };
    const counts = (): number[] => [...servers.keys()].map((one) => open.get(one)?.size ?? 0);
    talk();
    expect(counts()).toEqual([2, 2, 2]);
    for (const restarted of [1, 2, 3]) {
      for (let round = 0; round < 5; round++) {
        fixture.simulation.machine(`tab-${restarted}`, sid(restarted)).crash();
        open.set(restarted, new Set());
        servers.delete(restarted);
        fixture.settle(STABLE_MS);
        expect(counts()).toEqual([1, 1]);
        servers.set(restarted, fixture.server(restarted));
        talk();
        expect(counts()).toEqual([2, 2, 2]);
      }
    }
  });
});

describe('a newer connection with the same server', () => {
  it('replaces the older one, which is closed', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const [older, newer] = [fixture.dial(3), fixture.dial(3)];
    older.write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    newer.write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    expect([older.end !== null, newer.end]).toEqual([true, null]);
    three.send(5, 'vote');
    fixture.settle();
    expect(newer.messages()).toEqual(['vote']);
    expect(three.closeReasons()).toEqual(['replaced by a newer connection to the same server']);
  });
});

describe('messages', () => {
  it('that are queued are replaced by newer ones, and the last is delivered when the peer starts', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    for (const message of ['a', 'b', 'c']) three.send(1, message);
    fixture.settle(CONFIG.cnxTimeoutMs + 100);
    expect(three.manager.haveDelivered()).toBe(false);
    const sockets = fixture.listen(1);
    three.manager.connectAll();
    fixture.settle();
    sockets[0]?.preamble();
    expect(sockets[0]?.messages()).toEqual(['c']);
    expect(three.outbox).toEqual(['1: c']);
    expect(three.manager.haveDelivered()).toBe(true);
  });

  it('are resent on a new connection if no newer one is queued', () => {
    const fixture = new Fixture();
    const sockets = fixture.listen(1);
    const three = fixture.server(3);
    three.send(1, 'vote');
    fixture.settle();
    sockets[0]?.connection?.destroy();
    fixture.settle();
    three.manager.connectAll();
    fixture.settle();
    sockets[1]?.preamble();
    expect(sockets[1]?.messages()).toEqual(['vote']);
    sockets[1]?.connection?.destroy();
    fixture.settle();
    three.send(1, 'newer');
    fixture.settle();
    sockets[2]?.preamble();
    expect(sockets[2]?.messages()).toEqual(['newer']);
    expect(three.outbox).toEqual(['1: vote', '1: vote', '1: newer']);
  });

  it('to a peer that does not read are dropped, except the newest', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    socket.write(preamble(5, 'tab-5:3888'));
    fixture.settle();
    socket.connection?.pause();
    const large = 'x'.repeat(400_000);
    for (let i = 0; i < 10; i++) {
      three.send(5, `${i}${large}`);
      fixture.settle();
    }
    socket.connection?.resume();
    fixture.settle(1_000);
    const got = socket.messages().map((message) => message.charAt(0));
    expect(got.length).toBeLessThan(5);
    expect(got.at(-1)).toBe('9');
  });

  it('to the server itself are delivered asynchronously, keeping the last 100', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    for (let i = 0; i < 150; i++) three.send(3, String(i));
    expect(three.inbox).toEqual([]);
    fixture.settle(0);
    expect(three.inbox).toHaveLength(100);
    expect([three.inbox[0], three.inbox.at(-1)]).toEqual(['3: 50', '3: 149']);
  });

  it.each([
    ['of zero length', new Uint8Array(4)],
    ['of negative length', Uint8Array.of(255, 255, 255, 255)],
    ['over the limit', lengthOf(MAX_ELECTION_MESSAGE_BYTES + 1)],
    ['that the receiver rejects', frameElectionMessage(bytesOf('invalid'))],
  ])('%s close only their own connection', (_what, bytes) => {
    const fixture = new Fixture();
    const [three, four] = [fixture.server(3), fixture.server(4)];
    four.send(3, 'vote');
    const socket = fixture.dial(3);
    socket.write(preamble(5, 'tab-5:3888'));
    socket.send('fine');
    socket.write(bytes);
    socket.send('never heard');
    fixture.settle();
    expect(socket.end).not.toBeNull();
    four.send(3, 'again');
    fixture.settle();
    expect(three.inbox.filter((body) => body.startsWith('5'))).not.toContain('5: never heard');
    expect(three.inbox.filter((body) => body.startsWith('4'))).toEqual(['4: vote', '4: again']);
    expect(three.manager.connectedToPeer(sid(5))).toBe(false);
  });

  it('of exactly the maximum length are accepted', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const socket = fixture.dial(3);
    socket.write(preamble(5, 'tab-5:3888'));
    socket.send('x'.repeat(MAX_ELECTION_MESSAGE_BYTES));
    fixture.settle(1_000);
    expect(three.inbox[0]).toHaveLength(MAX_ELECTION_MESSAGE_BYTES + 3);
  });

  it('to an unknown server are dropped', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    three.send(42, 'hello?');
    three.manager.connectAll();
    fixture.settle(10_000);
    expect(three.events).toEqual([]);
    expect(three.manager.haveDelivered()).toBe(false);
  });
});

function lengthOf(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setInt32(0, value);
  return bytes;
}

describe('a dial', () => {
  it('times out without delaying other dials', () => {
    const fixture = new Fixture();
    const [one, three] = [fixture.server(1), fixture.server(3, { cnxTimeoutMs: 2_000 })];
    three.send(2, 'undeliverable');
    three.send(1, 'vote');
    fixture.settle();
    expect(one.inbox).toEqual(['3: vote']);
    fixture.settle(1_900);
    expect(three.closeReasons()).toEqual([]);
    fixture.settle(100);
    expect(three.closeReasons()).toEqual(['no answer from tab-2:3888 within 2000 ms']);
  });

  it('does not start twice at the same time', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    for (let i = 0; i < 5; i++) {
      three.send(2, String(i));
      three.manager.connectAll();
    }
    fixture.settle(CONFIG.cnxTimeoutMs + 100);
    expect(three.closeReasons()).toHaveLength(1);
  });

  it('does not start again when the other server repeats its request', () => {
    const fixture = new Fixture();
    const three = fixture.server(3, { cnxTimeoutMs: 2_000 });
    for (let i = 0; i < 3; i++) {
      fixture.dial(3).write(preamble(1, 'unreachable:1'));
      fixture.settle();
    }
    fixture.settle(2_100);
    const dials = three
      .closeReasons()
      .filter((reason) => reason.startsWith('no answer from unreachable:1'));
    expect(dials).toHaveLength(1);
  });

  it('is retried only for a new message or on connectAll', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    three.send(2, 'vote');
    fixture.settle(60_000);
    expect(three.closeReasons()).toHaveLength(1);
    three.manager.connectAll();
    fixture.settle(60_000);
    expect(three.closeReasons()).toHaveLength(2);
  });

  it('tries each of a server’s addresses in turn', () => {
    const config = ['server.1=a:1:2|b:1:2:participant', 'server.2=x:1:2', 'server.3=tab-3:1:3888'];
    const fixture = new Fixture(parseQuorumVerifier(config.join('\n')));
    const sockets = fixture.listen(1, 'b:2');
    const three = fixture.server(3, { multiAddressEnabled: true });
    three.send(1, 'vote');
    fixture.settle(CONFIG.cnxTimeoutMs + 100);
    expect(sockets).toHaveLength(0);
    three.manager.connectAll();
    fixture.settle();
    expect(sockets).toHaveLength(1);
    const stream = sockets[0]?.stream;
    expect([stream?.peekInt(), stream?.peekInt(4)]).toEqual([-1, -65535]);
  });
});

describe('a connected server', () => {
  it('counts as lost when either side closes the connection, until it reconnects', () => {
    const fixture = new Fixture();
    const [one, three] = [fixture.server(1), fixture.server(3)];
    expect(three.manager.hasLost(sid(1))).toBe(false);
    three.send(1, 'vote');
    fixture.settle(STABLE_MS);
    fixture.simulation.machine('tab-1', sid(1)).crash();
    fixture.settle();
    expect([three.losses, three.manager.hasLost(sid(1))]).toEqual([[1], true]);
    const again = fixture.server(1);
    again.send(3, 'here');
    fixture.settle(STABLE_MS);
    expect(three.manager.hasLost(sid(1))).toBe(false);
    three.manager.halt();
    fixture.settle();
    expect([again.losses, again.manager.hasLost(sid(3)), one.losses]).toEqual([[3], true, []]);
  });

  it('does not count as lost right after connecting, since both may have dialled at once', () => {
    const fixture = new Fixture();
    const [one, three] = [fixture.server(1), fixture.server(3)];
    three.send(1, 'vote');
    fixture.settle();
    expect(one.inbox).toHaveLength(1);
    fixture.simulation.machine('tab-1', sid(1)).crash();
    fixture.settle();
    expect([three.losses, three.manager.hasLost(sid(1))]).toEqual([[], false]);
  });

  it('counts as lost even right after connecting, if an election has ended meanwhile', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    fixture.server(1);
    three.send(1, 'vote');
    fixture.settle();
    three.manager.electionEnded();
    fixture.simulation.machine('tab-1', sid(1)).crash();
    fixture.settle();
    expect([three.losses, three.manager.hasLost(sid(1))]).toEqual([[1], true]);
  });

  it('counts as lost even right after connecting, if it connected outside an election', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    three.peer.state = 'LEADING';
    fixture.server(1).send(3, 'vote');
    fixture.settle();
    fixture.simulation.machine('tab-1', sid(1)).crash();
    fixture.settle();
    expect([three.losses, three.manager.hasLost(sid(1))]).toEqual([[1], true]);
  });

  it('does not count as lost when it only asks to be dialled again', () => {
    const fixture = new Fixture();
    const three = fixture.server(3);
    const sockets = fixture.listen(1);
    three.send(1, 'vote');
    fixture.settle(STABLE_MS);
    expect(sockets).toHaveLength(1);
    fixture.dial(3, 'tab-1').write(preamble(1, 'tab-1:3888'));
    fixture.settle();
    expect([sockets.length, three.manager.hasLost(sid(1))]).toEqual([2, false]);
  });
});

describe('the election port', () => {
  it('is tried three times, a second apart, before a bind failure is reported', () => {
    const fixture = new Fixture();
    const machine = fixture.simulation.machine('tab-3', sid(3));
    const world = machine.boot();
    const accept = (): ConnectionHandler => new RawSocket();
    const taken = world.network.listen('election', 'tab-3:3888', accept, () => {});
    const peer = new ElectingPeer(3, fixture.verifier);
    const receiver: MessageReceiver = { received: () => null, sent: () => {}, lost: () => {} };
    new QuorumCnxManager(world, peer, CONFIG).start(receiver);
    fixture.settle(1_900);
    expect(peer.portFailures).toEqual([]);
    fixture.settle(200);
    expect(peer.portFailures).toEqual([
      expect.stringMatching(/tab-3:3888 .*after 3 tries: address/),
    ]);

    const unlimited = new ElectingPeer(3, fixture.verifier);
    const warnings: string[] = [];
    const emit = (event: ProbeEvent) => event.type === 'warning' && warnings.push(event.message);
    const probe = { watches: () => true, emit };
    const { clock, network } = world;
    const manager = new QuorumCnxManager({ clock, network, probe }, unlimited, {
      ...CONFIG,
      electionPortBindRetryCount: 0,
    });
    manager.start(receiver);
    fixture.settle(90_000);
    const warning = expect.stringMatching(/^cannot listen at \S+:3888 .* keep trying/);
    expect(warnings).toEqual([warning, warning]);
    taken.close();
    fixture.settle(1_100);
    const socket = fixture.dial(3);
    fixture.settle();
    expect([unlimited.portFailures, socket.isOpen]).toEqual([[], true]);
  });

  it('can listen on all addresses', () => {
    const fixture = new Fixture();
    const three = fixture.server(3, { quorumListenOnAllIPs: true });
    fixture.server(4).send(3, 'vote');
    fixture.settle();
    expect(three.inbox).toEqual(['4: vote']);
  });
});

describe('a connection manager that stops', () => {
  it('closes all its connections and sends nothing more', () => {
    const fixture = new Fixture();
    const [three, four] = [fixture.server(3), fixture.server(4)];
    four.send(3, 'vote');
    three.send(1, 'undeliverable');
    const unidentified = fixture.dial(3);
    fixture.settle();
    three.manager.halt();
    three.send(3, 'to myself');
    three.send(4, 'to four');
    fixture.settle();
    const late = fixture.dial(3);
    fixture.settle(60_000);
    expect(unidentified.end).not.toBeNull();
    expect(late.end?.kind).toBe('refused');
    expect(four.manager.connectedToPeer(sid(3))).toBe(false);
    expect([three.inbox, four.inbox]).toEqual([['4: vote'], []]);
  });
});

describe('a dial whose handshake has started', () => {
  const HANDSHAKE_MS = 600;

  /** Every outgoing connection opens only after a handshake, as with TLS. */
  function securedFixture(): Fixture {
    const fixture = new Fixture();
    fixture.wrapNetwork = (network, clock) => ({
      listen: (...args) => network.listen(...args),
      connect: (address, port, handler) =>
        network.connect(address, port, {
          opened() {
            handler.handshakeStarted?.();
            clock.after(HANDSHAKE_MS, () => handler.opened());
          },
          received: (bytes) => handler.received(bytes),
          drained: () => handler.drained(),
          closed: (reason) => handler.closed(reason),
        }),
    });
    return fixture;
  }

  function connectAs(number: number, to: number, fixture: Fixture): RawSocket {
    const socket = fixture.dial(to);
    socket.write(preamble(number, `tab-${number}:3888`));
    fixture.settle();
    return socket;
  }

  /** Server 3 connects to server 1 during the handshake of the opposite dial, which has then just finished. */
  function crossed() {
    const fixture = securedFixture();
    const ours = fixture.listen(3);
    const one = fixture.server(1, { finalizeEarly: true });
    one.send(3, 'vote');
    fixture.settle();
    const theirs = connectAs(3, 1, fixture);
    one.manager.electionEnded();
    fixture.settle(HANDSHAKE_MS);
    return { fixture, one, ours, theirs };
  }

  it('finishes although the peer has dialled first', () => {
    const { ours } = crossed();
    expect(ours.map((socket) => [socket.preamble()?.sid, socket.end])).toEqual([
      [1n, { kind: 'ended' }],
    ]);
  });

  it('is not given up as stale when the peer asks to be dialled', () => {
    const fixture = securedFixture();
    const ours = fixture.listen(1);
    fixture.server(3, { finalizeEarly: true }).send(1, 'vote');
    fixture.settle(HANDSHAKE_MS - 2 * SETTLE_MS);
    connectAs(1, 3, fixture);
    fixture.settle(HANDSHAKE_MS);
    expect(ours.map(({ end }) => end)).toEqual([null]);
  });

  it('makes the peer replace its connection, which is no loss', () => {
    const { fixture, one, theirs } = crossed();
    theirs.connection?.close();
    fixture.settle(HANDSHAKE_MS);
    expect(one.manager.connectedToPeer(sid(3))).toBe(true);
    connectAs(3, 1, fixture);
    fixture.settle(10 * HANDSHAKE_MS);
    expect(one.losses).toEqual([]);
  });

  it('does not hide the loss of a peer that fails to dial back', () => {
    const { fixture, one, theirs } = crossed();
    theirs.connection?.close();
    fixture.settle(3 * HANDSHAKE_MS);
    expect([one.losses, one.manager.connectedToPeer(sid(3))]).toEqual([[3], false]);
  });

  it('does not delay the report of a later loss', () => {
    const { fixture, one, theirs } = crossed();
    fixture.settle(HANDSHAKE_MS);
    theirs.connection?.close();
    fixture.settle();
    expect(one.losses).toEqual([3]);
  });
});
