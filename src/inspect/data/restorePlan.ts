/**
 * Dry run of a restore: inspects every file, then loads them in memory with the server's own
 * startup code to see whether it accepts them. Nothing is written.
 */

import { countWithoutRoot } from '../../core/tree/paths.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { EpochFiles } from '../../core/storage/epochFiles.ts';
import type { StorageResult } from '../../core/storage/storageError.ts';
import { ZKDatabase } from '../../core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../core/storage/zkDatabaseOptions.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import type { FileSet, NamedBytes } from './dataFiles.ts';
import { selectStartupFiles } from './directoryFiles.ts';
import { Inspection, type InspectionReport } from './inspection.ts';
import { MemoryDisk } from '../../core/storage/memoryDisk.ts';

/** A server's state after starting on the files. */
interface RestoredServerState {
  /** The last transaction. */
  readonly zxid: Zxid;
  /** Without the root. */
  readonly nodeCount: number;
}

export interface RestorePlan {
  readonly report: InspectionReport;
  /** Null if the files cannot be restored. `refusal` then gives the reason. */
  readonly started: RestoredServerState | null;
  /** A human-readable reason why the files cannot be restored. */
  readonly refusal: string | null;
}

export interface PreparedRestore {
  readonly plan: RestorePlan;
  readonly files: readonly NamedBytes[];
}

export async function prepareRestore(set: FileSet, clock: Clock): Promise<PreparedRestore> {
  const { report } = new Inspection(set);
  const files = selectStartupFiles(set);
  const damage = report.findings.filter(({ weight }) => weight === 'damage');
  const startResult = damage.length > 0 ? null : await startOn(files, clock);
  const started = startResult?.ok === true ? startResult.value : null;
  return { plan: { report, started, refusal: refusalOf(damage.length, startResult) }, files };
}

function refusalOf(
  damageCount: number,
  startResult: StorageResult<RestoredServerState> | null,
): string | null {
  if (damageCount > 0) {
    return (
      `Damaged files cannot be restored (${damageCount} ${damageCount === 1 ? 'place' : 'places'}, below). ` +
      'Use another backup, or, if only an old snapshot is damaged, leave that file out.'
    );
  }
  if (startResult?.ok === false)
    return `A server does not start on these files: ${startResult.error.message}`;
  return null;
}

/** Loads the files as a starting server does. */
function startOn(
  files: readonly NamedBytes[],
  clock: Clock,
): Promise<StorageResult<RestoredServerState>> {
  const probe = { watches: () => false, emit: () => {} };
  const disk = new MemoryDisk(new Map(files.map(({ path, bytes }) => [path, [bytes]])), clock);
  const world = { clock, disk, probe };
  // As in a room.
  const options = { ...DEFAULT_DATABASE_OPTIONS, extendedTypesEnabled: true };
  const database = new ZKDatabase(world, options, () => {});
  const epochs = new EpochFiles(world);
  return new Promise((resolve) => {
    database.load((loaded) => {
      if (!loaded.ok) return resolve(loaded);
      const { zxid } = loaded.value;
      const value = { zxid, nodeCount: countWithoutRoot(database.tree.nodeCount) };
      epochs.load(zxid, (settled) => resolve(settled.ok ? { ok: true, value } : settled));
    });
  });
}
