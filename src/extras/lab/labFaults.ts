/** Applies faults to the lab's simulated machines and network, and emits an event for each change. */

import {
  affectedServers,
  applyFault,
  getClockOffsetMs,
  getLinkDelayMs,
  getDiskCondition,
  type FaultState,
  findFaults,
  hasProcess,
  initialFaultState,
  withNewServer,
  withProcessState,
} from '../../faults/faultState.ts';
import { presenceEvent } from '../../faults/presence.ts';
import type { Fault, ProcessVerb } from '../../core/ports/command.ts';
import type { RoomEvent } from '../../core/ports/probe.ts';
import { DiskHistory } from '../../platform/sim/diskHistory.ts';
import type { SimEnsemble } from '../../platform/sim/ensemble.ts';
import type { LinkFault } from '../../platform/sim/simNetwork.ts';
import { type SessionId, sid as sidOf } from '../../core/wire/ids.ts';

/** Multiplier for a slow disk's flush time. The result stays below the timeouts between servers. */
const SLOW_FLUSH_FACTOR = 100;

export interface LabFaultsHost {
  readonly ensemble: SimEnsemble;
  /** How long a healthy disk takes to flush. */
  readonly flushMs: readonly [number, number];
  /** @throws RunTextError if there is no such client */
  client(name: string): { readonly machine: string; readonly sessionId: SessionId };
  /** Emits an event. `from` is the server that the event is attributed to. */
  emit(event: RoomEvent, from?: number): void;
  /** Called before a server starts. */
  starting(server: number): void;
}

export class LabFaults {
  readonly #host: LabFaultsHost;
  readonly #ensemble: SimEnsemble;
  #state: FaultState;
  /** Servers that are shutting down. */
  readonly #stopping = new Set<number>();

  constructor(host: LabFaultsHost) {
    this.#host = host;
    this.#ensemble = host.ensemble;
    this.#state = initialFaultState(host.ensemble.sids.map(Number));
  }

  /**
   * Injects a fault. A fault that does not apply, such as crashing a stopped server, is ignored, so that a run stays
   * valid when its servers behave differently.
   * @throws RunTextError if the fault names a client that does not exist
   */
  inject(fault: Fault): void {
    const client = 'client' in fault ? this.#host.client(fault.client) : null;
    const before = this.#withExitedServers();
    this.#state = applyFault(before, fault);
    this.#updateMachines(before);
    this.#updateLinks(before);

    const { network } = this.#ensemble.simulation;
    if ('servers' in fault) {
      for (const server of affectedServers(before, fault)) this.#changeProcess(server, fault.verb);
    } else if (fault.verb === 'break') {
      network.reset(this.#nameOf(fault.between[0]), this.#nameOf(fault.between[1]));
    } else if (client !== null && fault.verb === 'expire') {
      this.#ensemble.expireSession(client.sessionId);
    } else if (client !== null && fault.verb === 'cut') {
      for (const server of before.servers) network.reset(client.machine, this.#nameOf(server));
    }
  }

  /** Includes a server that was just added to the ensemble. */
  addServer(server: number): void {
    this.#state = withNewServer(this.#state, server);
  }

  /** Returns the fault state with servers marked as stopped if they have exited on their own, as on a full disk. */
  #withExitedServers(): FaultState {
    return this.#state.servers
      .filter((server) => hasProcess(this.#state, server) && this.#ensemble.status(server) === null)
      .reduce((state, server) => withProcessState(state, server, 'stopped'), this.#state);
  }

  #changeProcess(server: number, verb: ProcessVerb): void {
    const ensemble = this.#ensemble;
    const machine = ensemble.machine(server);
    this.#finishStop(server);
    switch (verb) {
      case 'start':
        this.#host.starting(server);
        this.#host.emit(presenceEvent(server, verb));
        return ensemble.start(server);
      case 'stop':
        this.#stopping.add(server);
        return ensemble.requestStop(server, () => this.#finishStop(server));
      case 'wipe':
        // In the lab, a wipe powers the server off without closing its connections; elsewhere they
        // are closed. Solutions to the `lost-write` challenge rely on the other servers not
        // noticing the wipe.
        if (machine.world !== null) this.#changeProcess(server, 'powerOff');
        ensemble.invariants.diskWiped(machine.sid);
        return machine.disk.wipe();
      case 'crash':
        return this.#crash(server);
      case 'powerOff':
        ensemble.crash(server, 'silent', 'lost');
        break;
      case 'freeze':
      case 'thaw':
        machine[verb]();
        break;
    }
    this.#host.emit(presenceEvent(server, verb));
  }

  /**
   * Kills the server's process. Appends that it had not flushed are already with the operating system, and still
   * reach the disk. The server never reported them as flushed, so the crash event carries the disk's last zxid.
   */
  #crash(server: number): void {
    const ensemble = this.#ensemble;
    const db = ensemble.loadedPeer(server)?.db;
    const flushedZxid =
      db !== undefined && db.lastAppendedZxid > db.lastDurableZxid ? db.lastDurableZxid : null;
    ensemble.crash(server, 'reset', 'kept');
    const event = presenceEvent(server, 'crash');
    if (flushedZxid === null) return this.#host.emit(event);
    const disk = new DiskHistory(ensemble.machine(server).disk);
    disk.update({ kind: 'crashed' });
    this.#host.emit(disk.lastZxid > flushedZxid ? { ...event, loggedZxid: disk.lastZxid } : event);
  }

  /**
   * Completes a pending shutdown immediately. Commands do not wait for a shutdown, so `start` or `wipe` may arrive
   * during one.
   */
  #finishStop(server: number): void {
    if (!this.#stopping.delete(server)) return;
    this.#ensemble.crash(server, 'reset', 'kept');
    this.#host.emit(presenceEvent(server, 'stop'));
  }

  #updateMachines(before: FaultState): void {
    const [low, high] = this.#host.flushMs;
    for (const server of before.servers) {
      const { disk, clockSettings: timepiece } = this.#ensemble.machine(server);
      const diskState = getDiskCondition(this.#state, server);
      const factor = diskState === 'slow' ? SLOW_FLUSH_FACTOR : 1;
      disk.configure({
        flushMs: [low * factor, high * factor],
        capacityBytes: diskState === 'full' ? 0 : Infinity,
      });
      timepiece.wallOffsetMs +=
        getClockOffsetMs(this.#state, server) - getClockOffsetMs(before, server);
    }
  }

  #updateLinks(before: FaultState): void {
    const links: LinkFault[] = [];
    for (const from of before.servers) {
      for (const to of before.servers) {
        const delayMs = getLinkDelayMs(this.#state, from, to);
        if (delayMs !== null)
          links.push({ from: this.#nameOf(from), to: this.#nameOf(to), delayMs });
        const state = cableState(delayMs);
        if (state === cableState(getLinkDelayMs(before, from, to))) continue;
        this.#host.emit({ topic: 'room', type: 'cable', peer: sidOf(to), state }, from);
      }
    }
    for (const { server, client } of findFaults(this.#state, { kind: 'cutOff' })) {
      const [from, to] = [this.#host.client(client).machine, this.#nameOf(server)];
      links.push({ from, to, delayMs: Infinity }, { from: to, to: from, delayMs: Infinity });
    }
    this.#ensemble.simulation.network.setLinkFaults(links);
  }

  #nameOf(server: number): string {
    return this.#ensemble.machine(server).name;
  }
}

function cableState(delayMs: number | null): 'open' | 'slow' | 'held' {
  if (delayMs === null) return 'open';
  return delayMs === Infinity ? 'held' : 'slow';
}
