/** The ports and options with which a database reads and changes its files. */

import type { Clock } from '../ports/clock.ts';
import type { Disk } from '../ports/disk.ts';
import type { Probe } from '../ports/probe.ts';
import type { DataTreeOptions } from '../tree/treeContents.ts';
import type { ZKDatabaseOptions } from './zkDatabaseOptions.ts';

export interface StorageContext {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly probe: Probe;
  readonly options: ZKDatabaseOptions;
  readonly treeOptions: DataTreeOptions;
}
