/**
 * Clients with common bugs, for any three servers. Each resolves with whether its bug has shown. `buggyClients.test.ts` runs
 * them on Apache ZooKeeper and in Node, and `productionLike.spec.ts` in tabs.
 */

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { askFourLetterWord } from '../../../src/client/fourLetterWord.ts';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { Clock } from '../../../src/core/ports/clock.ts';
import { writeConnectRequest } from '../../../src/core/wire/connectRecords.ts';
import { ErrorCode, hasCode } from '../../../src/core/wire/errorCodes.ts';
import { sessionId, zxid } from '../../../src/core/wire/ids.ts';
import { JuteWriter } from '../../../src/core/wire/jute.ts';
import { AddWatchMode, CreateMode } from '../../../src/platform/node/client.ts';
import { nodeClock, nodeRandom } from '../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../src/platform/node/tcpNetwork.ts';

export interface Servers {
  /** The leader's comes first. */
  readonly addresses: readonly string[];
  killLeader(): Promise<unknown>;
}

interface BuggyClient {
  readonly bug: string;
  /** A bug that depends on a race or on the moment shows there only in some runs. */
  readonly onApache: 'always' | 'sometimes';
  /** It would disturb the other clients, so it runs after them. */
  readonly runsAlone?: true;
  shows(stage: Stage): Promise<boolean>;
}

interface Client {
  readonly zk: ZooKeeper;
  /** Stops its timers, as a long pause of its process would. It sends no more pings. */
  stall(): void;
}

const network = new TcpNetwork();
const EPHEMERAL = { mode: CreateMode.EPHEMERAL };
const CONTENDER = { mode: CreateMode.EPHEMERAL_SEQUENTIAL };

/** Opens the sessions of one client, and closes them afterwards. */
class Stage {
  readonly servers: Servers;
  readonly #clients: ZooKeeper[] = [];

  constructor(servers: Servers) {
    this.servers = servers;
  }

  /** `server` is an index into the addresses. */
  create(server: number, sessionTimeoutMs = 30_000): Client {
    let isStalled = false;
    const clock: Clock = {
      now: nodeClock.now,
      wallTime: nodeClock.wallTime,
      soon: (task) => nodeClock.soon(task),
      after: (delayMs, task) => nodeClock.after(delayMs, () => isStalled || task()),
    };
    const addresses = this.servers.addresses.slice(server, server + 1);
    const zk = new ZooKeeper(
      { clock, random: nodeRandom, network },
      { addresses, sessionTimeoutMs },
    );
    this.#clients.push(zk);
    return { zk, stall: () => (isStalled = true) };
  }

  async open(server = 0): Promise<ZooKeeper> {
    const { zk } = this.create(server);
    await zk.connected();
    return zk;
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((zk) => zk.close()));
  }
}

async function failsWith(code: number, call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return false;
  } catch (error) {
    if (hasCode(error, code)) return true;
    throw error;
  }
}

async function addContenders(zk: ZooKeeper, parent: string): Promise<readonly string[]> {
  await zk.create(parent);
  return Promise.all([1, 2, 3, 4, 5].map(() => zk.create(`${parent}/lock-`, '', CONTENDER)));
}

/** Whether the znode of a client that stalls is deleted within that time. */
async function expiresWithin(stage: Stage, timeoutMs: number, waitMs: number): Promise<boolean> {
  const [owner, witness] = [stage.create(0, timeoutMs), await stage.open()];
  const path = await owner.zk.create('/owner-', '', CONTENDER);
  owner.stall();
  const waited = pause(waitMs, false, { ref: false });
  const { promise: deleted, resolve } = Promise.withResolvers<boolean>();
  assert.ok(await witness.exists(path, () => resolve(true)));
  return Promise.race([deleted, waited]);
}

