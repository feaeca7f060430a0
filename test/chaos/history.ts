/**
 * Records the requests and replies of a chaos run, and checks that a correct ensemble could have
 * produced them. Pure: calls and returns are ordered as they are reported.
 */

import { checkLinearizable } from '../sim/linearizability.ts';
import { type NodeInput, type NodeOperation, nodeRegister } from '../sim/nodeRegister.ts';
import type { Task, TaskReply } from './inPage.ts';
import type { Span } from './tabMonitor.ts';

export interface Call {
  readonly task: Task;
  /** Which client sent it, and through which tab. */
  readonly by: string;
  readonly atMs: number;
  readonly calledAt: number;
  /** The highest epoch seen in any reply when this was sent. */
  readonly knownEpoch: number;
}

interface Entry extends Call {
  /** Null if no reply arrived. */
  reply: TaskReply | null;
  returnedAtMs: number | null;
}

interface Shown {
  readonly returnedAt: number;
  readonly zxid: bigint;
}

const EPOCH_SHIFT = 32n;

export class History {
  readonly violations: string[] = [];
  readonly counts = {
    acknowledged: 0,
    reads: 0,
    refused: 0,
    unheard: 0,
    deposedReads: 0,
    unjudged: 0,
  };
  readonly #entries: Entry[] = [];
  readonly #open = new Set<Call>();
  readonly #registers = new Map<string, NodeOperation[]>();
  /** The highest zxid each session has seen, in reply order. */
  readonly #shown = new Map<string, Shown[]>();
  /** The same for each session and path, using the node's own zxid. */
  readonly #shownNodes = new Map<string, Shown[]>();
  readonly #kept = new Map<string, string>();
  readonly #ephemerals = new Map<string, string>();
  readonly #sequence: { readonly returnedAt: number; readonly number: number }[] = [];
  readonly #names = new Set<string>();
  #position = 0;
  #newestEpoch = 0;
  /** The time of each write acknowledgement. */
  readonly #acknowledgedMs: number[] = [];
  readonly #awaitingAcknowledgement: (() => void)[] = [];

  /** Nodes that must exist at the end, with their values. */
  get kept(): ReadonlyMap<string, string> {
    return this.#kept;
  }

  /** Acknowledged ephemeral nodes and their sessions. */
  get ephemerals(): ReadonlyMap<string, string> {
    return this.#ephemerals;
  }

  /** The sequential names that were assigned. */
  get names(): ReadonlySet<string> {
    return this.#names;
  }

  get registers(): Iterable<string> {
    return this.#registers.keys();
  }

  /** The time of the last request. */
  get lastMs(): number {
    return this.#entries.at(-1)?.atMs ?? 0;
  }

  /** The periods in this span without an acknowledged write, in order. */
  pauses({ fromMs, toMs }: Span): readonly Span[] {
    const ends = this.#acknowledgedMs.filter((atMs) => atMs > fromMs && atMs < toMs);
    return [...ends, toMs].map((endMs, index) => ({
      fromMs: ends[index - 1] ?? fromMs,
      toMs: endMs,
    }));
  }

  /** 0 if there is none yet. */
  get lastAcknowledgedMs(): number {
    return this.#acknowledgedMs.at(-1) ?? 0;
  }

