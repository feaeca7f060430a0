/**
 * Read-only inspection of a data directory: the health of its files, a table of its transactions,
 * and the tree at any zxid. Results are plain values, so this can run in a Worker.
 */

import { LOG_HEADER_BYTES } from '../../core/storage/txnLogFormat.ts';
import { countWithoutRoot } from '../../core/tree/paths.ts';
import { zxidFromString, zxid, zxidToString } from '../../core/wire/ids.ts';
import { opName } from '../../core/wire/opCodes.ts';
import { formatCount } from '../../core/base/formatCount.ts';
import type { FileSet, LoadedFile } from './dataFiles.ts';
import { checkDigests } from './digestCheck.ts';
import { LEGACY_FORMAT_MESSAGE } from './firstFormat.ts';
import { type TxnLogFinding, type LogInspection, readLogs } from './logInspection.ts';
import { type MissingFiles, detectMissingFiles } from './missingFiles.ts';
import { type NodeReport, nodeReport } from './nodeReport.ts';
import { inspectSnapshot } from './snapshotInspection.ts';
import { TreeTimeline, type UsableSnapshot } from './treeTimeline.ts';
import type { TxnIndex } from './txnIndex.ts';
import type { ByteField } from './byteFields.ts';
import { txnFields } from './txnFields.ts';
import { decodeTxnAt, txnRow, type TxnRow } from './txnRow.ts';

export interface FileReport {
  readonly name: string;
  readonly kind: 'log' | 'snapshot' | 'epoch' | 'unknown';
  readonly sizeBytes: number;
  /** A human-readable summary of the contents. */
  readonly holds: string;
  readonly verdict: 'whole' | 'note' | 'damaged';
}

export interface InspectionReport {
  readonly folder: string;
  readonly files: readonly FileReport[];
  readonly findings: readonly TxnLogFinding[];
  /** A one-sentence summary of the files' health. */
  readonly verdict: string;
  readonly txnCount: number;
  /** The types of transactions that occur, with their counts. */
  readonly types: readonly { readonly type: string; readonly count: number }[];
  readonly firstZxid: string;
  readonly lastZxid: string;
  /** How many transactions carry a digest, how many mismatch, and whether all were checked. */
  readonly digests: { readonly carried: number; readonly wrong: number; readonly checked: boolean };
}

export interface TxnFilter {
  /** Matches a substring of the displayed path, session id or zxid. Empty matches everything. */
  readonly text: string;
  /** The transaction types to include, or null for all types. */
  readonly types: readonly string[] | null;
}

export interface TxnDetail {
  readonly row: TxnRow;
  readonly payload: Uint8Array;
  readonly fields: readonly ByteField[];
}

export interface TreeReport {
  readonly zxid: string;
  readonly base: string | null;
  readonly lacksEarlyTxns: boolean;
  readonly nodeCount: number;
  readonly digest: string;
}

export class Inspection {
  readonly report: InspectionReport;
  readonly #txns: TxnIndex;
  readonly #timeline: TreeTimeline;
  /** Indexes of the transactions that match the filter. */
  #filtered: readonly number[];

