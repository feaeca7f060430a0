/**
 * The faults of one server in a room. It applies each command to its own copy of the fault state and keeps the entries
 * that belong to this server. Every entry expires, so that a forgotten fault cannot ruin a room.
 */

import { FaultError, readFault } from '../../faults/fault.ts';
import {
  type ActiveFault,
  applyFault,
  type FaultState,
  getProcessState,
  type ProcessState,
  checkProcessFault,
  withProcessState,
} from '../../faults/faultState.ts';
import { getServerCondition, type ServerCondition } from '../../faults/serverCondition.ts';
import { tryParseSessionId, findSession } from '../../faults/sessionNames.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { ClientFault, Fault, ProcessVerb } from '../../core/ports/command.ts';
import type { TabFault } from '../membership/admin.ts';
import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';
import { describeBreak, describeExpiry, describeFault, type FaultLabel } from './faultText.ts';
import type { FaultOrder } from './controlMessages.ts';

/** How long pages show an instantaneous fault, such as a broken connection. */
const NOTICE_MS = 10_000;

export interface FaultyServer {
  readonly sid: number;
  /** Also true while it is frozen or shutting down. */
  readonly running: boolean;
  readonly leads: boolean;
  start(): void;
  stop(): void;
  /** Kills the server's process. */
  crash(): void;
  /** Kills the process and starts a new one on the same disk. */
  restart(): void;
  /** Kills the process and empties the disk. Rejects with a {@link FaultError}. */
  wipe(): Promise<void>;
  /** Resolves when the condition has taken effect. */
  setCondition(condition: ServerCondition): Promise<void>;
  /** Breaks the connections with that server. */
  break(server: number): void;
  expire(session: SessionId): void;
  /** All open sessions. Only the leader knows them. */
  sessions(): Promise<readonly SessionId[]>;
}

/** A fault's label and expiry timer. */
interface Lease {
  readonly shown: TabFault;
  readonly timer: Timer;
}

export class SeatFaults {
  readonly #server: FaultyServer;
  readonly #clock: Clock;
  readonly #changed: () => void;
  readonly #active = new Map<ActiveFault, Lease>();
  readonly #notices = new Map<TabFault['part'], Lease>();
  /** Resolves when the last change has taken effect. */
  #settled = Promise.resolve();

  /** `clock` must keep running while the server is frozen. */
  constructor(server: FaultyServer, clock: Clock, changed: () => void) {
    this.#server = server;
    this.#clock = clock;
    this.#changed = changed;
  }

