/** Where a test server keeps its data across restarts: in memory or in files. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Disk } from '../core/ports/disk.ts';
import { MemoryDisk, type MemoryFiles } from '../core/storage/memoryDisk.ts';
import { FileDisk, type FileDiskOptions } from '../platform/node/fileDisk.ts';
import { nodeClock } from '../platform/node/nodeClock.ts';

export interface TestDirectory {
  readonly isInMemory: boolean;
  /** Opens the directory for one run. Closing the disk discards unflushed data. */
  open(): Disk & { close(): Promise<void> | void };
  /** Deletes all data. The directory must not be open. */
  wipe(): Promise<void> | void;
}

export function memoryDirectory(): TestDirectory {
  const files: MemoryFiles = new Map();
  return {
    isInMemory: true,
    open: () => new MemoryDisk(files, nodeClock),
    wipe: () => files.clear(),
  };
}

/** Uses ZooKeeper's directory layout. */
export function fileDirectory(options: FileDiskOptions): TestDirectory {
  return {
    isInMemory: false,
    open: () => new FileDisk(options),
    wipe: async () => {
      for (const folder of [options.dataDir, options.dataLogDir]) {
        await rm(join(folder, 'version-2'), { recursive: true, force: true });
      }
    },
  };
}
