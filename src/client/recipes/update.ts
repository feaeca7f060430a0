/** Compare-and-set updates that are applied at most once, and that say so when their outcome is unknown. */

import { ErrorCode, hasCode } from '../../core/wire/errorCodes.ts';
import type { NodeContent } from '../arguments.ts';
import type { ZooKeeper } from '../zooKeeper.ts';
import { type AbortOptions, readSignal, retry } from './retry.ts';

/** A write was interrupted, and may or may not have been applied. Repeating it could apply it twice. */
export class UnknownOutcomeError extends Error {
  override readonly name = 'UnknownOutcomeError';
  readonly path: string;

  constructor(path: string, cause: unknown) {
    super(`the update of ${path} was interrupted, and may or may not have been applied`, { cause });
    this.path = path;
  }
}

/**
 * Replaces the data of an existing znode with `change(data)`, and returns the new data. Calls `change` again if another
 * client wrote first. If it resolves, the update was applied exactly once. If it rejects with
 * {@link UnknownOutcomeError}, it was applied at most once. After any other error it was not applied.
 */
export async function update<T extends NodeContent>(
  zk: ZooKeeper,
  path: string,
  change: (data: Uint8Array | null) => T,
  options: AbortOptions = {},
): Promise<T> {
  const signal = readSignal('update', options);
  for (;;) {
    const { data, stat } = await retry(() => zk.getData(path), { signal });
    const next = change(data);
    let attempts = 0;
    const write = () => {
      attempts++;
      return zk.setData(path, next, stat.version);
    };
    try {
      // Safe to repeat: only one write can match this version.
      await retry(write, { signal });
      return next;
    } catch (error) {
      // After an interrupted attempt, BadVersion can be caused by that attempt or by another client. The data does not
      // tell which, because both may have written the same value.
      if (attempts > 1) throw new UnknownOutcomeError(path, error);
      if (hasCode(error, ErrorCode.BadVersion)) continue;
      // Aborting, or closing the client, abandons a write that is in flight.
      const isAbandoned = attempts === 1 && (signal?.aborted === true || zk.state === 'closed');
      throw isAbandoned ? new UnknownOutcomeError(path, error) : error;
    }
  }
}

/**
 * Adds `amount` to a counter, and returns its new value. The znode holds a decimal integer; an empty one counts as 0.
 * Rejects like {@link update}.
 */
export async function increment(
  zk: ZooKeeper,
  path: string,
  amount = 1,
  options: AbortOptions = {},
): Promise<number> {
  if (!Number.isSafeInteger(amount)) throw new TypeError('amount must be an integer');
  const add = (data: Uint8Array | null): string => {
    const text = new TextDecoder().decode(data ?? undefined).trim();
    if (!/^(?:-?\d+)?$/.test(text)) throw new TypeError(`${path} does not hold a decimal integer`);
    const sum = Number(BigInt(text) + BigInt(amount));
    if (!Number.isSafeInteger(sum)) throw new RangeError(`the counter ${path} would overflow`);
    return String(sum);
  };
  return Number(await update(zk, path, add, { signal: readSignal('increment', options) }));
}
