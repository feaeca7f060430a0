/** The Inspect page's Worker. It unpacks the files and holds the open directory, so that the page stays responsive. */

import { expose, proxy, type ProxyMarked } from 'comlink';
import { type FileSet, groupFilesByServer, type NamedBytes } from '../../inspect/data/dataFiles.ts';
import { type InspectedTreeView, InspectedTree } from '../../inspect/data/inspectedTree.ts';
import {
  Inspection,
  type InspectionReport,
  type TxnDetail,
  type TxnFilter,
} from '../../inspect/data/inspection.ts';
import {
  type HistoryReport,
  type TreeViewRequest,
  TreeHistory,
} from '../../inspect/data/treeHistory.ts';
import type { TxnRow } from '../../inspect/data/txnRow.ts';
import { MAX_HELD_BYTES, selectStartupFiles } from '../../inspect/data/directoryFiles.ts';
import { unpackDirectory } from '../../inspect/unpackedFiles.ts';
import { toFileEntries } from '../../inspect/runs/truncateDataDirectory.ts';
import { importDirectories } from '../../inspect/runs/importedEnsemble.ts';
import { checkDataSize } from '../../inspect/runs/importData.ts';
import { type LabFile, toLabFile } from '../../ui/panels/storage/labFile.ts';

/** The steps of opening a directory. Each takes about as long as the others. */
export type OpeningStep = 'reading' | 'verifying' | 'applying';
type OpeningProgress = (step: OpeningStep, doneCount: number, totalCount: number) => void;

interface Reports {
  readonly report: InspectionReport;
  readonly historyReport: HistoryReport;
}

interface OpenDirectory {
  readonly inspection: Inspection;
  readonly history: TreeHistory;
  readonly tree: InspectedTree;
}

export class InspectWorker {
  #sets: readonly FileSet[] = [];
  #opened: OpenDirectory | null = null;

  /** Returns the folder of each server found. @throws Error if a file cannot be unpacked */
  async unpack(files: readonly NamedBytes[]): Promise<readonly string[]> {
    this.#opened = null;
    this.#sets = groupFilesByServer(await unpackDirectory(files, MAX_HELD_BYTES));
    return this.#sets.map(({ folder }) => folder);
  }

  open(index: number, progress: OpeningProgress): Reports {
    const set = this.#sets[index];
    if (set === undefined || [...set.logs, ...set.snapshots, ...set.old].length === 0) {
      throw new Error(
        'Found no server log, no log.* and no snapshot.* file. Drop text logs, a version-2 folder, or a zip of them.',
      );
    }
    const inspection = new Inspection(set, progress);
    const history = new TreeHistory(set, (done, total) => progress('applying', done, total));
    this.#opened = { inspection, history, tree: new InspectedTree(inspection, history) };
    return { report: inspection.report, historyReport: history.report() };
  }

  /** The data of all servers found, for the lab. @throws Error with a message for the user */
  copyForLab(): LabFile | null {
    checkDataSize(this.#sets.map((set) => toFileEntries(selectStartupFiles(set))));
    return toLabFile(importDirectories(this.#sets));
  }

  filter(filter: TxnFilter): number {
    return this.#open.inspection.filter(filter);
  }

  rows(from: number, count: number): readonly TxnRow[] {
    return this.#open.inspection.rows(from, count);
  }

  detail(index: number): TxnDetail | null {
    return this.#open.inspection.detail(index);
  }

  page(request: TreeViewRequest): InspectedTreeView {
    return this.#open.tree.page(request);
  }

  positionOf(zxid: string): number {
    return this.#open.inspection.momentOf(zxid);
  }

  history(): TreeHistory & ProxyMarked {
    return proxy(this.#open.history);
  }

  get #open(): OpenDirectory {
    if (this.#opened === null) throw new Error('Nothing is open.');
    return this.#opened;
  }
}

expose(new InspectWorker());
