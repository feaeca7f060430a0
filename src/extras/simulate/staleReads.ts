/**
 * Tries to cause stale reads. For each write that another client reads without `sync`, it makes the
 * followers lag from that write on. The read is stale only if the reader uses another follower than
 * the writer. That depends on the seed, so several seeds are tried. Pure.
 */

import { SimRandom } from '../../platform/sim/simRandom.ts';
import type { Schedule } from './results.ts';
import { aim, shapeOf, type Target } from './schedules.ts';
import { type Call, isWrite, parentOf, SEQUENCE, type Trace, type TracedFault } from './trace.ts';

/**
 * How many seeds to try for each candidate. With three servers, four seeds in nine put the clients on suitable
 * servers, and in some of those the reader connects too late.
 */
const MAX_ATTEMPT_COUNT = 30;
const READS = new Set(['getData', 'exists', 'getChildren', 'getACL', 'getAllChildrenNumber']);
/** The paths of a multi are not traced, so it may have changed any znode. */
const ANY_PATH = '';

interface Candidate {
  readonly write: Target;
  readonly read: Call;
  /**
   * The clients that may make the write. The writer can depend on the seed, for example if it is
   * the first client to connect.
   */
  readonly writers: readonly string[];
  attemptCount: number;
}

export class StaleReads {
  readonly #random: SimRandom;
  readonly #lagMs: number;
  #candidates: Candidate[];

  /** `calls` are those of the run without faults. */
  constructor(calls: readonly Call[], seed: number, lagMs: number) {
    this.#random = new SimRandom(seed, 'stale reads');
    this.#lagMs = lagMs;
    this.#candidates = findCandidates(calls, lagMs);
  }

  /** Returns a schedule for the next candidate, in rotation. Returns null once no candidate is left. */
  next(): Schedule | null {
    const candidate = this.#candidates.shift();
    if (candidate === undefined) return null;
    if (++candidate.attemptCount < MAX_ATTEMPT_COUNT) this.#candidates.push(candidate);
    const { write, writers } = candidate;
    const faults = writers.map((client) => aim('lag', { ...write, client }, this.#lagMs));
    return { seed: this.#random.uint32(), faults };
  }

  /**
   * Called after a run has passed. Drops each pair of write and read that the run has really
   * tested. A pair was tested if the reader's server started to lag at that write.
   */
  notePassed({ faults: [fault], statuses }: Trace): void {
    if (fault?.scheduled.kind !== 'lag') return;
    const wasExposed = ({ client }: Call): boolean => {
      const status = statuses.findLast(
        (each) => each.client === client && each.timeMs <= fault.injected.fromMs,
      );
      return status?.state === 'connected' && isAtServerOf(fault, status);
    };
    this.#candidates = this.#candidates.filter(
      ({ write, read }) => !isSameCall(write, fault.call) || !wasExposed(read),
    );
  }
}

/** Whether a server answered this read while the fault made it lag. */
export function isLaggingRead(call: Call, fault: TracedFault): boolean {
  const { kind, fromMs, toMs } = fault.injected;
  const endMs = call.end?.timeMs ?? Infinity;
  return (
    kind === 'lag' &&
    READS.has(call.method) &&
    isAtServerOf(fault, call) &&
    fromMs <= endMs &&
    endMs < toMs
  );
}

const isAtServerOf = ({ injected }: TracedFault, { server }: Pick<Call, 'server'>): boolean =>
  server !== null && injected.servers.includes(server);

const isSameCall = (one: Call, other: Call | null): boolean =>
  one.client === other?.client && one.method === other.method && one.count === other.count;

/**
 * Returns the writer, and the other clients that could make this write with another seed. The write
 * is identified by method and count, such as "second `setData`". A client that already makes
 * another such call is left out, because the lag would start at that call.
 */
function possibleWriters(write: Target, calls: readonly Call[]): string[] {
  const clients = new Set(calls.flatMap(({ client }) => client ?? []));
  for (const { client, method, count } of calls) {
    if (client !== null && method === write.method && count === write.count) clients.delete(client);
  }
  return [write.client, ...clients];
}

/**
 * Finds the writes that another client reads soon afterwards without `sync`. Of similar pairs of
 * write and read (see `shapeOf`), only the first is kept.
 */
function findCandidates(calls: readonly Call[], lagMs: number): Candidate[] {
  const candidates = new Map<string, Candidate>();
  const lastWrites = new Map<string, Target>();
  /**
   * When each client last wrote or called `sync`. Either brings its server up to date, and so does opening a session.
   */
  const caughtUp = new Map<string, number>();
  for (const call of calls.filter((each): each is Target => each.client !== null)) {
    const path = call.subject?.replace(SEQUENCE, '') ?? ANY_PATH;
    if (isWrite(call) || call.method === 'sync') caughtUp.set(call.client, call.order);
    if (isWrite(call) && call.end?.ok === true) {
      lastWrites.set(path, call);
      if (call.method !== 'setData') lastWrites.set(parentOf(path), call);
    }
    if (!READS.has(call.method)) continue;
    for (const write of [lastWrites.get(path), lastWrites.get(ANY_PATH)]) {
      if (write === undefined || call.fromMs - write.fromMs > lagMs) continue;
      if (write.order <= Math.max(caughtUp.get(call.client) ?? 0, call.session?.order ?? 0))
        continue;
      const key = `${shapeOf(write)} ${shapeOf(call)}`;
      if (candidates.has(key)) continue;
      candidates.set(key, {
        write,
        read: call,
        writers: possibleWriters(write, calls),
        attemptCount: 0,
      });
    }
  }
  return [...candidates.values()];
}
