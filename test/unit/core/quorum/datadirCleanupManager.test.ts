import { describe, expect, test } from 'vitest';
import { makePeerConfig } from '../../../../src/core/config/makePeerConfig.ts';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import { DatadirCleanupManager } from '../../../../src/core/quorum/datadirCleanupManager.ts';
import { RoleScope } from '../../../../src/core/quorum/roleScope.ts';
import { buildDatabaseOptions } from '../../../../src/core/quorum/optionsFromConfig.ts';
import { Simulation } from '../../../../src/platform/sim/simWorld.ts';
import type { StorageError } from '../../../../src/core/storage/storageError.ts';
import { ZKDatabase } from '../../../../src/core/storage/zkDatabase.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import { zxidOf } from './roleBench.ts';

const HOUR_MS = 3_600_000;
/** Long enough for any disk operation to finish. */
const DISK_WAIT_MS = 1_000;

/** A database that the test fills with snapshots, and its cleanup manager. */
class Fixture {
  readonly #simulation = new Simulation(1);
  readonly #machine = this.#simulation.machine('server-1', sid(1));
  readonly #db: ZKDatabase;
  readonly #scope: RoleScope;
  readonly cleaner: DatadirCleanupManager;
  readonly purges: (readonly string[])[] = [];
  #zxid = 0;

  constructor(config: Partial<PeerConfig>) {
    const peerConfig = makePeerConfig({
      sid: sid(1),
      quorumVerifier: null,
      dataDir: '/data',
      ...config,
    });
    const world = this.#machine.boot();
    const failed = (error: StorageError): never => {
      throw new Error(error.message);
    };
    this.#scope = new RoleScope(world, failed);
    this.#db = new ZKDatabase(world, buildDatabaseOptions(peerConfig), failed);
    this.#simulation.subscribe(['storage'], ({ event }) => {
      if (event.type === 'purged') this.purges.push(event.removed);
    });
    this.#db.load(() => undefined);
    this.wait(DISK_WAIT_MS);
    this.cleaner = new DatadirCleanupManager(this.#scope, this.#db, peerConfig);
  }

  get snapshots(): readonly string[] {
    return this.#machine.disk.names().filter((name) => name.startsWith('snapshot.'));
  }

  /** Takes `count` snapshots, each at a new zxid. */
  addSnapshots(count: number): void {
    for (let i = 0; i < count; i++) {
      this.#zxid += 1;
      this.#db.tree.lastProcessedZxid = zxidOf(1, this.#zxid);
      this.#db.takeSnapshot(() => undefined);
      this.wait(DISK_WAIT_MS);
    }
  }

  wait(durationMs: number): void {
    this.#simulation.time.runFor(durationMs);
  }

  end(): void {
    this.#scope.close(() => undefined);
  }
}

describe('DatadirCleanupManager', () => {
  test('purges at once, and then after every interval', () => {
    const server = new Fixture({ purgeIntervalHours: 2 });
    server.addSnapshots(4);
    server.cleaner.start(() => {});
    server.wait(DISK_WAIT_MS);
    expect(server.purges).toEqual([['snapshot.0', 'snapshot.100000001']]);
    server.addSnapshots(1);
    server.wait(2 * HOUR_MS - 10 * DISK_WAIT_MS);
    expect(server.purges).toHaveLength(1);
    server.wait(20 * DISK_WAIT_MS);
    expect(server.purges.at(-1)).toEqual(['snapshot.100000002']);
    server.addSnapshots(2);
    server.wait(2 * HOUR_MS);
    expect(server.purges.at(-1)).toEqual(['snapshot.100000003', 'snapshot.100000004']);
  });

  test('keeps three snapshots by default, or the configured number', () => {
    for (const [config, kept] of [
      [{}, 3],
      [{ snapRetainCount: 5 }, 5],
    ] as const) {
      const server = new Fixture({ purgeIntervalHours: 1, ...config });
      server.addSnapshots(7);
      server.cleaner.start(() => {});
      server.wait(DISK_WAIT_MS);
      expect(server.snapshots).toHaveLength(kept);
      expect(server.snapshots).toContain('snapshot.100000007');
    }
  });

  test('never removes anything with an interval of 0, the default', () => {
    const server = new Fixture({});
    server.addSnapshots(7);
    server.cleaner.start(() => {});
    server.wait(48 * HOUR_MS);
    expect(server.snapshots).toHaveLength(8);
    expect(server.purges).toEqual([]);
  });

  test('stops purging when its server stops', () => {
    const server = new Fixture({ purgeIntervalHours: 1 });
    server.cleaner.start(() => {});
    server.wait(DISK_WAIT_MS);
    server.addSnapshots(7);
    server.end();
    server.wait(3 * HOUR_MS);
    expect(server.snapshots).toHaveLength(8);
  });
});
