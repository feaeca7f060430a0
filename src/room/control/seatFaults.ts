/**
 * Enforces the faults of one server in a room. Network, disk and clock faults are shared by all
 * members. Process faults, such as a crash, are local and end with the tab. Every fault expires, so
 * that a forgotten fault cannot ruin a room.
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
import { findSession, parseSessionId } from '../../faults/sessionNames.ts';
import type { Clock, Timer } from '../../core/ports/clock.ts';
import type { ClientDelayFault, ClientFault, ProcessVerb } from '../../core/ports/command.ts';
import type { TabFault } from '../membership/admin.ts';
import type { TabId } from '../membership/signalling/messages.ts';
import { type SessionId, sessionIdToString } from '../../core/wire/ids.ts';
import {
  describeBreak,
  describeExpiry,
  describeFault,
  type FaultLabel,
  keyOfFault,
  listSharedFaults,
} from './faultText.ts';
import { outlivesTab } from './faultCommands.ts';
import { needsOpenSession } from './faultRouting.ts';
import type { FaultOrder } from './controlMessages.ts';
import { type CommandId, ProcessCommands } from './processCommands.ts';
import type { SharedFaults } from './sharedFaults.ts';

/** How long pages show an instantaneous fault, such as a broken connection. */
const NOTICE_MS = 10_000;

export interface FaultyServer {
  readonly sid: number;
  /** Also true while the server is frozen or shutting down. */
  readonly running: boolean;
  /** The server is shutting down, and will not restart by itself. */
  readonly isStopping: boolean;
  readonly leads: boolean;
  /** The server stays stopped, because it has writes that the room has lost. See `RestoreGuard`. */
  readonly keepsNewerData?: boolean;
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
  readonly #shared: SharedFaults;
  readonly #clock: Clock;
  readonly #changed: () => void;
  #process: (Lease & { readonly fault: ActiveFault }) | null = null;
  readonly #notices = new Map<TabFault['part'], Lease>();
  readonly #commands = new ProcessCommands();
  /** Process commands run one at a time, so that a slow wipe does not end after a later Heal. */
  #queue = Promise.resolve();
  /** Resolves when the last change has taken effect. */
  #settled = Promise.resolve();

  /** `clock` must keep running while the server is frozen. */
  constructor(server: FaultyServer, shared: SharedFaults, clock: Clock, changed: () => void) {
    this.#shared = shared;
    this.#server = server;
    this.#clock = clock;
    this.#changed = changed;
  }

  /** Enforces the shared faults from now on. Call it before the server handles its first message. */
  start(): void {
    this.#shared.onChange(() => this.#publish());
    // A member that was asleep during a Heal receives only the announcement and not the order, so
    // the announcement must heal the process too.
    this.#shared.onHeal((heal) => void this.#healProcess(heal, heal.givenAtMs));
    if (this.#shared.inForce.length > 0) this.#publish();
  }

  /** The faults to display: one per component, and the notices. */
  get list(): readonly TabFault[] {
    const all = [
      ...[...this.#notices.values()].map(({ shown }) => shown),
      ...listSharedFaults(this.#shared, this.#server.sid),
      ...(this.#process === null ? [] : [this.#process.shown]),
    ];
    return [...new Map(all.map((shown) => [keyOfFault(shown), shown])).values()];
  }

  /** Whether the server is frozen or powered off, in which case its tab must not send keep-alives either. */
  get isSilent(): boolean {
    return this.#condition.isFrozen;
  }

  /**
   * Resolves with the reason if the command is refused, and otherwise with null once it has taken effect. `share` adds
   * it to the shared faults.
   */
  async carryOut(order: FaultOrder, sender: TabId, share: () => CommandId): Promise<string | null> {
    try {
      const fault = readFault(order.line, order.servers);
      if ('client' in fault) await this.#injectClientFault(fault, order);
      if ('servers' in fault) await this.#orderProcess(fault.verb, order, sender);
      if (fault.verb === 'break') this.#break(fault.between, order);
      if (fault.verb === 'heal') {
        this.#endNotices();
        await this.#healProcess(share());
      } else if (outlivesTab(fault)) share();
      await this.#settled;
      return null;
    } catch (error) {
      if (error instanceof FaultError) return error.message;
      throw error;
    }
  }

  /** Removes all faults of this server immediately. */
  end(): void {
    this.#shared.healOwn(this.#server.sid);
    this.#endNotices();
    this.#endProcessFault();
    this.#publish();
  }

  /**
   * Call when a stopped server starts, to clear its process fault. The server's page can start it
   * without a command.
   */
  serverStarted(): void {
    if (this.#process === null || this.isSilent) return;
    this.#process.timer.cancel();
    this.#process = null;
    this.#publish();
  }

  #endNotices(): void {
    for (const { timer } of this.#notices.values()) timer.cancel();
    this.#notices.clear();
  }

  #healProcess(heal: CommandId, givenAtMs?: number): Promise<void> {
    return this.#enqueue(() => {
      if (this.#commands.admitHeal(heal, givenAtMs)) this.#endProcessFault();
      this.#publish();
    });
  }

  #orderProcess(verb: ProcessVerb, order: FaultOrder, sender: TabId): Promise<void> {
    const id = { tab: sender, number: order.number };
    const arrivedAtMs = this.#clock.wallTime();
    return this.#enqueue(async () => {
      if (!this.#commands.admitOrder(id)) {
        throw new FaultError(
          `Server ${this.#server.sid} skipped "${order.line}", because a later command reached it first.`,
        );
      }
      await this.#changeProcess(verb, order);
      this.#commands.orderApplied(id, arrivedAtMs);
    });
  }

