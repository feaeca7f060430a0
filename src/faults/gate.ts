/** The gate through which timers, disk results and incoming messages reach a server, so that faults can delay or drop them. */

import type { Clock, Timer } from '../core/ports/clock.ts';
import type { Disk, DiskError, DiskCallback } from '../core/ports/disk.ts';

export interface Gate {
  /** Runs, delays or drops the call. For network input, `from` is the sending server's id, or 0 for a client. */
  readonly pass: (call: () => void, from: 'timer' | 'disk' | number) => void;
  /** Added to the wall clock. */
  readonly wallOffsetMs: number;
  /** If set, every write reports this error instead of its real result. */
  readonly writeError: DiskError | null;
}

/** Wraps a clock so that its timers pass through the gate. `gate` is called on every use, so its result may change. */
export function gatedClock(clock: Clock, gate: () => Gate): Clock {
  const gated = (start: (run: () => void) => Timer, task: () => void): Timer => {
    let isWanted = true;
    const timer = start(() => gate().pass(() => isWanted && task(), 'timer'));
    return {
      cancel: () => {
        isWanted = false;
        timer.cancel();
      },
    };
  };
  return {
    now: () => clock.now(),
    wallTime: () => clock.wallTime() + gate().wallOffsetMs,
    after: (delayMs, task) => gated((run) => clock.after(delayMs, run), task),
    soon: (task) => gated((run) => clock.soon(run), task),
  };
}

/**
 * Wraps a disk so that its results pass through the gate. A write that reports an injected error may still reach the
 * disk, which is allowed because the contents are undefined after a write error.
 */
export function gatedDisk(disk: Disk, gate: () => Gate): Disk {
  const read =
    <T>(done: DiskCallback<T>): DiskCallback<T> =>
    (result) =>
      gate().pass(() => done(result), 'disk');
  const { kept } = disk;
  const written = <T>(done: DiskCallback<T>): DiskCallback<T> =>
    read<T>((result) => {
      const error = gate().writeError;
      done(error === null ? result : { ok: false, error });
    });
  return {
    prefersLargeGroups: disk.prefersLargeGroups === true,
    list: (done) => disk.list(read(done)),
    read: (name, offset, length, done) => disk.read(name, offset, length, read(done)),
    append: (name, bytes) => disk.append(name, bytes),
    flush: (done) => disk.flush(written(done)),
    truncate: (name, sizeBytes, done) => disk.truncate(name, sizeBytes, written(done)),
    replace: (name, chunks, done) => disk.replace(name, chunks, written(done)),
    remove: (name, done) => disk.remove(name, written(done)),
    ...(kept && {
      kept: {
        ...kept,
        list: (done) => kept.list(read(done)),
        change: (change, done) => kept.change(change, written(done)),
        ...(kept.listInTheWay && {
          listInTheWay: (needed, done) => kept.listInTheWay?.(needed, read(done)),
        }),
      },
    }),
  };
}
