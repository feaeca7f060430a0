/** The JSON form in which the browser stores a run: its branches, its initial data and the moment on screen. */

import { sid } from '../../../../../core/wire/ids.ts';
import { type Branch, type Branches, type BranchView, findBranch } from '../../../branches.ts';
import { formatRun } from '../../../../../inspect/runs/formatRun.ts';
import type { Disks, Run } from '../../../../../inspect/runs/run.ts';
import type { RunPosition } from '../../../playback.ts';
import { parseRun } from '../../../runText.ts';
import { RunTextError } from '../../../runTextError.ts';
import { fromBase64Url, toBase64Url } from '../../../../../room/membership/invites/encoding.ts';

export interface SavedRun {
  /** The run of the current branch. */
  readonly run: Run;
  readonly branches: Branches;
  readonly view: BranchView;
  /** Wall-clock time. */
  readonly savedAtMs: number;
}

/** Web Storage holds a few megabytes, which the lab shares with rooms. */
const MAX_STORED_DATA_BYTES = 1024 * 1024;

export interface EncodedRun {
  /** The commands and data. Two saves of the same run differ only in the other fields. */
  readonly content: unknown;
  readonly current: number;
  readonly view: BranchView;
  readonly lastViews: readonly (BranchView | null)[];
  readonly savedAtMs: number;
}

/** Returns null if the run's initial data is too large to store. */
export function encodeSavedRun({ run, branches, view, savedAtMs }: SavedRun): EncodedRun | null {
  const files = [...(run.disks ?? [])].flatMap(([server, disk]) =>
    [...disk].map(([name, bytes]) => ({ server: Number(server), name, bytes })),
  );
  if (files.reduce((sum, { bytes }) => sum + bytes.length, 0) > MAX_STORED_DATA_BYTES) return null;
  return {
    content: {
      branches: branches.all.map(({ id, run: each, fork }) => ({
        id,
        text: formatRun(each),
        fork,
      })),
      files: files.map(({ server, name, bytes }) => ({ server, name, data: toBase64Url(bytes) })),
    },
    current: branches.current,
    view,
    lastViews: branches.all.map(({ lastView }) => lastView),
    savedAtMs,
  };
}

/** Returns null if the value is damaged. */
export function decodeSavedRun(value: unknown): SavedRun | null {
  try {
    const { content, current, view, lastViews, savedAtMs } = toRecord(value);
    const stored = toRecord(content);
    const disks = toDisks(stored['files']);
    const views = toArray(lastViews);
    const all = toArray(stored['branches']).map((each, at) => toBranch(each, views[at], disks));
    const branches = { all, current: toNumber(current) };
    const run = findBranch(branches, branches.current)?.run;
    if (run === undefined || new Set(all.map(({ id }) => id)).size < all.length) return null;
    return { run, branches, view: toView(view), savedAtMs: toNumber(savedAtMs) };
  } catch (error) {
    if (error instanceof DamagedError || error instanceof RunTextError) return null;
    throw error;
  }
}

class DamagedError extends Error {}

function toBranch(value: unknown, lastView: unknown, disks: Disks | undefined): Branch {
  const { id, text, fork } = toRecord(value);
  const parent = fork === null ? null : toRecord(fork);
  return {
    id: toNumber(id),
    run: parseRun(toText(text), disks),
    fork: parent && { from: toNumber(parent['from']), position: toPosition(parent['position']) },
    lastView: lastView === null ? null : toView(lastView),
  };
}

function toDisks(value: unknown): Disks | undefined {
  const disks = new Map<ReturnType<typeof sid>, Map<string, Uint8Array>>();
  for (const { server, name, data } of toArray(value).map(toRecord)) {
    const bytes = fromBase64Url(toText(data));
    if (bytes === null || !Number.isSafeInteger(server)) throw new DamagedError();
    const id = sid(toNumber(server));
    disks.set(id, (disks.get(id) ?? new Map<string, Uint8Array>()).set(toText(name), bytes));
  }
  return disks.size === 0 ? undefined : disks;
}

function toView(value: unknown): BranchView {
  const { position, seenMs } = toRecord(value);
  return { position: toPosition(position), seenMs: toNumber(seenMs) };
}

function toPosition(value: unknown): RunPosition {
  const { eventCount, commandCount, timeMs } = toRecord(value);
  return {
    eventCount: toNumber(eventCount),
    commandCount: toNumber(commandCount),
    timeMs: toNumber(timeMs),
  };
}

function toRecord(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw new DamagedError();
  return value as Record<string, unknown>;
}

function toArray(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new DamagedError();
  return value;
}

function toNumber(value: unknown): number {
  if (typeof value !== 'number' || !Number.isFinite(value) || value < 0) throw new DamagedError();
  return value;
}

function toText(value: unknown): string {
  if (typeof value !== 'string') throw new DamagedError();
  return value;
}
