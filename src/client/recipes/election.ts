/** A leader election that can be shared with Curator's `LeaderLatch`. */

import { ErrorCode, nullOn } from '../../core/wire/errorCodes.ts';
import type { ZooKeeper } from '../zooKeeper.ts';
import { childPath, type ZnodeOptions } from './parents.ts';
import { type Lease, leave, listContenders, type Queue, takeTurn } from './queue.ts';
import { type AbortOptions, fieldOf, isInterruption, readSignal, retry } from './retry.ts';
import { type Connect, giveUp, keepSession } from './session.ts';

/** The options of {@link runForLeader}. */
export interface ElectionOptions extends Pick<ZnodeOptions, 'acl'> {
  /** Names this candidate in {@link getLeader}. Default: the empty string. */
  readonly id?: string;
  /** Leaves the election. A leader's own signal aborts too, and its successor starts after `lead` has returned. */
  readonly signal?: AbortSignal | undefined;
}

/** What a leader is given for one term. */
export interface Leadership extends Lease {
  /** The session that holds the leadership. */
  readonly zk: ZooKeeper;
}

/**
 * Stands for election at `path`, and calls `lead` each time this candidate wins. `lead` must stop when its signal
 * aborts; the candidate then stands again, with a new session if necessary. If `lead` returns earlier, the leader
 * resigns. Resolves once the candidate has left the election.
 */
export async function runForLeader(
  connect: Connect,
  path: string,
  lead: (leadership: Leadership) => Promise<void>,
  options: ElectionOptions = {},
): Promise<void> {
  const stop = readSignal('runForLeader', options, 'id', 'acl');
  const { id = '', acl } = options;
  let currentPrefix = '';
  const onJoin = (prefix: string): void => void (currentPrefix = prefix);
  const queue: Queue = { path, kind: 'latch-', data: id, acl, signal: stop, onJoin };

  /** A backup can hold this session with the znode of an earlier term, which would block every candidate. */
  async function deleteRestoredZnodes(zk: ZooKeeper): Promise<void> {
    const own = await retry(() => zk.getEphemerals(childPath(path, '_c_')));
    const restored = own.filter((znode) => !znode.startsWith(currentPrefix));
    await Promise.all(restored.map((znode) => leave(zk, znode)));
  }

  async function serveTerm(zk: ZooKeeper, lease: Lease): Promise<'resigned' | 'interrupted'> {
    const signal = stop === undefined ? lease.signal : firstToAbort([lease.signal, stop]);
    try {
      await lead({ ...lease, zk, signal });
    } catch (error) {
      if (!signal.aborted || !isCausedByAbort(error, signal)) throw error;
    }
    return signal.aborted ? 'interrupted' : 'resigned';
  }

  return keepSession(connect, stop, async (zk) => {
    zk.on('state', (state) => {
      // If that fails, ending the session deletes them too, and the candidate stands again.
      if (state === 'connected') deleteRestoredZnodes(zk).catch(() => giveUp(zk));
    });
    for (;;) {
      const outcome = await takeTurn(zk, queue, (lease) => serveTerm(zk, lease));
      if (outcome === 'resigned') return;
    }
  });
}

/** `AbortSignal.any`, which Safari lacks before 17.4. A lease always aborts in the end, which removes the listeners. */
function firstToAbort(signals: readonly AbortSignal[]): AbortSignal {
  const first = new AbortController();
  const check = (): void => {
    const source = signals.find(({ aborted }) => aborted);
    if (source === undefined) return;
    for (const signal of signals) signal.removeEventListener('abort', check);
    first.abort(source.reason);
  };
  for (const signal of signals) signal.addEventListener('abort', check);
  check();
  return first.signal;
}

/** Whether this is how an operation of `lead` fails when the term ends. */
const isCausedByAbort = (error: unknown, signal: AbortSignal): boolean =>
  error === signal.reason || fieldOf(error, 'name') === 'AbortError' || isInterruption(error);

/** Returns the id of the candidate that is first in line, or null if there is none. It can change at any moment. */
export async function getLeader(
  zk: ZooKeeper,
  path: string,
  options: AbortOptions = {},
): Promise<string | null> {
  const signal = readSignal('getLeader', options);
  const orNull = nullOn(ErrorCode.NoNode);
  for (;;) {
    const contenders = await listContenders(zk, { path, kind: 'latch-', signal }).catch(orNull);
    const first = contenders?.[0];
    if (first === undefined) return null;
    const leader = await retry(() => zk.getData(first), { signal }).catch(orNull);
    if (leader !== null) return new TextDecoder().decode(leader.data ?? undefined);
  }
}
