/**
 * Checks read-only mode in chaos runs. A client visits each server that becomes read-only, reads from it and tries to
 * write.
 */

import type { ProbeRecord } from '../../src/core/ports/probe.ts';
import type { World } from '../../src/core/ports/world.ts';
import { writeReadRequest, writeSetDataRequest } from '../../src/core/wire/clientRequests.ts';
import { readGetDataResponse } from '../../src/core/wire/clientResponses.ts';
import { ErrorCode, errorName } from '../../src/core/wire/errorCodes.ts';
import { type Sid, type Zxid, zxidToString } from '../../src/core/wire/ids.ts';
import { OpCode } from '../../src/core/wire/opCodes.ts';
import { SimClient, type SimReply } from '../../src/platform/sim/simClient.ts';
import type { LoadContext } from './clientLoad.ts';

const SESSION_TIMEOUT_MS = 1_000;
const VISIT_EVERY_MS = 150;

export class ReadOnlyLoad {
  readonly #context: LoadContext;
  readonly #world: World;
  readonly #pickPath: () => string;
  /** The last zxid on the disk of each read-only server. */
  readonly #servers = new Map<Sid, Zxid>();
  #visitCount = 0;
  #isStopped = false;

  constructor(context: LoadContext, world: World, pickPath: () => string) {
    this.#context = context;
    this.#world = world;
    this.#pickPath = pickPath;
    context.ensemble.simulation.subscribe(['peer', 'txn', 'request', 'storage'], (record) =>
      this.#observe(record),
    );
  }

  stop(): void {
    this.#isStopped = true;
  }

  #observe({ sid, event }: ProbeRecord): void {
    const { checker, ensemble, note } = this.#context;
    if (event.type !== 'serving' && !this.#servers.has(sid)) return;
    const status = ensemble.status(sid);
    if (event.type === 'serving' && event.readOnly === true && status !== null) {
      note('read-only: started');
      this.#servers.set(sid, status.loggedZxid);
      this.#world.clock.soon(() => this.#visit(sid));
    }
    const logged = this.#servers.get(sid);
    if (logged === undefined || status?.readOnly !== true) return;
    // Read-only mode: such a server changes nothing, and only a server without a leader is read-only.
    checker.check(
      event.topic !== 'txn' && status.state === 'LOOKING',
      () => `read-only server ${sid} reports ${event.type} while it is ${status.state}`,
    );
    if (event.type !== 'replied') return;
    // Read-only reads show the server's whole log, committed or not.
    checker.check(
      event.zxid === logged,
      () =>
        `read-only server ${sid} replies at ${zxidToString(event.zxid)}; its log ends at ${zxidToString(logged)}`,
    );
  }

  #visit(sid: Sid): void {
    const { ensemble } = this.#context;
    if (this.#isStopped || ensemble.status(sid)?.readOnly !== true) return;
    const visit = this.#visitCount++;
    const client: SimClient = new SimClient(this.#world, SESSION_TIMEOUT_MS, {
      connected: () => this.#readAndWrite(client, visit),
      lost: () => this.#world.clock.after(VISIT_EVERY_MS, () => this.#visit(sid)),
      event: () => {},
    });
    client.connect(ensemble.clientAddress(sid), true);
    this.#world.clock.after(SESSION_TIMEOUT_MS, () => client.disconnect());
  }

  #readAndWrite(client: SimClient, visit: number): void {
    const { checker, note } = this.#context;
    const path = this.#pickPath();
    client.request(
      OpCode.getData,
      (writer) => writeReadRequest(writer, { path, watch: true }),
      (reply) => reply !== null && this.#checkRead(path, reply),
    );
    const value = `read-only ${visit}`;
    checker.forbid(value);
    const write = {
      path,
      data: new TextEncoder().encode(value),
      version: -1,
    };
    client.request(
      OpCode.setData,
      (writer) => writeSetDataRequest(writer, write),
      (reply) => {
        if (reply === null) return;
        note('read-only: write refused');
        checker.check(
          reply.error === ErrorCode.NotReadOnly,
          () => `a read-only server answers a write with ${errorName(reply.error)}`,
        );
        // The other sessions are left to expire.
        if (visit % 2 === 0) client.request(OpCode.closeSession, noBody, noBody);
        else client.disconnect();
      },
    );
  }

  /** The model knows only committed transactions. A log that ends in one must match it. */
  #checkRead(path: string, { zxid, error, body }: SimReply): void {
    const { checker, ensemble, note } = this.#context;
    if (!ensemble.invariants.committed.includes(zxid)) {
      if (zxid > 0n) note('read-only: read of an uncommitted state');
      return;
    }
    note('read-only: read of a committed state');
    if (error === ErrorCode.NoAuth) return;
    checker.checkNode(path, zxid, error === ErrorCode.NoNode ? null : readGetDataResponse(body));
  }
}

const noBody = (): void => {};
