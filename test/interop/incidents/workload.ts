/** A few applications at work: each holds an ephemeral node and writes now and then, whatever happens to the servers. */

import { setTimeout as pause } from 'node:timers/promises';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { nodeClock, nodeRandom } from '../../../src/platform/node/nodeClock.ts';
import { TcpNetwork } from '../../../src/platform/node/tcpNetwork.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { KeeperError } from '../../../src/core/wire/errorCodes.ts';

const WRITE_EVERY_MS = 40;
const NODE_COUNT = 20;
const SESSION_TIMEOUT_MS = 6_000;
const world = { clock: nodeClock, random: nodeRandom, network: new TcpNetwork() };

export interface ApplicationOptions {
  readonly sessionTimeoutMs?: number;
  readonly juteMaxBufferBytes?: number;
}

/** Turns the observer with this id into a voter. */
export async function promote(sid: number, address: string): Promise<void> {
  const client = new ZooKeeper(world, { addresses: [address] });
  const { data } = await client.getData('/zookeeper/config');
  const lines = new TextDecoder().decode(data ?? undefined).split('\n');
  const line = lines.find((each) => each.startsWith(`server.${sid}=`));
  if (line === undefined) throw new Error(`server ${sid} is not a member`);
  await client.reconfigure({
    joiningServers: line.replace('observer', 'participant'),
    leavingServers: null,
    newMembers: null,
    curConfigId: -1n,
  });
  await client.close();
}

export class Application {
  readonly #name: string;
  readonly #addresses: readonly string[];
  readonly #options: ApplicationOptions;
  readonly #work: Promise<void>;
  #client: ZooKeeper;
  #isStopping = false;

  constructor(name: string, addresses: readonly string[], options: ApplicationOptions = {}) {
    this.#name = name;
    this.#addresses = addresses;
    this.#options = options;
    this.#client = this.#connect();
    this.#work = this.#run();
  }

  /** As an application writes that does not know a limit; false if the connection was lost over it. */
  async write(path: string, byteCount: number): Promise<boolean> {
    return this.#attempt(() => this.#client.create(path, new Uint8Array(byteCount)));
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#work;
    await this.#client.close();
  }

  #connect(): ZooKeeper {
    return new ZooKeeper(world, {
      addresses: this.#addresses,
      sessionTimeoutMs: SESSION_TIMEOUT_MS,
      ...this.#options,
    });
  }

  async #run(): Promise<void> {
    for (let n = 0; !this.#isStopping; n++) {
      if (this.#client.state === 'expired') this.#client = this.#connect();
      const path = `/${this.#name}-${n % NODE_COUNT}`;
      // The node is there from the second round on, and the lock after a lost connection.
      if (n % NODE_COUNT === 0) {
        await this.#attempt(() =>
          this.#client.create(`/lock-${this.#name}`, 'held', { mode: CreateMode.EPHEMERAL }),
        );
      }
      if (n < NODE_COUNT) await this.#attempt(() => this.#client.create(path, String(n)));
      else await this.#attempt(() => this.#client.setData(path, String(n)));
      await pause(WRITE_EVERY_MS);
    }
  }

  async #attempt(request: () => Promise<unknown>): Promise<boolean> {
    try {
      await request();
      return true;
    } catch (error) {
      if (error instanceof KeeperError) return false;
      throw error;
    }
  }
}
