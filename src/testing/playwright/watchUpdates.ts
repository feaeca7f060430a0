/** Passes a client's reads and writes on to `LostUpdates`. The calls keep their order and their results. */

import { MultiError, type ZooKeeper } from '../../client/zooKeeper.ts';
import { ErrorCode, hasCode } from '../../core/wire/errorCodes.ts';
import type { MultiOp } from '../../core/wire/multiRecords.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import type { LostUpdates, Read } from './lostUpdates.ts';

type Watched = Pick<ZooKeeper, 'exists' | 'getData' | 'setData' | 'delete' | 'multi'>;

/** The client also accepts a version as text or as a bigint. */
const isAnyVersion = (version: unknown = -1): boolean => Number(version) === -1;

/**
 * Nothing here throws, whatever the arguments: the client itself rejects bad ones. Call `reportCalls` afterwards, which
 * makes a rejection that the test ignores an unhandled one again.
 */
export function watchUpdates(client: Watched, name: string, updates: LostUpdates): void {
  const { exists, getData, setData, delete: remove, multi } = client;
  const take = (path: unknown): Read | undefined =>
    typeof path === 'string' ? updates.takeRead(name, path) : undefined;

  /** After any other error, such as ConnectionLoss, the write may have been applied, and its retry overwrites only that. */
  function observe<T>(
    result: Promise<T>,
    reads: readonly (Read | undefined)[],
    succeeded: (value: T) => void,
  ): Promise<T> {
    void result.then(succeeded, (error: unknown) => {
      if (error instanceof MultiError || hasCode(error, ErrorCode.BadVersion))
        for (const read of reads) if (read !== undefined) updates.refused(read);
    });
    // The same promise, since another step would let the reply to a later call overtake this one.
    return result;
  }

  const methods: Watched = {
    exists: (...args) =>
      observe(exists.apply(client, args), [], (stat) => updates.read(name, args[0], stat)),
    getData: (...args) =>
      observe(getData.apply(client, args), [], ({ stat }) => updates.read(name, args[0], stat)),
    setData(...args) {
      const [path, , version] = args;
      const read = take(path);
      return observe(setData.apply(client, args), [read], (stat) =>
        updates.set(name, path, stat, isAnyVersion(version) ? read : undefined),
      );
    },
    delete(...args) {
      const [path, version] = args;
      const read = take(path);
      return observe(remove.apply(client, args), [read], () => {
        if (read !== undefined && isAnyVersion(version)) updates.deleted(read);
      });
    },
    multi(...args) {
      const ops: readonly (MultiOp | undefined)[] = Array.isArray(args[0]) ? [...args[0]] : [];
      const reads = ops.map((op) =>
        op?.type === OpCode.setData || op?.type === OpCode.delete ? take(op.path) : undefined,
      );
      return observe(multi.apply(client, args), reads, (results) => {
        // A `check` guards its znode as well as a version on the write does.
        const guarded = new Set(
          ops.flatMap((op) => (op && 'version' in op && !isAnyVersion(op.version) ? op.path : [])),
        );
        for (const [at, result] of results.entries()) {
          const path = ops[at]?.path ?? '';
          const read = guarded.has(path) ? undefined : reads[at];
          if (result.type === OpCode.getData) updates.read(name, path, result.stat);
          else if (result.type === OpCode.setData) updates.set(name, path, result.stat, read);
          else if (read !== undefined) updates.deleted(read);
        }
      });
    },
  };
  for (const [method, value] of Object.entries(methods))
    Object.defineProperty(client, method, { value, writable: true, configurable: true });
}
