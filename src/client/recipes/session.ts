/** Gives a long-running recipe a session of its own, and a new one whenever that is lost. */

import { ErrorCode } from '../../core/wire/errorCodes.ts';
import type { ZooKeeper } from '../zooKeeper.ts';
import { hasCode, isInterruption } from './retry.ts';

/** Opens a new session each time it is called, such as `() => connect('127.0.0.1:2181')`. The recipe closes it. */
export type Connect = () => Promise<ZooKeeper>;

/** Calls `run` with one session after another, until it returns or the signal aborts. */
export async function keepSession(
  connect: Connect,
  signal: AbortSignal | undefined,
  run: (zk: ZooKeeper) => Promise<void>,
): Promise<void> {
  if (typeof connect !== 'function') throw new TypeError(CONNECT_ADVICE);
  let previous: ZooKeeper | null = null;
  while (!isAborted(signal)) {
    const zk = await tryToConnect(connect);
    if (zk === null) continue;
    if (zk === previous) throw new TypeError(CONNECT_ADVICE);
    previous = zk;
    closeWhenLost(zk);
    try {
      return await run(zk);
    } catch (error) {
      if (isAborted(signal) && error === signal?.reason) return;
      if (!hasCode(error, ErrorCode.SessionExpired)) throw error;
    } finally {
      await zk.close();
    }
  }
}

/**
 * Gives a session up once it has been disconnected for its whole timeout, as Curator does. Servers that were restored
 * to older data refuse a client that has seen a later zxid, so it would never be told that its session has expired.
 */
function closeWhenLost(zk: ZooKeeper): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const follow = (): void => {
    clearTimeout(timer);
    if (zk.state === 'disconnected') timer = setTimeout(() => void zk.close(), zk.sessionTimeoutMs);
  };
  zk.on('state', follow);
  follow();
}

const CONNECT_ADVICE =
  'connect must be a function that opens a new session each time, such as () => connect(address)';

const isAborted = (signal: AbortSignal | undefined): boolean => signal?.aborted === true;

/** Returns null if no server answered in time. An abort does not cut this short, since that would leak the session. */
async function tryToConnect(connect: Connect): Promise<ZooKeeper | null> {
  try {
    return await connect();
  } catch (error) {
    if (isInterruption(error)) return null;
    throw error;
  }
}
