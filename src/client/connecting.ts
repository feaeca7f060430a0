/** Waits for a client's connection or first session, with a timeout. Shared by every platform. */

import type { Clock } from '../core/ports/clock.ts';
import { ErrorCode, hasCode, KeeperError } from '../core/wire/errorCodes.ts';
import { MAX_INT } from './clientOptions.ts';
import type { ClientState } from './clientCnxn.ts';
import { readLimitMs } from './waitOptions.ts';

/** The part of `ZooKeeper` that a wait needs. */
interface Connecting {
  readonly state: ClientState;
  readonly lossReason: string | null;
  on(name: 'state', listener: (state: ClientState) => void): () => void;
  on(name: 'readOnly', listener: (readOnly: boolean) => void): () => void;
  connected(): Promise<void>;
  close(): Promise<void>;
}

/** See `ZooKeeper.connected`. */
export function waitUntilConnected(
  client: Connecting,
  clock: Clock,
  endedError: () => KeeperError,
  options: unknown,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const limitMs = readLimitMs('connected', options) ?? Infinity;
    const check = (state: ClientState): void => {
      if (state === 'connecting' || state === 'disconnected') return;
      stop();
      limit?.cancel();
      if (state === 'connected') return resolve();
      if (state !== 'authFailed') return reject(endedError());
      reject(new KeeperError(ErrorCode.AuthFailed, null, client.lossReason ?? undefined));
    };
    const giveUp = (): void => {
      stop();
      reject(new KeeperError(ErrorCode.ConnectionLoss, null, `not connected within ${limitMs} ms`));
    };
    const limit = limitMs < MAX_INT ? clock.after(limitMs, giveUp) : null;
    const stop = client.on('state', check);
    check(client.state);
  });
}

/**
 * Resolves with the client once its session is open or a read-only server has accepted it. If that takes longer than
 * `limitMs`, closes the client and rejects with a `ConnectionLoss` error that includes the reason.
 */
export async function waitForSession<Client extends Connecting>(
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
