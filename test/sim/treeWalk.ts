/** Reads one server's whole tree through a new client and compares it with the model and with another server's. */

import type { Sid, Zxid } from '../../src/core/wire/ids.ts';
import { writePathRequest, writeReadRequest } from '../../src/core/wire/clientRequests.ts';
import {
  readGetChildren2Response,
  readGetDataResponse,
} from '../../src/core/wire/clientResponses.ts';
import type { Stat } from '../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../src/core/wire/errorCodes.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import type { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import { ALL_NAMES, authPacket } from './accessRequests.ts';
import type { ClientChecker } from './clientChecker.ts';
import { SimClient } from '../../src/platform/sim/simClient.ts';
import { RunViolation } from '../../src/platform/sim/invariantChecks.ts';
import { type TreeModel, wrongField } from './treeModel.ts';

const SESSION_TIMEOUT_MS = 8_000;
const RETRY_MS = 100;

/** A znode's stat, and the server's zxid when it was read. */
interface Seen {
  readonly stat: Stat;
  readonly zxid: Zxid;
}

export class TreeWalk {
  readonly #ensemble: SimEnsemble;
  readonly #tree: TreeModel;
  readonly #checker: ClientChecker;
  readonly sid: Sid;
  readonly #client: SimClient;
  readonly #seen = new Map<string, Seen>();
  #waiting: string[] = [];
  #done = false;

  constructor(ensemble: SimEnsemble, tree: TreeModel, checker: ClientChecker, sid: Sid) {
    this.#ensemble = ensemble;
    this.#tree = tree;
    this.#checker = checker;
    this.sid = sid;
    const world = ensemble.simulation.machine(`walker-${sid}`, sid).boot();
    this.#client = new SimClient(world, SESSION_TIMEOUT_MS, {
      connected: () => {
        for (const name of ALL_NAMES) this.#client.authenticate(authPacket(name));
        this.#sync();
      },
      lost: () => {
        if (!this.#done) world.clock.after(RETRY_MS, () => this.start());
      },
      event: () => {},
    });
  }

  get done(): boolean {
    return this.#done;
  }

  start(): void {
    this.#seen.clear();
    this.#client.connect(this.#ensemble.clientAddress(this.sid));
  }

  /** Identical trees: throws unless the other server returned the same stats. */
  compare(other: TreeWalk): void {
    for (const path of new Set([...this.#seen.keys(), ...other.#seen.keys()])) {
      const [mine, theirs] = [this.#seen.get(path), other.#seen.get(path)];
      const isSame =
        mine !== undefined && theirs !== undefined && wrongField(mine.stat, theirs.stat) === null;
      if (isSame || this.#hasChanged(path, mine?.zxid, theirs?.zxid)) continue;
      throw new RunViolation(
        `servers ${this.sid} and ${other.sid} differ at ${path}: ${describe(mine)} and ${describe(theirs)}`,
      );
    }
  }

  /** Containers and TTL znodes can expire while the trees are being read. */
  #hasChanged(path: string, one: Zxid | undefined, other: Zxid | undefined): boolean {
    if (one === undefined || other === undefined) return this.#tree.canExpire(path);
    const [first, last] = one < other ? [one, other] : [other, one];
    const changedAt = this.#tree.firstChildChange(path, first);
    return changedAt !== null && changedAt <= last;
  }

  #sync(): void {
    const path = '/';
    this.#client.request(
      OpCode.sync,
      (writer) => writePathRequest(writer, { path }),
      (reply) => {
        if (reply === null) return;
        this.#waiting = ['/', ...this.#tree.paths];
        this.#readNext();
      },
    );
  }

  #readNext(): void {
    const path = this.#waiting.shift();
    if (path === undefined) {
      this.#done = true;
      return;
    }
    this.#client.request(
      OpCode.getData,
      (writer) => writeReadRequest(writer, { path, watch: false }),
      (reply) => {
        if (reply === null) return;
        const node = reply.error === ErrorCode.Ok ? readGetDataResponse(reply.body) : null;
        if (path !== '/') this.#checker.checkNode(path, reply.zxid, node);
        if (node === null) return this.#readNext();
        this.#readChildren(path, { stat: node.stat, zxid: reply.zxid });
      },
    );
  }

  #readChildren(path: string, seen: Seen): void {
    this.#client.request(
      OpCode.getChildren2,
      (writer) => writeReadRequest(writer, { path, watch: false }),
      (reply) => {
        if (reply === null) return;
        if (reply.error !== ErrorCode.Ok) {
          // A TTL znode may expire between the two reads.
          this.#checker.checkNode(path, reply.zxid, null);
          return this.#readNext();
        }
        const { children } = readGetChildren2Response(reply.body);
        const names = children.filter((name) => path !== '/' || name !== 'zookeeper').sort();
        const expected = this.#tree.childrenAt(path, reply.zxid);
        if (names.join() !== expected.join()) {
          throw new RunViolation(
            `server ${this.sid} shows [${names.join(', ')}] under ${path}; the log has [${expected.join(', ')}]`,
          );
        }
        this.#seen.set(path, seen);
        this.#readNext();
      },
    );
  }
}

function describe(seen: Seen | undefined): string {
  return seen === undefined ? 'nothing' : JSON.stringify(seen.stat, plain);
}

function plain(_key: string, value: unknown): unknown {
  return typeof value === 'bigint' ? value.toString() : value;
}