  /** If a step fails, only its own promise rejects. */
  #enqueue(step: () => Promise<void> | void): Promise<void> {
    const done = this.#queue.then(step);
    this.#queue = done.catch(() => undefined);
    return done;
  }

  #break(between: readonly number[], order: FaultOrder): void {
    const other = between.find((each) => each !== this.#server.sid) ?? this.#server.sid;
    this.#server.break(other);
    this.#notify(describeBreak(other), order);
  }

  async #changeProcess(verb: ProcessVerb, order: FaultOrder): Promise<void> {
    const server = this.#server;
    if (verb === 'wipe') await server.wipe();
    if (verb === 'start' && server.keepsNewerData === true) {
      throw new FaultError(
        `Server ${server.sid} has writes that the rest of the room lacks. Download or wipe its disk first.`,
      );
    }
    const fault = { verb, servers: [server.sid] };
    const process = this.#observeProcess(verb);
    const before = withProcessState(this.#state, server.sid, process);
    const refusal = checkProcessFault(before, fault);
    if (refusal !== null) throw new FaultError(refusal.replace(/^server/, 'Server'));
    // `powerOff` only freezes the process, which keeps its connections open. It is killed when the power returns.
    if (verb === 'start') this.#startAfter(process);
    else if (verb === 'stop' || verb === 'crash') server[verb]();
    const after = applyFault(before, fault).active.find(({ kind }) => kind === 'process');
    this.#process?.timer.cancel();
    this.#process =
      after === undefined
        ? null
        : {
            fault: after,
            ...this.#lease(describeFault(after), order, () => this.#endProcessFault()),
          };
    this.#publish();
  }

  /**
   * Returns the actual process state. It can differ from the recorded one, because the server may exit on its own and
   * its page may stop or start it.
   */
  #observeProcess(verb: ProcessVerb): ProcessState {
    const recorded = getProcessState(this.#state, this.#server.sid);
    if (recorded === 'poweredOff') return recorded;
    if (!this.#server.running) return 'stopped';
    if (recorded === 'frozen') return recorded;
    // A shutdown may hang, and only a crash can then end it. So a stopping server counts as running
    // for `crash`.
    return this.#server.isStopping && verb !== 'crash' ? 'stopped' : 'running';
  }

  #startAfter(process: ProcessState): void {
    if (process === 'poweredOff') this.#server.restart();
    else if (process !== 'frozen') this.#server.start();
  }

  /** Only the leader knows all sessions, so it gets the command first and checks the id. */
  async #injectClientFault(
    fault: ClientFault | ClientDelayFault,
    order: FaultOrder,
  ): Promise<void> {
    const { leads, sid } = this.#server;
    const session =
      leads && needsOpenSession(fault, this.#shared)
        ? findSession(fault.client, await this.#server.sessions())
        : parseSessionId(fault.client);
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
  }

  /** The fault state, limited to this server's faults. */
  get #state(): FaultState {
    const { sid } = this.#server;
    const all = [...this.#shared.inForce, ...(this.#process === null ? [] : [this.#process])];
    const active = all.map(({ fault }) => fault).filter(({ server }) => server === sid);
    return { servers: [sid], active };
  }

  get #condition(): ServerCondition {
    return getServerCondition(this.#state, this.#server.sid, 'hold');
  }

  #notify(label: FaultLabel, order: FaultOrder): void {
    const durationMs = Math.min(order.durationMs, NOTICE_MS);
    this.#notices.get(label.part)?.timer.cancel();
    const lease = this.#lease(label, { ...order, durationMs }, () =>
      this.#notices.delete(label.part),
    );
    this.#notices.set(label.part, lease);
    this.#publish();
  }

  #lease(label: FaultLabel, order: FaultOrder, end: () => void): Lease {
    const { by, durationMs, isTimed, isDemo } = order;
    const timer = this.#clock.after(durationMs, () => {
      end();
      this.#publish();
    });
    const endsAtMs = this.#clock.wallTime() + durationMs;
    return { shown: { ...label, by, endsAtMs, durationMs, isTimed, isDemo }, timer };
  }

  #endProcessFault(): void {
    if (this.#process === null) return;
    const state = getProcessState(this.#state, this.#server.sid);
    this.#process.timer.cancel();
    this.#process = null;
    this.#startAfter(state);
  }

  #publish(): void {
    this.#settled = this.#server.setCondition(this.#condition);
    this.#changed();
  }
}
