import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { readSnapshotStream } from '../../../../src/core/storage/snapshotStream.ts';
import type { StorageResult } from '../../../../src/core/storage/storageError.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { crashAtEveryEvent } from './crashes.ts';
import { createAt, createsAfter, StorageWorld, z, zxidsIn } from './storageWorld.ts';

const GZIP = { gzipSnapshots: true };

/** Takes a snapshot after every four transactions. */
function withSnapshots(count: number, seed = 1, options = GZIP): StorageWorld {
  const world = new StorageWorld(options, {}, seed);
  world.load();
  for (let i = 0; i < count; i++) {
    world.write(...createsAfter(z(1, 4 * i), 4));
    world.db.rollLog();
    world.takeSnapshot();
  }
  return world;
}

const bytesOf = (world: StorageWorld, name: string): Uint8Array =>
  world.disk.durable(name) ?? new Uint8Array(0);
const snapshotsOf = (world: StorageWorld): readonly string[] =>
  world.disk
    .names()
    .filter((name) => name.startsWith('snapshot.1'))
    .sort();
const cutInHalf = (world: StorageWorld, name: string): void => {
  const bytes = bytesOf(world, name);
  world.disk.put(name, bytes.slice(0, bytes.length >> 1));
};

describe('a gzip snapshot', () => {
  it('is the plain snapshot, compressed, and loads whatever the setting is', () => {
    const random = new SimRandom(1);
    const noise = Array.from({ length: 300_000 }, () =>
      random.pick('abcdefghijklmnop'.split('')),
    ).join('');
    const [packed, plain] = [true, false].map((gzipSnapshots) => {
      const world = withSnapshots(0, 1, { gzipSnapshots });
      world.write(createAt(z(1, 1), noise), ...createsAfter(z(1, 1), 3_000));
      world.takeSnapshot();
      return world;
    });
    if (packed === undefined || plain === undefined) throw new Error('two worlds were made');
    const name = 'snapshot.100000bb9';
    expect(gunzipSync(bytesOf(packed, `${name}.gz`)).equals(bytesOf(plain, name))).toBe(true);
    packed.crash();
    expect(packed.load()).toMatchObject({ snapshot: `${name}.gz`, replayedCount: 0 });
    expect(packed.db.tree.treeDigest()).toBe(plain.db.tree.treeDigest());
  });

  it('loads if a znode in it is larger than the file', () => {
    const plain = withSnapshots(0, 1, { gzipSnapshots: false });
    plain.write(createAt(z(1, 1), 'x'.repeat(1_000_000)));
    plain.takeSnapshot();
    const world = new StorageWorld();
    world.disk.put('snapshot.100000001.gz', gzipSync(bytesOf(plain, 'snapshot.100000001')));
    expect(world.load().zxid).toBe(z(1, 1));
  });

  it.each<[string, (bytes: Uint8Array) => Uint8Array]>([
    ['empty', () => new Uint8Array(0)],
    ['cut short', (bytes) => bytes.slice(0, -30)],
    ['changed', (bytes) => bytes.map((byte, at) => (at === 100 ? byte ^ 1 : byte))],
    ['not compressed', (bytes) => gunzipSync(bytes)],
  ])('that is %s is skipped for the one before it', (_, damage) => {
    const world = withSnapshots(2);
    world.disk.put('snapshot.100000008.gz', damage(bytesOf(world, 'snapshot.100000008.gz')));
    world.crash();
    expect(world.load()).toEqual({
      zxid: z(1, 8),
      snapshot: 'snapshot.100000004.gz',
      replayedCount: 4,
    });
    expect(world.eventsOf('snapshotRejected')).toHaveLength(1);
  });

  it('is refused once it unpacks past the limit', () => {
    const world = new StorageWorld();
    const bytes = gzipSync(new Uint8Array(2_000));
    const file = { name: 'snapshot.1.gz', zxid: z(0, 1), sizeBytes: bytes.length };
    world.disk.put(file.name, bytes);
    const ignoring = { push: () => undefined, finish: () => null };
    const result = world.call<StorageResult<null>>((done) =>
      readSnapshotStream(world.disk.open(world.clock), file, ignoring, done, 1_999),
    );
    const message = 'snapshot.1.gz is not a valid snapshot: it unpacks to more than 1999 bytes';
    expect(result).toMatchObject({ ok: false, error: { kind: 'corrupt', message } });
  });

  it('counts towards the snapshots that a purge keeps only if it is complete', () => {
    const world = withSnapshots(5);
    cutInHalf(world, 'snapshot.100000014.gz');
    world.ok((done) => world.db.purge(3, done));
    expect(snapshotsOf(world)).toEqual(
      ['08', '0c', '10', '14'].map((end) => `snapshot.1000000${end}.gz`),
    );
  });

  it('is the base of a TRUNC, and is removed if it is newer, despite a crash at any point', () => {
    crashAtEveryEvent(
      (seed) => withSnapshots(3, seed),
      (world, answered) => world.db.truncateLog(z(1, 6), answered),
      (world, wasAnswered) => {
        world.load();
        if (!wasAnswered) world.ok((done) => world.db.truncateLog(z(1, 6), done));
        expect(zxidsIn(world.db)).toHaveLength(6);
        expect(snapshotsOf(world)).toEqual(['snapshot.100000004.gz']);
      },
    );
  });

  it('from a SNAP replaces the whole history or none of it, despite a crash at any point', () => {
    const leader = withSnapshots(2);
    const seen = new Set<number>();
    crashAtEveryEvent(
      (seed) => withSnapshots(3, seed),
      (world, answered) => {
        const loader = world.db.beginSnapshotLoad();
        const stream = leader.db.beginSnapshotStream();
        for (let slice = stream.next(); slice !== null; slice = stream.next()) loader.push(slice);
        world.db.installSnapshot(loader, z(1, 9), answered);
      },
      (world, wasAnswered) => {
        const isNew = world.load().zxid === z(1, 9);
        seen.add(zxidsIn(world.db).length);
        if (wasAnswered || isNew) expect(world.disk.names()).toEqual(['snapshot.100000009.gz']);
      },
    );
    expect(seen).toEqual(new Set([12, 8]));
  });
});
