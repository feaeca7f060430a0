/** Injects each fault of a schedule at its time or call. A fault that cannot apply at that point is skipped. */

import type { Fault } from '../../core/ports/command.ts';
import { serverListTitle } from '../../events/narration/index.ts';
import { formatFault } from '../../faults/fault.ts';
import type { Actor } from './actor.ts';
import { LaggingConnection } from './commitLag.ts';
import { formatDuration } from './formatValue.ts';
import type { FaultKind, InjectedFault, ScheduledFault } from './results.ts';
import type { Run } from './run.ts';
import type { Call } from './trace.ts';

/** A leader crashes this long after a request is sent, which is about halfway through a write. */
const CRASH_DELAY_MS = 2;

/** The stage of a request at which a fault starts. */
type RequestStage = 'sending' | 'replying' | 'delivered';
/**
 * The point in a call at which a fault can start. Null is the start of a sleep or of a remote call.
 * `applied` means that the remote service has handled the call.
 */
type Stage = RequestStage | 'applied' | null;

const STAGES: Readonly<Record<FaultKind, RequestStage>> = {
  lostRequest: 'sending',
  crashLeader: 'sending',
  partition: 'sending',
  lag: 'sending',
  lostReply: 'replying',
  pause: 'replying',
  kill: 'replying',
  disconnect: 'delivered',
  expire: 'delivered',
};

function stageOf(kind: FaultKind, call: Call): Stage {
  if (call.kind === 'request') return STAGES[kind];
  return kind === 'kill' && call.kind === 'remote' ? 'applied' : null;
}

type Effect = Pick<InjectedFault, 'label' | 'text'> & { readonly servers?: readonly number[] };

export class FaultInjector {
  readonly #run: Run;
  readonly #faults: readonly ScheduledFault[];
  /** Each server's connections to a leader, by connection id. The newest is last. */
  readonly #toLeader = new Map<string, Map<number, LaggingConnection>>();
  /** The kinds of server outage that are active. At most one outage of each kind can be active at a time. */
  readonly #outages = new Set<'crashLeader' | 'partition'>();
  /** The time by which all faults injected so far have ended. */
  endMs = 0;
  isStopped = false;
  /** The number of `admin()` tasks in progress. While there is one, no server outage starts. */
  adminCount = 0;

  constructor(run: Run, faults: readonly ScheduledFault[]) {
    this.#run = run;
    this.#faults = faults;
    for (const fault of faults) {
      if ('timeMs' in fault.at) run.time.schedule(fault.at.timeMs, () => this.#inject(fault, null));
    }
    if (!faults.some(({ kind }) => kind === 'lag')) return;
    run.ensemble.simulation.network.interceptDial = (host, port, connection, handler) => {
      if (port !== 'quorum') return handler;
      const lagging = new LaggingConnection(host, handler, () => connection.open);
      const connections = this.#toLeader.get(host.name) ?? new Map<number, LaggingConnection>();
      // Connection ids are reused after a restart. Delete any old entry first, so that the new connection is last in
      // the map.
      connections.delete(connection.id);
      this.#toLeader.set(host.name, connections.set(connection.id, lagging));
      return lagging;
    };
  }

  get hasOutage(): boolean {
    return this.#outages.size > 0;
  }

  /** See {@link LaggingConnection.sentOffset}. */
  sentOffset(server: number, connection: number, offsetBytes: number): number {
    return this.#connectionsOf(server)?.get(connection)?.sentOffset(offsetBytes) ?? offsetBytes;
  }

  /**
   * Called when a call reaches a stage. Injects the faults that the schedule places at that call
   * and stage.
   */
  reached(call: Call, stage: Stage): void {
    for (const fault of this.#faults) {
      const { at, client, kind } = fault;
      if (client !== call.client || !('method' in at)) continue;
      if (at.method !== call.method || at.count !== call.count) continue;
      if (stage !== stageOf(kind, call)) continue;
      if (kind !== 'crashLeader') this.#inject(fault, call);
      else this.#run.time.schedule(CRASH_DELAY_MS, () => this.#inject(fault, call));
    }
  }

  #inject(scheduled: ScheduledFault, call: Call | null): void {
    const run = this.#run;
    const actor = run.clients.get(scheduled.client);
    if (this.isStopped || actor?.isKilled !== false || !run.trace.running.has(scheduled.client))
      return;
    const { timeMs: fromMs, order } = run.moment();
    const effect = this.#apply(scheduled, actor, call);
    if (effect === null) return;
    const { kind, durationMs } = scheduled;
    const { label, text, servers = [] } = effect;
    const toMs = fromMs + durationMs;
    const client = servers.length === 0 ? scheduled.client : null;
    const injected = { kind, client, servers, fromMs, toMs, label, text };
    this.endMs = Math.max(this.endMs, toMs);
    run.trace.faults.push({ scheduled, injected, order, call });
  }

