/** Gives a simulated disk the folders for old histories that only Node's disk has, and loads them. */

import { assert } from '../../src/core/base/assert.ts';
import type { Disk, DiskCallback, KeptChange, KeptFolders } from '../../src/core/ports/disk.ts';
import { ZKDatabase } from '../../src/core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../src/core/storage/zkDatabaseOptions.ts';
import { sid, zxidToString } from '../../src/core/wire/ids.ts';
import type { SimDisk } from '../../src/platform/sim/simDisk.ts';
import { Simulation } from '../../src/platform/sim/simWorld.ts';

type Files = ReadonlyMap<string, Uint8Array>;

const LOAD_LIMIT_MS = 60_000;
const DONE = { ok: true, value: undefined } as const;

/** Every change waits for an operation of the disk, so a crash can come before and after it, and within a copy. */
export class SimKeptFolders {
  readonly folders = new Map<string, Map<string, Uint8Array>>();
  /** Changes of this kind fail. */
  failing: KeptChange['kind'] | null = null;
  readonly #medium: SimDisk;

  constructor(medium: SimDisk) {
    this.#medium = medium;
    medium.openKeptFolders = (disk) => this.#open(disk);
  }

  #open(disk: Disk): KeptFolders {
    const answer = <T>(done: DiskCallback<T>, value: () => T): void =>
      disk.list((listed) => done(listed.ok ? { ok: true, value: value() } : listed));
    return {
      list: (done) =>
        answer(done, () =>
          [...this.folders].map(([name, files]) => ({
            name,
            paths: [`/data/${name}`],
            files: [...files.keys()],
            sizeBytes: [...files.values()].reduce((sum, { length }) => sum + length, 0),
          })),
        ),
      listInTheWay: (_needed, done) => answer(done, () => []),
      change: (change, done) =>
        disk.flush((flushed) => (flushed.ok ? this.#change(disk, change, done) : done(flushed))),
    };
  }

  #change(disk: Disk, change: KeptChange, done: DiskCallback<void>): void {
    if (change.kind === this.failing) {
      const message = `${change.kind}: injected error`;
      return done({ ok: false, error: { kind: 'failed', file: '', message } });
    }
    const files = this.folders.get(change.folder);
    if (change.kind === 'create' || change.kind === 'remove') {
      if (change.kind === 'remove') this.folders.delete(change.folder);
      else if (files === undefined) this.folders.set(change.folder, new Map());
      return done(DONE);
    }
    const { name } = change;
    const bytes = this.#medium.durable(name)?.slice();
    assert(files !== undefined && bytes !== undefined, `${change.folder} and ${name} exist`);
    assert(change.kind === 'move' || !files.has(name), `${name} is kept once`);
    assert(change.kind !== 'link' || name.startsWith('snapshot.'), 'only snapshots are linked');
    files.set(name, change.kind === 'copy' ? bytes.subarray(0, change.sizeBytes / 2) : bytes);
    if (change.kind === 'move') return disk.remove(name, done);
    disk.flush((flushed) => {
      if (change.kind === 'copy') files.set(name, bytes.subarray(0, change.sizeBytes));
      done(flushed);
    });
  }
}

/** What a server finds that starts with only these files: the last zxid, the digest and the znodes below the root. */
export function loadAlone(files: Files): string {
  const simulation = new Simulation(1);
  const machine = simulation.machine('copy', sid(1));
  for (const [name, bytes] of files) machine.disk.put(name, bytes);
  const db = new ZKDatabase(
    machine.boot(),
    { ...DEFAULT_DATABASE_OPTIONS, extendedTypesEnabled: true },
    () => {},
  );
  let outcome = 'it is never loaded';
  db.load((loaded) => {
    if (!loaded.ok) throw new Error(`${[...files.keys()].join(', ')}: ${loaded.error.message}`);
    const children = [...db.tree.getChildren('/', null).children].sort();
    outcome = `${zxidToString(loaded.value.zxid)} ${db.tree.treeDigest()} ${children.join(' ')}`;
  });
  simulation.time.runFor(LOAD_LIMIT_MS);
  return outcome;
}
