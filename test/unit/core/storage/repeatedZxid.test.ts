import { expect, test } from 'vitest';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import {
  createAt,
  logRecord,
  StorageWorld,
  type TxnBytes,
  txnAt,
  z,
  zxidsIn,
} from './storageWorld.ts';

/** A log with the transactions 1, `repeated` and 2. */
function withRepeated(repeated: TxnBytes): StorageWorld {
  const world = new StorageWorld();
  world.load();
  world.write(createAt(z(1, 1)));
  world.crash();
  const name = 'log.100000001';
  const added = [repeated, createAt(z(1, 2))].flatMap(({ bytes }) => [...logRecord(bytes)]);
  world.disk.put(name, Uint8Array.from([...(world.disk.durable(name) ?? []), ...added]));
  world.crash();
  return world;
}

test('a log loads although ZooKeeper 3.9 repeated a zxid for a request that it could not decode', () => {
  const world = withRepeated(
    txnAt(z(1, 1), { type: OpCode.error, err: ErrorCode.MarshallingError }),
  );
  expect(world.load().zxid).toBe(z(1, 2));
  expect(zxidsIn(world.db)).toEqual([z(1, 1), z(1, 2)]);
});

test('a repeated zxid on a write is still refused', () => {
  const world = withRepeated(createAt(z(1, 1)));
  const result = world.call((done: (result: unknown) => void) => world.db.load(done));
  expect(result).toMatchObject({ ok: false, error: { kind: 'incomplete' } });
});
