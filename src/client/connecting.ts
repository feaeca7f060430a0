/** Waits for a new client's session to open, with a timeout. Shared by every platform's `connect`. */

import type { Clock } from '../core/ports/clock.ts';
import { ErrorCode, hasCode, KeeperError } from '../core/wire/errorCodes.ts';
import { MAX_INT } from './clientOptions.ts';
import type { ZooKeeper } from './zooKeeper.ts';

/**
 * Resolves with the client once its session is open or a read-only server has accepted it. If that takes longer than
 * `limitMs`, closes the client and rejects with a `ConnectionLoss` error that includes the reason.
 */
export async function waitForSession<Client extends ZooKeeper>(
  client: Client,
  clock: Clock,
  limitMs: number,
  target: string,
  explain = (): string => client.lossReason ?? 'no server answered',
): Promise<Client> {
  // A timer with a longer delay would fire at once.
  const limit = limitMs > MAX_INT ? null : clock.after(limitMs, () => void client.close());
  let stopListening = (): void => {};
  const readOnly = new Promise((resolve) => (stopListening = client.on('readOnly', resolve)));
  try {
    await Promise.race([client.connected(), readOnly]);
    return client;
  } catch (error) {
    const isTimedOut = client.state === 'closed' && hasCode(error, ErrorCode.SessionExpired);
    if (!isTimedOut) throw error;
    const meaning = `no session with ${target} within ${limitMs} ms: ${explain()}`;
    throw new KeeperError(ErrorCode.ConnectionLoss, null, meaning);
  } finally {
    limit?.cancel();
    stopListening();
  }
}
