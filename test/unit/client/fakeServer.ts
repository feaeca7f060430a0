/** A scripted server and the client under test, on one simulated network. */

import { FrameReader } from '../../../src/client/frameReader.ts';
import { buildLengthPrefixedFrame } from '../../../src/client/requestFrame.ts';
import { ZooKeeper, type ZooKeeperOptions } from '../../../src/client/zooKeeper.ts';
import type { Connection, Network } from '../../../src/core/ports/network.ts';
import { Simulation } from '../../../src/platform/sim/simWorld.ts';
import {
  type ConnectRequest,
  readConnectRequest,
  readRequestHeader,
  writeConnectResponse,
  writeReplyHeader,
} from '../../../src/core/wire/connectRecords.ts';
import { sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { JuteReader, type JuteWriter, toBytes } from '../../../src/core/wire/jute.ts';
import { OpCode, Xid } from '../../../src/core/wire/opCodes.ts';
import { writeWatcherEvent } from '../../../src/core/wire/watchRecords.ts';
import { KeeperState } from '../../../src/core/wire/watchTypes.ts';

const PASSWORD = new Uint8Array(16).fill(7);
export const SESSION = { sessionId: sessionId(0x100000abcdef0001n), password: PASSWORD };

export interface FakeRequest {
  readonly xid: number;
  readonly type: number;
  readonly body: JuteReader;
}

/** One connection as the server sees it. Pings are answered automatically. */
export class FakeConnection {
  connectRequest: ConnectRequest | null = null;
  readonly requests: FakeRequest[] = [];
  pingCount = 0;
  closed = false;
  readonly #connection: Connection;
  readonly #frames: FrameReader;
  readonly #server: FakeServer;
  readonly #held: Uint8Array[] = [];

  constructor(server: FakeServer, connection: Connection) {
    this.#server = server;
    this.#connection = connection;
    this.#frames = new FrameReader(server.juteMaxBufferBytes);
  }

  received(bytes: Uint8Array): void {
    this.#frames.push(bytes);
    for (let frame = this.#frames.next(); frame !== null; frame = this.#frames.next()) {
      this.#frame(new JuteReader(frame));
    }
  }

  #frame(reader: JuteReader): void {
    if (this.connectRequest === null) {
      this.connectRequest = readConnectRequest(reader);
      if (this.#server.timeOut !== null) this.welcome(this.#server.timeOut);
      return;
    }
    const { xid, type } = readRequestHeader(reader);
    if (type === OpCode.ping) {
      this.pingCount++;
      if (this.#server.answersPings) this.reply(Xid.PING, 0);
      return;
    }
    this.requests.push({ xid, type, body: reader });
    this.#server.onRequest?.({ xid, type, body: reader }, this);
  }

  welcome(timeOut: number): void {
    const refused = timeOut === 0;
    this.#connection.write(
      buildLengthPrefixedFrame((writer) =>
        writeConnectResponse(writer, {
          protocolVersion: 0,
          timeOut,
          sessionId: refused ? sessionId(0n) : SESSION.sessionId,
          passwd: refused ? new Uint8Array(16) : PASSWORD,
          readOnly: false,
        }),
      ),
    );
  }

  reply(xid: number, err: number, write: (writer: JuteWriter) => void = () => {}, at = 1n): void {
    this.#write(
      buildLengthPrefixedFrame((writer) => {
        writeReplyHeader(writer, { xid, zxid: zxid(xid === Xid.PING ? -1n : at), err });
        write(writer);
      }),
    );
  }

  event(type: number, path: string): void {
    this.#write(
      buildLengthPrefixedFrame((writer) => {
        writeReplyHeader(writer, { xid: Xid.NOTIFICATION, zxid: zxid(-1n), err: 0 });
        writeWatcherEvent(writer, { type, state: KeeperState.SyncConnected, path });
      }),
    );
  }

  /** Sends bytes without a frame. */
  raw(bytes: Uint8Array): void {
    this.#connection.write(bytes);
  }

  /** Sends everything from `write` as one piece. */
  together(write: () => void): void {
    this.#server.gathers = this.#held;
    write();
    this.#server.gathers = null;
    const frames = this.#held.splice(0);
    this.#connection.write(
      toBytes((writer) => {
        for (const frame of frames) writer.raw(frame);
      }),
    );
  }

  close(): void {
    this.closed = true;
    this.#connection.close();
  }

  destroy(): void {
    this.closed = true;
    this.#connection.destroy();
  }

  #write(frame: Uint8Array): void {
    if (this.#server.gathers) this.#server.gathers.push(frame);
    else this.#connection.write(frame);
  }
}

export class FakeServer {
  /** The session timeout that clients get; 0: the server refuses them; null: the test answers. */
  timeOut: number | null = 6_000;
  answersPings = true;
  juteMaxBufferBytes = 0xfffff;
  onRequest: ((request: FakeRequest, connection: FakeConnection) => void) | null = null;
  gathers: Uint8Array[] | null = null;
  readonly connections: FakeConnection[] = [];

  /** The newest connection. */
  get connection(): FakeConnection {
    const last = this.connections.at(-1);
    if (last === undefined) throw new Error('nobody has connected');
    return last;
  }

  get requests(): readonly FakeRequest[] {
    return this.connection.requests;
  }

  accept(connection: Connection) {
    const fake = new FakeConnection(this, connection);
    this.connections.push(fake);
    return {
      opened: () => {},
      received: (bytes: Uint8Array) => fake.received(bytes),
      drained: () => {},
      closed: () => {
        fake.closed = true;
      },
    };
  }
}

/** A client in front of a fake server. */
export function fakeWorld(options: Partial<ZooKeeperOptions> = {}, seed = 1) {
  const simulation = new Simulation(seed);
  const server = new FakeServer();
  const serverWorld = simulation.machine('server', sid(1), 'client').boot();
  const clientMachine = simulation.machine('client', sid(100), 'client');
  const clientWorld = clientMachine.boot();
  serverWorld.network.listen(
    'client',
    'server:2181',
    (connection) => server.accept(connection),
    (reason) => {
      throw new Error(reason);
    },
  );
  const wire = {
    /** Called for each write of the client. */
    written: (): void => {},
    /** `report` tells the client that its connection is open. */
    opened: (report: () => void): void => report(),
  };
  const network: Network = {
    listen: (...args) => clientWorld.network.listen(...args),
    connect: (address, port, handler) => {
      const opened = (): void => wire.opened(() => handler.opened());
      const connection = clientWorld.network.connect(address, port, { ...handler, opened });
      const write = connection.write.bind(connection);
      connection.write = (bytes) => {
        wire.written();
        return write(bytes);
      };
      return connection;
    },
  };
  const zk = new ZooKeeper(
    { clock: clientWorld.clock, random: clientWorld.random, network },
    {
      addresses: ['server:2181'],
      sessionTimeoutMs: 6_000,
      maxReconnectPauseMs: 100,
      ...options,
    },
  );
  const states: string[] = [];
  zk.on('state', (state) => states.push(state));
  const until = async (condition: () => boolean, limitMs = 20_000): Promise<void> => {
    if (!(await simulation.until(condition, limitMs))) throw new Error('it did not come to that');
  };
  const connected = (): Promise<void> => simulation.settle(zk.connected());
  return { simulation, server, zk, states, until, connected, clientMachine, clientWorld, wire };
}