export const BUGGY_CLIENTS: readonly BuggyClient[] = [
  {
    bug: 'takes the first child for a lock’s holder',
    onApache: 'always',
    async shows(stage) {
      const zk = await stage.open();
      const [oldest] = await addContenders(zk, '/mutex');
      return `/mutex/${(await zk.getChildren('/mutex')).children[0]}` !== oldest;
    },
  },
  {
    bug: 'takes the last of getEphemerals for its newest znode',
    onApache: 'always',
    async shows(stage) {
      const zk = await stage.open();
      const paths = await addContenders(zk, '/lock');
      return (await zk.getEphemerals('/lock')).at(-1) !== paths.at(-1);
    },
  },
  {
    bug: 'expects an ended session’s znodes to go in creation order',
    onApache: 'always',
    async shows(stage) {
      const [owner, witness] = [await stage.open(), await stage.open()];
      const paths = await addContenders(owner, '/members');
      const deleted: unknown[] = [];
      await witness.addWatch('/members', AddWatchMode.PERSISTENT_RECURSIVE, ({ path }) => {
        deleted.push(path);
      });
      await owner.close();
      await witness.sync();
      assert.equal(deleted.length, paths.length);
      return String(deleted) !== String(paths);
    },
  },
  {
    bug: 'checks health with ruok',
    onApache: 'always',
    async shows({ servers }) {
      const address = servers.addresses[0] ?? '';
      return (await askFourLetterWord({ clock: nodeClock, network }, address, 'ruok')) !== 'imok';
    },
  },
  {
    bug: 'asks for a session of 60 s, and pauses for 50 s',
    onApache: 'always',
    shows: (stage) => expiresWithin(stage, 60_000, 50_000),
  },
  {
    bug: 'asks for a session of 1 s, and expects a takeover within 3 s',
    onApache: 'always',
    shows: async (stage) => !(await expiresWithin(stage, 1_000, 3_000)),
  },
  {
    bug: 'restarts, waits for its timeout and 0.5 s, and registers once',
    onApache: 'sometimes',
    async shows(stage) {
      // An expiry is rounded up to the next tick. A lucky attempt thus ends on a tick, and the next one starts at
      // the worst moment, just after it.
      for (let round = 0; round < 5; round++)
        if (!(await expiresWithin(stage, 4_000, 4_500))) return true;
      return false;
    },
  },
  {
    bug: 'creates its container once, and empties it every second',
    onApache: 'sometimes',
    async shows(stage) {
      const zk = await stage.open();
      await zk.create('/queue', '', { mode: CreateMode.CONTAINER });
      for (let round = 0; round < 30; round++) {
        if (await failsWith(ErrorCode.NoNode, zk.create('/queue/job', '', EPHEMERAL))) return true;
        await zk.delete('/queue/job');
        await pause(1_000);
      }
      return false;
    },
  },
  {
    bug: 'creates a TTL znode',
    onApache: 'always',
    async shows(stage) {
      const options = { mode: CreateMode.PERSISTENT_WITH_TTL, ttlMs: 60_000 };
      return failsWith(ErrorCode.Unimplemented, (await stage.open()).create('/ttl', '', options));
    },
  },
  {
    bug: 'reads another client’s write without sync',
    onApache: 'sometimes',
    async shows(stage) {
      const [writer, reader] = [await stage.open(1), await stage.open(2)];
      await writer.create('/config');
      await reader.sync();
      for (let round = 0; round < 200; round++) {
        const { version } = await writer.setData('/config', '');
        if ((await reader.getData('/config')).stat.version < version) return true;
      }
      return false;
    },
  },
  {
    bug: 'expects one watch event for each change',
    onApache: 'sometimes',
    async shows(stage) {
      const [writer, watcher] = [await stage.open(0), await stage.open(1)];
      await writer.create('/counter');
      await watcher.sync();
      let eventCount = 0;
      const reads: Promise<unknown>[] = [];
      const watch = (): void =>
        void reads.push(
          watcher.getData('/counter', ({ path }) => {
            if (path !== '/counter') return;
            eventCount++;
            watch();
          }),
        );
      watch();
      await reads[0];
      for (let round = 0; round < 200; round++) await writer.setData('/counter', '');
      await watcher.sync();
      await Promise.all(reads);
      return eventCount < 200;
    },
  },
  {
    bug: 'keeps a zxid in 32 bits',
    onApache: 'always',
    async shows(stage) {
      const { czxid } = (await (await stage.open()).create2('/zxid')).stat;
      return BigInt.asIntN(32, czxid) !== czxid;
    },
  },
  {
    bug: 'leaks 200 connections',
    onApache: 'always',
    runsAlone: true,
    async shows({ servers: { addresses } }) {
      const leaked: Connection[] = [];
      try {
        // These connections send no pings. Open them in batches, or on a busy machine the first sessions
        // would expire before the limit is reached.
        while (leaked.length < 200) {
          const opened = await Promise.all(
            Array.from({ length: 10 }, (_, index) =>
              openOnce(addresses[(leaked.length + index) % addresses.length] ?? ''),
            ),
          );
          leaked.push(...opened.filter((connection) => connection !== null));
          if (opened.includes(null)) return true;
        }
        return false;
      } finally {
        for (const connection of leaked) connection.close();
      }
    },
  },
  {
    bug: 'tries once to connect, 100 ms after the leader is killed',
    onApache: 'always',
    runsAlone: true,
    async shows({ servers }) {
      const follower = servers.addresses[1] ?? '';
      // The last client's connections may still count against the limit.
      let connection = await openOnce(follower);
      while (connection === null) connection = await pause(100).then(() => openOnce(follower));
      const { promise: dropped, resolve } = Promise.withResolvers<void>();
      connection.onClose = resolve;
      const killed = servers.killLeader();
      await dropped;
      await pause(100);
      const next = await openOnce(follower);
      next?.close();
      await killed;
      return next === null;
    },
  },
];

interface Connection {
  onClose: () => void;
  close(): void;
}

/** Opens a session without any retry, as Java's client does for a waiting request. Null if the server closes the connection. */
function openOnce(address: string): Promise<Connection | null> {
  const writer = new JuteWriter();
  writer.int(0);
  writeConnectRequest(writer, {
    protocolVersion: 0,
    lastZxidSeen: zxid(0n),
    timeOut: 40_000,
    sessionId: sessionId(0n),
    passwd: new Uint8Array(16),
    readOnly: false,
  });
  writer.patchInt(0, writer.length - 4);
  return new Promise((resolve) => {
    const opened = { onClose: () => resolve(null), close: () => socket.destroy() };
    const socket = network.connect(address, 'client', {
      opened: () => void socket.write(writer.toBytes()),
      received: () => resolve(opened),
      drained: () => {},
      closed: () => opened.onClose(),
    });
  });
}

/** Returns the bugs that have stayed hidden. The leader is dead afterwards. */
export async function listHiddenBugs(
  servers: Servers,
  clients: readonly BuggyClient[],
): Promise<readonly string[]> {
  const run = async (client: BuggyClient): Promise<readonly string[]> => {
    const stage = new Stage(servers);
    try {
      return (await client.shows(stage)) ? [] : [client.bug];
    } finally {
      await stage.close();
    }
  };
  const hidden = await Promise.all(clients.filter(({ runsAlone }) => !runsAlone).map(run));
  for (const client of clients.filter(({ runsAlone }) => runsAlone)) hidden.push(await run(client));
  return hidden.flat();
}