  constructor(files: FileSet, progress: InspectionProgress = () => undefined) {
    const findings: TxnLogFinding[] = files.old.map(oldFinding);
    const { places, logs } = readLogs(files.logs, findings, (done, total) =>
      progress('reading', done, total),
    );
    // A backup of only a snapshot has an empty log, to show that no log is missing.
    const isSnapshotOnly =
      files.logs.length === 1 &&
      files.logs[0]?.zxid === (files.snapshots[0]?.zxid ?? -1n) + 1n &&
      files.logs[0].sizeBytes === LOG_HEADER_BYTES;
    for (const { reading } of logs) {
      reading.end();
      findings.push(
        ...reading.findings.filter(({ weight }) => !isSnapshotOnly || weight === 'damage'),
      );
    }
    const snapshots = usableSnapshots(files.snapshots, findings);
    const missing = detectMissingFiles(files, places, snapshots);
    findings.push(...(missing?.findings ?? []));
    this.#txns = places;
    this.#timeline = new TreeTimeline(snapshots, places);
    this.#filtered = allIndexes(places);
    const { types, carried } = countTxns(places);
    const check = checkDigests(snapshots, places, (done) =>
      progress('verifying', done, places.length),
    );
    if (check.finding !== null) findings.push(check.finding);
    this.report = {
      folder: files.folder,
      files: fileReports(files, logs, findings),
      findings,
      verdict: verdictOf(files, findings, missing),
      txnCount: places.length,
      types,
      firstZxid: zxidToString(this.#timeline.first),
      lastZxid: zxidToString(this.#timeline.last),
      digests: { carried, wrong: check.wrongCount, checked: check.isComplete },
    };
  }

  /** Sets the filter for `rows` and returns the number of matching transactions. */
  filter({ text, types }: TxnFilter): number {
    const wanted = text.trim().toLowerCase();
    const ofType = types === null ? null : new Set(types);
    this.#filtered = allIndexes(this.#txns).filter((index) => {
      if (wanted === '' && ofType === null) return true;
      const row = this.#row(index);
      if (row === null || (ofType !== null && !ofType.has(row.type))) return false;
      const haystack = `${row.zxid} ${row.session} ${row.paths.join(' ')}`.toLowerCase();
      return haystack.includes(wanted);
    });
    return this.#filtered.length;
  }

  /** Rows of the filtered table. */
  rows(from: number, count: number): readonly TxnRow[] {
    return this.#filtered.slice(from, from + count).flatMap((index) => this.#row(index) ?? []);
  }

  /** Null if there is no such transaction. */
  detail(index: number): TxnDetail | null {
    const place = this.#txns.at(index);
    if (place === null) return null;
    // Copy the payload, because posting a view to the page would clone the entire file.
    const payload = place.payload.slice();
    return { row: txnRow(place, index), payload, fields: txnFields(payload) };
  }

  /** The zxid at `index`, or the start of the timeline if `index` is out of range. */
  zxidAt(index: number): string {
    return zxidToString(this.#txns.zxidAt(index) ?? this.#timeline.first);
  }

  /** Returns the number of transactions up to and including the zxid `wanted`. */
  momentOf(wanted: string): number {
    return this.#txns.countUpTo(zxidFromString(wanted));
  }

  treeAt(wanted: string): TreeReport {
    const { tree, zxid: last, base, lacksEarlyTxns } = this.#timeline.at(zxidFromString(wanted));
    return {
      zxid: zxidToString(last),
      base: base?.name ?? null,
      lacksEarlyTxns,
      nodeCount: countWithoutRoot(tree.nodeCount),
      digest: zxidToString(zxid(tree.treeDigest())),
    };
  }

  /** Names of a node's children in the tree at `wanted`, sorted; null if there is no such node. */
  childrenAt(wanted: string, path: string): readonly string[] | null {
    const node = this.#timeline.at(zxidFromString(wanted)).tree.getNode(path);
    return node === null ? null : [...node.children].sort();
  }

  nodeAt(wanted: string, path: string): NodeReport | null {
    const { tree } = this.#timeline.at(zxidFromString(wanted));
    const node = tree.getNode(path);
    const stat = tree.statOf(path);
    if (node === null || stat === null) return null;
    const { data, ephemeralOwner } = node;
    return nodeReport(path, { data, stat, acl: tree.aclOf(node), ephemeralOwner });
  }

  #row(index: number): TxnRow | null {
    const place = this.#txns.at(index);
    return place === null ? null : txnRow(place, index);
  }
}

/** Reports the current step and its progress. */
export type InspectionProgress = (
  step: 'reading' | 'verifying',
  doneCount: number,
  totalCount: number,
) => void;

const allIndexes = ({ length }: TxnIndex): readonly number[] =>
  Array.from({ length }, (_, at) => at);

