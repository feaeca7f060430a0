/**
 * Carries out a run's membership commands as a person would: it starts new servers, waits until they follow the leader,
 * sends the `reconfig` request, and stops the servers that were removed. Changes run one at a time, in order.
 */

import { Queue } from '../../../core/base/queue.ts';
import { parseQuorumVerifier } from '../../../core/config/configText.ts';
import { memberLines, type QuorumVerifier } from '../../../core/config/quorumVerifier.ts';
import type { Fault, MembersCommand, MembershipCommand } from '../../../core/ports/command.ts';
import type { World } from '../../../core/ports/world.ts';
import { ErrorCode, errorName } from '../../../core/wire/errorCodes.ts';
import { sid as sidOf } from '../../../core/wire/ids.ts';
import { FaultError } from '../../../faults/fault.ts';
import {
  type Members,
  membersAfter,
  toReconfigRequest,
} from '../../../faults/membershipCommand.ts';
import type { SimEnsemble } from '../../../platform/sim/ensemble.ts';
import { serverLine } from '../../../platform/sim/members.ts';
import { MAX_SERVERS_COUNT } from '../../../inspect/runs/runLimits.ts';
import { AdminSession } from './adminSession.ts';
import type { ChangeStatus } from './changeStatus.ts';
import type { ConfigFiles } from './configFiles.ts';
import { listJoiners } from './serverIds.ts';

/**
 * The servers are polled at an interval that grows with the time already waited, so that a long wait takes few
 * simulator events.
 */
const MIN_POLL_MS = 1;
const POLL_FRACTION = 0.1;

const TIMEOUTS = {
  awaitingLeader: 'noLeader',
  awaitingSync: 'notSynced',
  awaitingSession: 'noSession',
} as const;

type Waiting =
  | { readonly kind: 'awaitingLeader' | 'awaitingSession' }
  | { readonly kind: 'awaitingSync'; readonly servers: readonly number[] };

export interface OperatorHost {
  readonly ensemble: SimEnsemble;
  readonly configFiles: ConfigFiles;
  /** The session timeout, which also limits the wait for a leader and for new servers. */
  readonly timeoutMs: number;
  inject(fault: Fault): void;
  report(status: ChangeStatus): void;
}

export class Operator {
  readonly #host: OperatorHost;
  readonly #ensemble: SimEnsemble;
  readonly #world: World;
  readonly #session: AdminSession;
  /** The pending changes, of which the first is in progress. The limit on a run's commands also limits this queue. */
  readonly #changes = new Queue<MembersCommand>();

  constructor(host: OperatorHost) {
    this.#host = host;
    this.#ensemble = host.ensemble;
    this.#world = host.ensemble.clientMachine().boot();
    this.#session = new AdminSession(this.#world, host.timeoutMs);
  }

  execute(command: MembersCommand): void {
    if (command.verb === 'recover') return this.#recover(command.members);
    this.#changes.push(command);
    if (this.#changes.length === 1) this.#begin(command);
  }

  /** Offline recovery: the survivors restart with a configuration that lists only them. */
  #recover(survivors: readonly number[]): void {
    const config = configOf(survivors.map((server) => serverLine(server, 'participant')));
    this.#host.configFiles.restartWith(config);
    this.#restartWith(survivors, () => config);
  }

