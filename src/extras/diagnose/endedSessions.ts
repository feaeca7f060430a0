/**
 * Searches transaction logs for the ephemeral znodes that were deleted when a session ended, and
 * for their successors, such as the next owner of a lock. Text logs do not show this. Pure.
 */

import { groupFilesByServer, type NamedBytes } from '../../inspect/data/dataFiles.ts';
import { readLogs } from '../../inspect/data/logInspection.ts';
import { decodeTxnAt } from '../../inspect/data/txnRow.ts';
import type { SessionId } from '../../core/wire/ids.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { decodeSubTxn, type Txn } from '../../core/wire/txns.ts';

export interface EndedSession {
  readonly session: SessionId;
  readonly paths: readonly string[];
  readonly successors: readonly Successor[];
}

/** The successor of a deleted znode: the same path created again, or the next in a sequential queue. */
export interface Successor {
  /** The deleted znode, which was first in its queue. */
  readonly path: string;
  readonly successorPath: string;
  readonly successorSession: SessionId;
  /**
   * Time from the end of the session until the successor was first in the queue, by the leader's
   * clock.
   */
  readonly afterMs: number;
}

/** A deleted znode that has no successor yet. */
interface Vacancy {
  readonly path: string;
  readonly session: SessionId;
  readonly endMs: number;
  readonly successors: Successor[];
}

/** Sequential znodes end with ten digits. All those below one parent form a queue, whatever their prefix. */
const SEQUENTIAL = /^(.*\/)[^/]*?(\d{10})$/;

/** Finds the ended sessions in the transaction logs of one or more servers. */
export function findEndedSessions(files: readonly NamedBytes[]): readonly EndedSession[] {
  const ended = new Map<SessionId, EndedSession>();
  for (const set of groupFilesByServer(files)) {
    const { places } = readLogs(set.logs, []);
    const nodes = new EphemeralNodes();
    for (let index = 0; index < places.length; index++) {
      const place = places.at(index);
      const entry = place === null ? null : decodeTxnAt(place);
      if (entry === null) continue;
      const { clientId, time } = entry.header;
      const end = nodes.apply(entry.txn, clientId, time);
      if (end !== null) ended.set(clientId, end);
    }
  }
  return [...ended.values()];
}

/** The live ephemeral znodes, as far as the logs show. */
class EphemeralNodes {
  /** The owner of each znode, grouped by queue. A non-sequential znode forms its own queue. */
  readonly #queues = new Map<string, Map<string, SessionId>>();
  readonly #bySession = new Map<SessionId, Set<string>>();
  readonly #vacancies = new Map<string, Vacancy>();

  /** Applies a transaction. Returns the ended session for a `closeSession`, and null otherwise. */
  apply(txn: Txn, session: SessionId, timeMs: number): EndedSession | null {
    switch (txn.type) {
      case OpCode.create:
      case OpCode.create2:
        if (txn.ephemeral) this.#add(txn.path, session, timeMs);
        return null;
      case OpCode.delete:
        this.#remove(txn.path);
        return null;
      case OpCode.multi:
        for (const each of txn.txns) this.apply(decodeSubTxn(each), session, timeMs);
        return null;
      case OpCode.closeSession:
        // Before 3.6 the transaction does not name the nodes.
        return this.#end(
          session,
          txn.paths2Delete ?? [...(this.#bySession.get(session) ?? [])],
          timeMs,
        );
      default:
        return null;
    }
  }

  #add(path: string, session: SessionId, timeMs: number): void {
    const name = queueOf(path);
    const queue = this.#queues.get(name) ?? new Map<string, SessionId>();
    this.#queues.set(name, queue.set(path, session));
    this.#bySession.set(session, (this.#bySession.get(session) ?? new Set()).add(path));
    const vacancy = this.#vacancies.get(name);
    if (vacancy === undefined) return;
    this.#vacancies.delete(name);
    inherit(vacancy, path, session, timeMs);
  }

  #remove(path: string): void {
    const name = queueOf(path);
    const queue = this.#queues.get(name);
    const session = queue?.get(path);
    if (queue === undefined || session === undefined) return;
    queue.delete(path);
    if (queue.size === 0) this.#queues.delete(name);
    this.#bySession.get(session)?.delete(path);
  }

  #end(session: SessionId, paths: readonly string[], timeMs: number): EndedSession {
    const successors: Successor[] = [];
    const first = paths.filter((path) => this.#firstOf(queueOf(path))?.[0] === path);
    for (const path of paths) this.#remove(path);
    this.#bySession.delete(session);
    for (const path of first) {
      const vacancy = { path, session, endMs: timeMs, successors };
      const next = this.#firstOf(queueOf(path));
      if (next === null) this.#vacancies.set(queueOf(path), vacancy);
      else inherit(vacancy, next[0], next[1], timeMs);
    }
    return { session, paths, successors };
  }

  #firstOf(name: string): readonly [string, SessionId] | null {
    let first: readonly [string, SessionId] | null = null;
    for (const node of this.#queues.get(name) ?? []) {
      if (first === null || numberOf(node[0]) < numberOf(first[0])) first = node;
    }
    return first;
  }
}

function inherit(
  vacancy: Vacancy,
  successorPath: string,
  successorSession: SessionId,
  timeMs: number,
): void {
  const { path, session, endMs, successors } = vacancy;
  if (successorSession !== session)
    successors.push({ path, successorPath, successorSession, afterMs: timeMs - endMs });
}

const queueOf = (path: string): string => SEQUENTIAL.exec(path)?.[1] ?? path;
const numberOf = (path: string): string => SEQUENTIAL.exec(path)?.[2] ?? '';