/** Counts the transactions of each type, and those with a digest. */
function countTxns(txns: TxnIndex): {
  readonly types: InspectionReport['types'];
  readonly carried: number;
} {
  const counts = new Map<string, number>();
  let carried = 0;
  for (let index = 0; index < txns.length; index++) {
    const place = txns.at(index);
    const entry = place === null ? null : decodeTxnAt(place);
    const type = entry === null ? 'unreadable' : opName(entry.header.type);
    counts.set(type, (counts.get(type) ?? 0) + 1);
    if (entry !== null && entry.digest !== null) carried++;
  }
  const types = [...counts].map(([type, count]) => ({ type, count }));
  return { types: types.sort((left, right) => right.count - left.count), carried };
}

const oldFinding = ({ name }: LoadedFile): TxnLogFinding => ({
  file: name,
  offset: null,
  weight: 'note',
  text: LEGACY_FORMAT_MESSAGE,
});

function verdictOf(
  files: FileSet,
  findings: readonly TxnLogFinding[],
  missing: MissingFiles | null,
): string {
  const damageCount = findings.filter(({ weight }) => weight === 'damage').length;
  if (damageCount > 0) return `Damaged in ${formatCount(damageCount, 'place')}.`;
  if (missing !== null) return missing.verdict;
  if (files.old.length === 0) return 'No damage found.';
  const isAll = files.logs.length + files.snapshots.length === 0;
  return `${isAll ? 'The files' : 'Some files'} are too old to be read here, not damaged.`;
}

/** Returns the valid snapshots, newest first, and adds a finding for each damaged one. */
function usableSnapshots(
  files: readonly LoadedFile[],
  findings: TxnLogFinding[],
): readonly UsableSnapshot[] {
  return files.flatMap((file) => {
    const found = inspectSnapshot(file);
    if (found.kind === 'damaged') {
      findings.push({
        file: file.name,
        offset: found.offset,
        weight: 'damage',
        text: `A server would reject this snapshot: ${found.reason} (read up to byte ${found.offset}). It would fall back to the next older one.`,
      });
      return [];
    }
    const until = found.digest?.zxid ?? file.zxid;
    return [{ file, fuzzyUntil: until > file.zxid ? until : file.zxid }];
  });
}

function fileReports(
  files: FileSet,
  logs: readonly LogInspection[],
  findings: readonly TxnLogFinding[],
): readonly FileReport[] {
  const fileVerdict = (name: string): FileReport['verdict'] => {
    const weights = findings.filter(({ file }) => file === name).map(({ weight }) => weight);
    if (weights.includes('damage')) return 'damaged';
    return weights.length > 0 ? 'note' : 'whole';
  };
  return [
    ...files.snapshots.map((file): FileReport => {
      const { name, sizeBytes } = file;
      return {
        name,
        kind: 'snapshot',
        sizeBytes,
        holds: describeSnapshot(file),
        verdict: fileVerdict(name),
      };
    }),
    ...logs.map(({ file: { name, sizeBytes }, reading: { txnCount, usedBytes } }): FileReport => {
      const holds = `${formatCount(txnCount, 'transaction')} in ${usedBytes} bytes`;
      return { name, kind: 'log', sizeBytes, holds, verdict: fileVerdict(name) };
    }),
    ...files.old.map(({ name, sizeBytes }): FileReport => ({
      name,
      kind: name.startsWith('log.') ? 'log' : 'snapshot',
      sizeBytes,
      holds: 'the format from before ZooKeeper 3.0',
      verdict: 'note',
    })),
    ...files.epochs.map(({ name, text }): FileReport => ({
      name,
      kind: 'epoch',
      sizeBytes: text.length,
      holds: text.trim(),
      verdict: 'whole',
    })),
    ...files.unknown.map((name): FileReport => ({
      name,
      kind: 'unknown',
      sizeBytes: 0,
      holds: 'not a ZooKeeper data file; ignored',
      verdict: 'note',
    })),
  ];
}

function describeSnapshot(file: LoadedFile): string {
  const found = inspectSnapshot(file);
  if (found.kind === 'damaged') return found.reason;
  const fuzzy =
    found.digest !== null && found.digest.zxid > file.zxid
      ? `, written while transactions up to ${zxidToString(found.digest.zxid)} were applied`
      : '';
  return `${formatCount(countWithoutRoot(found.tree.nodeCount), 'znode')}, ${formatCount(found.sessions.size, 'session')}${fuzzy}`;
}
