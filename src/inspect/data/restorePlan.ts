/**
 * Dry run of a restore: inspects every file, then loads them in memory with the server's own
 * startup code to see whether it accepts them. Nothing is written.
 */

import { countWithoutRoot } from '../../core/tree/paths.ts';
import type { Clock } from '../../core/ports/clock.ts';
import { EpochFiles } from '../../core/storage/epochFiles.ts';
import type { StorageResult } from '../../core/storage/storageError.ts';
import { type LoadedDatabase, ZKDatabase } from '../../core/storage/zkDatabase.ts';
import { DEFAULT_DATABASE_OPTIONS } from '../../core/storage/zkDatabaseOptions.ts';
import { type Epoch, type Zxid } from '../../core/wire/ids.ts';
import { encodeUtf8 } from '../../core/wire/utf8.ts';
import type { FileSet, NamedBytes } from './dataFiles.ts';
import { selectStartupFiles } from './directoryFiles.ts';
import { Inspection, type InspectionReport } from './inspection.ts';
import { MemoryDisk } from '../../core/storage/memoryDisk.ts';

/** A server's state after starting on the files. */
export interface RestoredServerState {
  /** The last transaction. */
  readonly zxid: Zxid;
  /** Without the root. */
  readonly nodeCount: number;
  readonly sessionCount: number;
  readonly currentEpoch: Epoch;
  readonly acceptedEpoch: Epoch;
}

export interface RestorePlan {
  readonly report: InspectionReport;
  /** The server that the directory belongs to, according to its `myid`. */
  readonly myid: string | null;
  /** The number of files that would be written. */
  readonly fileCount: number;
  readonly sizeBytes: number;
  /** Null if the files cannot be restored. `refusal` then gives the reason. */
  readonly started: RestoredServerState | null;
  /** A human-readable reason why the files cannot be restored. */
  readonly refusal: string | null;
  /**
   * True if the server keeps its own `acceptedEpoch`, because it is newer than the one in the
   * files.
   */
  readonly keepsPromise: boolean;
}

export interface PreparedRestore {
  readonly plan: RestorePlan;
  /**
   * The backup's files. {@link filesToWrite} adjusts their `acceptedEpoch` before they are written.
   */
  readonly files: readonly NamedBytes[];
}

/**
 * Checks whether the files can be restored. `promised` is the target server's `acceptedEpoch`, or
 * null if it has none.
 */
export async function prepareRestore(
  set: FileSet,
  promised: Epoch | null,
  clock: Clock,
): Promise<PreparedRestore> {
  const { report } = new Inspection(set);
  const files = selectStartupFiles(set);
  const damage = report.findings.filter(({ weight }) => weight === 'damage');
  const startResult = damage.length > 0 ? null : await startOn(files, clock);
  const started = startResult?.ok === true ? startResult.value : null;
  const keepsPromise = started !== null && promised !== null && promised > started.acceptedEpoch;
  const plan = {
    report,
    myid: set.epochs.find(({ name }) => name === 'myid')?.text.trim() ?? null,
    fileCount: files.length,
    sizeBytes: files.reduce((sum, { bytes }) => sum + bytes.length, 0),
    started: keepsPromise ? { ...started, acceptedEpoch: promised } : started,
    refusal: refusalOf(damage.length, startResult),
    keepsPromise,
  };
  return { plan, files };
}

/**
 * Returns the files to write. `promised` is the server's current `acceptedEpoch`, which may have
 * increased since the plan was made.
 */
export function filesToWrite(
  { plan, files }: PreparedRestore,
  promised: Epoch | null,
): readonly NamedBytes[] {
  const accepted = plan.started?.acceptedEpoch ?? null;
  const newest =
    promised !== null && (accepted === null || promised > accepted) ? promised : accepted;
  return newest === null ? files : withAcceptedEpoch(files, newest);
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

/**
 * Replaces the `acceptedEpoch` file. The value must never decrease, or the server could follow two
 * leaders.
 */
function withAcceptedEpoch(files: readonly NamedBytes[], accepted: Epoch): readonly NamedBytes[] {
  const others = files.filter(({ path }) => path !== 'acceptedEpoch');
  const bytes = encodeUtf8(accepted.toString());
  return [...others, { path: 'acceptedEpoch', bytes }];
}

/** Loads the files as a starting server does. */
function startOn(
  files: readonly NamedBytes[],
  clock: Clock,
): Promise<StorageResult<RestoredServerState>> {
  const probe = { watches: () => false, emit: () => {} };
  const disk = new MemoryDisk(new Map(files.map(({ path, bytes }) => [path, [bytes]])), clock);
  const world = { clock, disk, probe };
  const database = new ZKDatabase(world, DEFAULT_DATABASE_OPTIONS, () => {});
  const epochs = new EpochFiles(world);
  return new Promise((resolve) => {
    database.load((loaded) => {
      if (!loaded.ok) return resolve(loaded);
      epochs.load(loaded.value.zxid, (settled) =>
        resolve(
          settled.ok ? { ok: true, value: stateOf(loaded.value, database, epochs) } : settled,
        ),
      );
    });
  });
}

function stateOf(
  { zxid }: LoadedDatabase,
  { tree, sessionsWithTimeouts }: ZKDatabase,
  { currentEpoch, acceptedEpoch }: EpochFiles,
): RestoredServerState {
  return {
    zxid,
    nodeCount: countWithoutRoot(tree.nodeCount),
    sessionCount: sessionsWithTimeouts.size,
    currentEpoch,
    acceptedEpoch,
  };
}