  nextAcknowledgement(): Promise<void> {
    return new Promise((resolve) => this.#awaitingAcknowledgement.push(resolve));
  }

  called(task: Task, by: string, atMs: number): Call {
    const call = { task, by, atMs, calledAt: this.#position++, knownEpoch: this.#newestEpoch };
    this.#open.add(call);
    return call;
  }

  /** Records the reply, or null if none will come. */
  returned(call: Call, reply: TaskReply | null, atMs: number): void {
    this.#open.delete(call);
    this.#entries.push({ ...call, reply, returnedAtMs: reply === null ? null : atMs });
    const returnedAt = this.#position++;
    const { task } = call;
    if (task.kind === 'register') this.#noteRegister(call, task, reply, returnedAt);
    if (reply === null) {
      this.counts.unheard++;
      return;
    }
    this.#noteEpoch(reply);
    this.#checkSession(call, reply, returnedAt);
    if (reply.lateWatch !== null) this.violations.push(reply.lateWatch);
    if (!reply.outcome.ok) {
      this.counts.refused++;
      if (task.kind === 'kept') {
        this.violations.push(
          `${task.path}, a name never used before, was refused: ${reply.outcome.error}`,
        );
      }
      return;
    }
    if (isRead(task)) this.counts.reads++;
    else this.#noteAcknowledged(atMs);
    const { path, value } = reply.outcome;
    if (task.kind === 'kept') this.#kept.set(path, value);
    else if (task.kind === 'ephemeral') this.#ephemerals.set(path, reply.session);
    else if (task.kind === 'sequence') this.#noteSequence(call, path, returnedAt);
    else if (task.kind === 'look') this.#checkEphemeral(path, value, reply.session);
  }

  /** Removes a request that was never sent. */
  withdrawn(call: Call): void {
    this.#open.delete(call);
  }

  /** Checks the history. Call it after the run. */
  check(): void {
    for (const call of [...this.#open]) this.returned(call, null, 0);
    for (const [path, operations] of this.#registers) {
      const { kind } = checkLinearizable(nodeRegister, operations);
      if (kind === 'unknown') this.counts.unjudged++;
      else if (kind === 'impossible') {
        this.violations.push(`the operations on ${path} are not linearizable`);
      }
    }
  }

  /** Describes the requests that match, for example by path or time. */
  describe(matches: (entry: { path: string; atMs: number }) => boolean): readonly string[] {
    const open = [...this.#open].map((call): Entry => ({
      ...call,
      reply: null,
      returnedAtMs: null,
    }));
    return [...this.#entries, ...open]
      .filter(({ task, atMs }) => matches({ path: task.path, atMs }))
      .sort((left, right) => left.calledAt - right.calledAt)
      .map(describeEntry);
  }

  #noteRegister(call: Call, task: RegisterTask, reply: TaskReply | null, returnedAt: number): void {
    if (task.input.kind === 'read') {
      if (reply === null || !task.synced) return;
      if (reply.epoch < call.knownEpoch) {
        // As in ZooKeeper, a deposed leader that has not noticed yet answers a sync by itself.
        this.counts.deposedReads++;
        return;
      }
    }
    const operations = this.#registers.get(task.path) ?? [];
    this.#registers.set(task.path, operations);
    operations.push({
      input: task.input,
      output: reply === null ? null : outputOf(task.input, reply),
      calledAt: call.calledAt,
      returnedAt,
    });
  }

  #noteAcknowledged(atMs: number): void {
    this.counts.acknowledged++;
    this.#acknowledgedMs.push(atMs);
    for (const resolve of this.#awaitingAcknowledgement.splice(0)) resolve();
  }

  #noteEpoch({ epoch, epochAfter, lastZxid }: TaskReply): void {
    const shown = Number(BigInt(`0x${lastZxid}`) >> EPOCH_SHIFT);
    this.#newestEpoch = Math.max(this.#newestEpoch, epoch, epochAfter, shown);
  }

  #checkSession(call: Call, reply: TaskReply, returnedAt: number): void {
    const { session, mzxid } = reply;
    this.#checkForward(this.#shown, session, call, BigInt(`0x${reply.lastZxid}`), returnedAt);
    if (mzxid === null) return;
    const node = `${session} ${call.task.path}`;
    this.#checkForward(this.#shownNodes, node, call, BigInt(`0x${mzxid}`), returnedAt);
  }

  /** A reply must not be older than anything the session saw before it sent the request. */
  #checkForward(
    shownBy: Map<string, Shown[]>,
    key: string,
    call: Call,
    zxid: bigint,
    returnedAt: number,
  ): void {
    const shown = shownBy.get(key) ?? [];
    shownBy.set(key, shown);
    const before = shown.findLast((one) => one.returnedAt < call.calledAt);
    if (before !== undefined && before.zxid > zxid) {
      this.violations.push(
        `session and node ${key} (${call.by}) went back from 0x${before.zxid.toString(16)} to 0x${zxid.toString(16)}`,
      );
    }
    const greatest = shown.at(-1);
    const most = greatest !== undefined && greatest.zxid > zxid ? greatest.zxid : zxid;
    shown.push({ returnedAt, zxid: most });
  }

  #noteSequence(call: Call, path: string, returnedAt: number): void {
    if (this.#names.has(path)) this.violations.push(`the sequential name ${path} was given twice`);
    this.#names.add(path);
    const number = Number(path.slice(-SEQUENCE_DIGITS));
    const before = this.#sequence.findLast((one) => one.returnedAt < call.calledAt);
    if (before !== undefined && before.number >= number) {
      this.violations.push(`${path} was given after number ${before.number}`);
    }
    const most = Math.max(number, this.#sequence.at(-1)?.number ?? 0);
    this.#sequence.push({ returnedAt, number: most });
  }

  #checkEphemeral(path: string, seen: string, session: string): void {
    if (this.#ephemerals.get(path) === session && seen === 'gone') {
      this.violations.push(`${path} is gone, but its session 0x${session} is not`);
    }
  }
}

type RegisterTask = Extract<Task, { kind: 'register' }>;

const SEQUENCE_DIGITS = 10;

const isRead = (task: Task): boolean =>
  task.kind === 'look' || (task.kind === 'register' && task.input.kind === 'read');

function outputOf(input: NodeInput, { outcome }: TaskReply): NodeOperation['output'] {
  if (!outcome.ok) return outcome;
  const value = input.kind === 'delete' ? null : outcome.value;
  return { ok: true, version: outcome.version, value };
}

function describeEntry({ task, by, atMs, reply, returnedAtMs }: Entry): string {
  const what =
    task.kind === 'register'
      ? `${task.synced ? 'synced ' : ''}${JSON.stringify(task.input)}`
      : task.kind;
  const answer =
    reply === null || returnedAtMs === null
      ? 'nobody heard'
      : `${JSON.stringify(reply.outcome)} at ${returnedAtMs.toFixed(0)} ms, zxid 0x${reply.lastZxid}, node 0x${reply.mzxid}, session 0x${reply.session}, epoch ${reply.epoch}`;
  return `${atMs.toFixed(0)} ms ${by}: ${what} ${task.path}: ${answer}`;
}