  #apply(fault: ScheduledFault, actor: Actor, call: Call | null): Effect | null {
    const { kind, client, durationMs } = fault;
    const duration = formatDuration(durationMs);
    switch (kind) {
      case 'lostRequest':
      case 'lostReply': {
        if (call?.kind !== 'request') return null;
        actor.cut('reset', durationMs);
        const { label, text } =
          kind === 'lostReply'
            ? {
                label: 'Reply lost',
                text: `${client}'s connection breaks before the reply arrives.`,
              }
            : {
                label: 'Request lost',
                text: `${client}'s connection breaks, and the request is lost.`,
              };
        if (durationMs === 0) return { label, text };
        return { label, text: `${text} No server can be reached for ${duration}.` };
      }
      case 'disconnect':
        actor.cut('reset', durationMs);
        return {
          label: 'Disconnected',
          text: `${client}'s connection breaks, and no server can be reached for ${duration}.`,
        };
      case 'expire':
        actor.cut('silent', durationMs);
        return {
          label: 'Client cut off',
          text: `${client} is cut off from every server for ${duration}.`,
        };
      case 'pause':
        if (!actor.pause(durationMs)) return null;
        return { label: 'Client paused', text: pauseText(client, duration, call) };
      case 'kill':
        actor.kill(durationMs);
        return {
          label: 'Client killed',
          text: `${client} is killed, and starts again with a new session after ${duration}. The old session stays open until it expires.`,
        };
      case 'crashLeader':
        return this.#crashLeader(durationMs);
      case 'partition':
        return this.#partition(actor.server, client, durationMs);
      case 'lag':
        return this.#lag(actor.server, durationMs);
    }
  }

  #crashLeader(durationMs: number): Effect | null {
    const leader = this.#run.ensemble.leader();
    if (leader === null) return null;
    const servers = [Number(leader)];
    const start: Fault = { verb: 'start', servers };
    if (!this.#outage('crashLeader', { verb: 'crash', servers }, start, durationMs)) return null;
    return {
      label: 'Leader crashed',
      text: `The leader, server ${leader}, crashes and stays down for ${formatDuration(durationMs)}.`,
      servers,
    };
  }

  #partition(server: number | null, client: string, durationMs: number): Effect | null {
    if (server === null) return null;
    const others = this.#run.ensemble.sids.map(Number).filter((other) => other !== server);
    const fault: Fault = { verb: 'partition', groups: [[server], others] };
    if (!this.#outage('partition', fault, { verb: 'heal' }, durationMs)) return null;
    return {
      label: 'Partition',
      text: `Server ${server}, which ${client} uses, is cut off from the other servers for ${formatDuration(durationMs)}.`,
      servers: [server],
    };
  }

  #outage(
    kind: 'crashLeader' | 'partition',
    start: Fault,
    end: Fault,
    durationMs: number,
  ): boolean {
    if (this.adminCount > 0 || this.#outages.has(kind)) return false;
    this.#outages.add(kind);
    this.#injectIntoServers(start);
    this.#run.time.schedule(durationMs, () => {
      this.#outages.delete(kind);
      this.#injectIntoServers(end);
    });
    return true;
  }

  #injectIntoServers(fault: Fault): void {
    const { world } = this.#run;
    world.emit({ topic: 'room', type: 'deed', command: formatFault(fault), parsed: fault });
    world.inject(fault);
  }

  /**
   * Makes the followers lag, except the client's own server. That client's write then completes, while the other
   * followers do not show it yet.
   */
  #lag(spared: number | null, durationMs: number): Effect | null {
    const { ensemble, clients } = this.#run;
    const hasNewSessions = [...clients.values()].some(
      ({ sessions }) => sessions.at(-1)?.zk.state === 'connecting',
    );
    const servers = ensemble.sids.map(Number).filter((server) => {
      const status = ensemble.status(server);
      if (server === spared || status?.state !== 'FOLLOWING' || !status.serving) return false;
      return (
        [...(this.#connectionsOf(server)?.values() ?? [])]
          .at(-1)
          ?.lag(durationMs, hasNewSessions) === true
      );
    });
    if (servers.length === 0) return null;
    const [who, duration] = [serverListTitle(servers), formatDuration(durationMs)];
    const text =
      servers.length === 1
        ? `${who} lags: for ${duration} it serves reads but applies no new writes.`
        : `${who} lag: for ${duration} they serve reads but apply no new writes.`;
    return { label: 'Follower lag', text, servers };
  }

  #connectionsOf(server: number): Map<number, LaggingConnection> | undefined {
    return this.#toLeader.get(this.#run.ensemble.machine(server).name);
  }
}

function pauseText(client: string, duration: string, call: Call | null): string {
  switch (call?.kind) {
    case 'request':
      return `${client} is paused for ${duration} before reading the reply.`;
    case 'remote':
      return `${client} is paused for ${duration} before that call goes out.`;
    default:
      return `${client} is paused for ${duration}, as in a long garbage collection.`;
  }
}