  /** The faults to display. Pages expect one fault per component, so a partition hides a delay on the same link. */
  get list(): readonly TabFault[] {
    const byPart = new Map<TabFault['part'], TabFault>();
    for (const { shown } of this.#notices.values()) byPart.set(shown.part, shown);
    for (const [{ kind }, { shown }] of this.#active) {
      if (kind !== 'delay' || !byPart.has(shown.part)) byPart.set(shown.part, shown);
    }
    return [...byPart.values()];
  }

  /** Whether the server is frozen or powered off, in which case its tab must not send keep-alives either. */
  get isSilent(): boolean {
    return this.#condition.isFrozen;
  }

  /** Resolves with the reason if the command is refused, otherwise with null. */
  async carryOut(order: FaultOrder): Promise<string | null> {
    try {
      const fault = readFault(order.line, order.servers);
      if ('client' in fault) await this.#injectClientFault(fault, order);
      else if ('servers' in fault) await this.#changeProcess(fault.verb, order);
      else if (fault.verb === 'heal') this.end();
      else this.#inject(fault, order);
      await this.#settled;
      return null;
    } catch (error) {
      if (error instanceof FaultError) return error.message;
      throw error;
    }
  }

  /** Removes all faults immediately. This is what `heal` does in a room. */
  end(): void {
    for (const { timer } of this.#notices.values()) timer.cancel();
    this.#notices.clear();
    for (const fault of [...this.#active.keys()]) this.#endFault(fault);
    this.#publish();
  }

  #inject(fault: Fault, order: FaultOrder): void {
    if (fault.verb === 'break') {
      const other = fault.between.find((each) => each !== this.#server.sid) ?? this.#server.sid;
      this.#server.break(other);
      this.#notify(describeBreak(other), order);
    }
    this.#adopt(applyFault(this.#stateOf(order.servers), fault), order);
  }

  async #changeProcess(verb: ProcessVerb, order: FaultOrder): Promise<void> {
    const server = this.#server;
    if (verb === 'wipe') await server.wipe();
    const fault = { verb, servers: [server.sid] };
    const process = this.#observeProcess(verb);
    const before = withProcessState(this.#stateOf(order.servers), server.sid, process);
    const refusal = checkProcessFault(before, fault);
    if (refusal !== null) throw new FaultError(refusal.replace(/^server/, 'Server'));
    // `powerOff` only freezes the process, which keeps its connections open. It is killed when the power returns.
    if (verb === 'start') this.#startAfter(process);
    else if (verb === 'stop' || verb === 'crash') server[verb]();
    this.#adopt(applyFault(before, fault), order);
  }

  /**
   * Returns the actual process state. It can differ from the recorded one, because the server may exit on its own and
   * its page may stop or start it.
   */
  #observeProcess(verb: ProcessVerb): ProcessState {
    const recorded = getProcessState(this.#stateOf([]), this.#server.sid);
    if (recorded === 'poweredOff') return recorded;
    if (!this.#server.running) return 'stopped';
    // `running` is still true during a shutdown, which must not block `start`.
    return recorded === 'frozen' || verb === 'start' ? recorded : 'running';
  }

  #startAfter(process: ProcessState): void {
    if (process === 'poweredOff') this.#server.restart();
    else if (process !== 'frozen') this.#server.start();
  }

  /** Only the leader knows all sessions, so it gets the command first and checks the id. */
  async #injectClientFault(fault: ClientFault, order: FaultOrder): Promise<void> {
    const { leads, sid } = this.#server;
    const session = leads
      ? findSession(fault.client, await this.#server.sessions())
      : tryParseSessionId(fault.client);
    if (session === null) throw new FaultError(`"${fault.client}" is not a session id.`);
    const client = sessionIdToString(session);
    if (fault.verb === 'expire') {
      if (!leads) {
        throw new FaultError(
          `Server ${sid} is no longer the leader, and only the leader can expire sessions.`,
        );
      }
      this.#server.expire(session);
      this.#notify(describeExpiry(client), order);
    }
    this.#inject({ ...fault, client }, order);
  }

  #stateOf(servers: readonly number[]): FaultState {
    return { servers, active: [...this.#active.keys()] };
  }

  get #condition(): ServerCondition {
    return getServerCondition(this.#stateOf([]), this.#server.sid, 'hold');
  }

  /** Applies the entries of the state that belong to this server. New entries expire after the order's duration. */
  #adopt({ active }: FaultState, order: FaultOrder): void {
    for (const fault of [...this.#active.keys()]) if (!active.includes(fault)) this.#forget(fault);
    for (const fault of active) {
      if (fault.server !== this.#server.sid || this.#active.has(fault)) continue;
      const lease = this.#lease(describeFault(fault), order, () => this.#endFault(fault));
      this.#active.set(fault, lease);
    }
    this.#publish();
  }

  #notify(label: FaultLabel, order: FaultOrder): void {
    const durationMs = Math.min(order.durationMs, NOTICE_MS);
    this.#notices.get(label.part)?.timer.cancel();
    const lease = this.#lease(label, { ...order, durationMs }, () =>
      this.#notices.delete(label.part),
    );
    this.#notices.set(label.part, lease);
  }

  #lease(label: FaultLabel, { by, durationMs, isTimed }: FaultOrder, end: () => void): Lease {
    const timer = this.#clock.after(durationMs, () => {
      end();
      this.#publish();
    });
    const endsAtMs = this.#clock.wallTime() + durationMs;
    return { shown: { ...label, by, endsAtMs, isTimed }, timer };
  }

  #endFault(fault: ActiveFault): void {
    this.#forget(fault);
    if (fault.kind === 'process') this.#startAfter(fault.state);
  }

  #forget(fault: ActiveFault): void {
    this.#active.get(fault)?.timer.cancel();
    this.#active.delete(fault);
  }

  #publish(): void {
    this.#settled = this.#server.setCondition(this.#condition);
    this.#changed();
  }
}