  #restartWith(servers: readonly number[], configFor: (server: number) => QuorumVerifier): void {
    // A frozen server cannot shut down, so resume it first. There is no need to wait for the
    // shutdown, because the `start` below completes it at once.
    this.#host.inject({ verb: 'thaw', servers });
    this.#host.inject({ verb: 'stop', servers });
    for (const server of servers) {
      this.#host.configFiles.delete(server);
      this.#ensemble.configure(server, { quorumVerifier: configFor(server) });
    }
    this.#host.inject({ verb: 'start', servers });
  }

  #begin(command: MembersCommand): void {
    const { allMembers } = this.#host.configFiles.newest ?? this.#ensemble.verifier;
    const stopped = listJoiners(command).filter(
      (server) => !allMembers.has(sidOf(server)) && this.#ensemble.status(server) === null,
    );
    // A new server's configuration lists the current members and itself. It omits the other new servers, which could
    // otherwise form a quorum of their own.
    this.#restartWith(stopped, (server) =>
      configOf([...memberLines(allMembers), serverLine(server, 'participant')]),
    );
    this.#poll(command, this.#world.clock.now(), null);
  }

  #poll(command: MembersCommand, sinceMs: number, reported: Waiting['kind'] | null): void {
    const waiting = this.#tryToSend(command);
    if (waiting === null) return;
    const waitedMs = this.#world.clock.now() - sinceMs;
    if (waitedMs >= this.#host.timeoutMs) {
      return this.#finish(
        waiting.kind === 'awaitingSync'
          ? { kind: TIMEOUTS[waiting.kind], servers: waiting.servers }
          : { kind: TIMEOUTS[waiting.kind] },
      );
    }
    if (waiting.kind !== reported) this.#host.report(waiting);
    this.#world.clock.after(Math.max(MIN_POLL_MS, waitedMs * POLL_FRACTION), () =>
      this.#poll(command, sinceMs, waiting.kind),
    );
  }

  /**
   * Sends the request if possible. Returns what the command is still waiting for, or null if the request was sent or
   * the command has ended.
   */
  #tryToSend(command: MembersCommand): Waiting | null {
    const leader = this.#findLeader();
    if (leader === null) return { kind: 'awaitingLeader' };
    const before = membersOf(leader.quorumVerifier());
    const after = planChange(before, command);
    if (typeof after === 'string') {
      this.#finish({ kind: 'invalid', problem: after });
      return null;
    }
    const isOpen = this.#session.ensureOpen(this.#ensemble.clientAddress(leader.sid));
    const behind = listJoiners(command).filter((server) => !this.#ensemble.serving(server));
    if (behind.length > 0) return { kind: 'awaitingSync', servers: behind };
    if (!isOpen) return { kind: 'awaitingSession' };
    if (command.verb === 'join') this.#finish({ kind: 'joined', servers: command.members });
    else this.#send(before, after);
    return null;
  }

  /**
   * Returns the serving leader with the highest epoch. That leader may have lost its quorum, which a real operator
   * could not see either.
   */
  #findLeader(): ReturnType<SimEnsemble['loadedPeer']> {
    const [newest] = this.#ensemble.sids
      .flatMap((sid) => this.#ensemble.status(sid) ?? [])
      .filter(({ state, serving }) => state === 'LEADING' && serving)
      .toSorted((one, other) => Number(other.epoch - one.epoch));
    return newest === undefined ? null : this.#ensemble.loadedPeer(newest.sid);
  }

  #send(before: Members, after: Members): void {
    this.#host.report({ kind: 'sent' });
    this.#session.reconfig(toReconfigRequest(before, after, serverLine), (reply) => {
      if (reply === null) return this.#finish({ kind: 'unknown' });
      if (reply.error !== ErrorCode.Ok) {
        return this.#finish({ kind: 'refused', error: errorName(reply.error) });
      }
      const remaining = [...after.voters, ...after.observers];
      const removed = [...before.voters, ...before.observers].filter(
        (server) => !remaining.includes(server),
      );
      this.#host.inject({ verb: 'stop', servers: removed });
      this.#finish({ kind: 'committed' });
    });
  }

  #finish(status: ChangeStatus): void {
    this.#host.report(status);
    // Start the next change in a separate task. This method can be called from the session's callback for a reply or
    // a lost connection, and the session must not be used from there.
    this.#world.clock.soon(() => {
      this.#changes.shift();
      const next = this.#changes.peek();
      if (next !== undefined) this.#begin(next);
    });
  }
}

/** Returns the members that the command leads to, or why it does not apply. A `join` is checked like an `add`. */
function planChange(before: Members, { verb, members }: MembersCommand): Members | string {
  const change: MembershipCommand = {
    verb: verb === 'join' || verb === 'recover' ? 'add' : verb,
    members,
  };
  try {
    const after = membersAfter(before, change);
    return Math.max(after.voters.length, after.observers.length) > MAX_SERVERS_COUNT
      ? `the lab has at most ${MAX_SERVERS_COUNT} voters and ${MAX_SERVERS_COUNT} observers.`
      : after;
  } catch (error) {
    if (error instanceof FaultError) return error.message;
    throw error;
  }
}

const configOf = (lines: readonly string[]): QuorumVerifier =>
  parseQuorumVerifier(lines.join('\n'));

const membersOf = ({ votingMembers, observingMembers }: QuorumVerifier): Members => ({
  voters: [...votingMembers.keys()].map(Number),
  observers: [...observingMembers.keys()].map(Number),
});
