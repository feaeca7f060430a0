/** Goals about what clients observe. */

import type { LabClientEvent, LabClientRequest } from '../../labClient.ts';
import type { LabWorld } from '../../labWorld.ts';
import { isWrite } from '../../rules/znodeWrites.ts';
import { servingLeader } from '../../servingLeader.ts';
import type { EnsembleCommand } from '../../../../core/ports/command.ts';
import type { ProbeRecord } from '../../../../core/ports/probe.ts';
import type { Sid, Zxid } from '../../../../core/wire/ids.ts';
import type { Goal } from '../goal.ts';
import { readZnodeText } from '../../znodeText.ts';

/** The znode that the lab's page presents as the lock. */
const LOCK = '/lock';

/** Commands that stop Alice from writing. */
const STOPS_WRITING: readonly EnsembleCommand['verb'][] = ['rest', 'leave', 'freezeClient', 'load'];

/** A client reads data older than a write that was acknowledged before the read was sent. */
export class StaleRead implements Goal {
  /** The zxid of the latest acknowledged write, by path. */
  readonly #acknowledged = new Map<string, Zxid>();
  /** For each read, the latest write that had been acknowledged when it was sent. */
  readonly #open = new Map<string, Zxid>();
  #isFound = false;

  client(name: string, event: LabClientEvent): void {
    if (event.type !== 'asked' && event.type !== 'answered') return;
    const { id, request } = event;
    const acknowledged = this.#acknowledged.get(request.path);
    if (event.type === 'asked') {
      if (request.op === 'read' && acknowledged !== undefined)
        this.#open.set(`${id} ${name}`, acknowledged);
      return;
    }
    const { outcome } = event;
    if (outcome.kind === 'unknown') return;
    const expected = this.#open.get(`${id} ${name}`);
    if (expected !== undefined && outcome.zxid < expected) this.#isFound = true;
    if (isWrite(request) && outcome.kind === 'done')
      this.#acknowledged.set(request.path, outcome.zxid);
  }

  missing(): string | null {
    return this.#isFound ? null : 'Every read has returned the latest value.';
  }
}

/** Every server crashes, yet every one of Alice's writes gets a reply. */
export class AllCrashOnce implements Goal {
  readonly #crashed = new Set<Sid>();
  #hasUnknownResult = false;
  #wasStopped = false;
  /** Whether any of Alice's requests has completed. */
  #hasStarted = false;
  /** Whether one of her requests has succeeded since the last crash. */
  #hasWritten = false;

  record({ event }: ProbeRecord): void {
    if (event.topic !== 'room') return;
    if (event.type === 'presence' && event.state === 'crashed') {
      this.#crashed.add(event.peer);
      this.#hasWritten = false;
    }
    const command = event.type === 'deed' ? event.parsed : undefined;
    if (command === undefined || !('client' in command) || command.client !== 'Alice') return;
    if (this.#hasStarted && STOPS_WRITING.includes(command.verb)) this.#wasStopped = true;
  }

  client(name: string, event: LabClientEvent): void {
    if (name !== 'Alice' || event.type !== 'answered') return;
    this.#hasStarted = true;
    if (event.outcome.kind === 'done') this.#hasWritten = true;
    if (event.outcome.kind === 'unknown') this.#hasUnknownResult = true;
  }

  missing({ ensemble }: LabWorld): string | null {
    if (this.#wasStopped)
      return 'Alice was stopped from writing. Go back and let her keep writing.';
    if (this.#hasUnknownResult) {
      return 'Alice got no answer to a write, so it may be lost. Go back and choose another moment.';
    }
    const left = ensemble.sids.filter((sid) => !this.#crashed.has(sid));
    if (left.length > 0) return `Still to crash: ${left.join(', ')}.`;
    const allServe = ensemble.sids.every((sid) => ensemble.serving(sid));
    return allServe && this.#hasWritten
      ? null
      : 'Every server has crashed. Now get them all serving again.';
  }
}

type DataWrite = Extract<LabClientRequest, { op: 'create' | 'set' }>;

/** A write is committed, but its client gets no reply. */
export class CommittedWithoutReply implements Goal {
  /**
   * All writes sent so far. They are kept to rule out values that were sent twice, because the
   * znode would not show which of the two writes was applied.
   */
  readonly #asked: DataWrite[] = [];
  readonly #unknown: DataWrite[] = [];

  client(_name: string, event: LabClientEvent): void {
    if (event.type !== 'asked' && event.type !== 'answered') return;
    const { request } = event;
    if (request.op !== 'create' && request.op !== 'set') return;
    if (event.type === 'asked') this.#asked.push(request);
    else if (event.outcome.kind === 'unknown') this.#unknown.push(request);
  }

  missing({ ensemble }: LabWorld): string | null {
    if (this.#unknown.length === 0) return 'Every write was answered.';
    const leader = servingLeader(ensemble);
    if (leader === null)
      return 'A write got no reply. The next leader determines whether it was committed.';
    const isDone = this.#unknown.some(
      ({ path, data }) =>
        readZnodeText(ensemble, leader, path) === data &&
        this.#asked.filter((request) => request.path === path && request.data === data).length ===
          1,
    );
    return isDone ? null : 'A write got no reply, but it was not committed.';
  }
}

/** Two clients have acquired the lock, and neither knows that it has lost it. */
export class TwoLockOwners implements Goal {
  readonly #owners = new Set<string>();

  record({ event }: ProbeRecord): void {
    if (event.type === 'deed' && event.parsed?.verb === 'leave') {
      this.#owners.delete(event.parsed.client);
    }
  }

  client(name: string, event: LabClientEvent): void {
    if (event.type === 'lost' && event.expired) this.#owners.delete(name);
    if (event.type !== 'answered' || event.outcome.kind !== 'done' || event.request.path !== LOCK)
      return;
    // A delete releases the lock deliberately, so the previous owner no longer counts.
    if (event.request.op === 'delete') this.#owners.clear();
    if (event.request.op === 'create' && event.request.kind === 'ephemeral') this.#owners.add(name);
  }

  missing(): string | null {
    const [one, other] = this.#owners;
    if (one === undefined) return 'The lock has no owner.';
    return other === undefined ? `The lock has one owner: ${one}.` : null;
  }
}
