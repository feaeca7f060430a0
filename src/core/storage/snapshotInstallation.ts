/**
 * Replaces this server's history with a snapshot from the leader. The old logs and snapshots may
 * contain uncommitted transactions, even with a higher zxid than the snapshot's (a deposed leader's
 * last proposals), so they must never be replayed on top of it or sent to other servers. But this
 * server has acknowledged them, so they cannot be removed until the snapshot is durable.
 *
 * Each step is durable before the next one starts:
 * 1. Write the `installingSnapshot` marker with the snapshot's zxid, size and checksum. After a crash
 *    here no snapshot matches the marker, so it is discarded and the old history stays.
 * 2. Write `snapshot.<zxid>` atomically. This is the commit point: after a crash from here on the
 *    marker matches, and the next load resumes at step 3.
 * 3. Remove all other snapshots and all logs, or let the `HistoryKeeper` move them. This step is
 *    idempotent.
 * 4. Remove the marker.
 */

import type { Disk, DiskCallback } from '../ports/disk.ts';
import { zxid as asZxid, type Zxid } from '../wire/ids.ts';
import {
  INITIALIZE_FILE,
  INSTALLING_FILE,
  readDirectory,
  isGzipped,
  type DataFile,
} from './dataDirectory.ts';
import { inSequence } from './diskSteps.ts';
import type { HistoryChange, HistoryKeeper } from './historyKeeper.ts';
import { lastSealBytes } from './snapshotEnd.ts';
import { readFinalSealChecksum, SEAL_BYTES } from './snapshotFormat.ts';
import { tooLargeError } from './snapshotStream.ts';
import type { ReceivedSnapshot } from './snapshotStreamLoader.ts';
import { failure, type StorageDone } from './storageError.ts';

/** Read limit for the marker file, which is far shorter. */
const MAX_MARKER_BYTES = 128;
/** A gzip file ends with the CRC-32 and the size of its content. */
const GZIP_TRAILER_BYTES = 8;

interface Ports {
  readonly disk: Disk;
  readonly keeper: HistoryKeeper | null;
}

interface Marker {
  readonly zxid: Zxid;
  readonly sizeBytes: number;
  /** See {@link checksumOf}. */
  readonly seal: number;
}

/** Passes the names of the superseded files to `done`. */
export function installSnapshot(
  ports: Ports,
  change: HistoryChange,
  { file, chunks, sizeBytes, isTooLarge }: ReceivedSnapshot,
  done: StorageDone<readonly string[]>,
): void {
  const { disk, keeper } = ports;
  // The empty flush keeps the callback asynchronous.
  if (isTooLarge) return disk.flush(() => done(tooLargeError(file)));
  const seal = checksumOf(file, lastSealBytes(chunks));
  if (seal === null) throw new RangeError('the snapshot does not end with a seal');
  const marker = { zxid: change.to, sizeBytes, seal };
  const install = (): void =>
    inSequence(
      [
        (next) => disk.replace(INSTALLING_FILE, [asciiOf(formatMarker(marker))], next),
        (next) => disk.replace(file, chunks, next),
      ],
      (result) => (result.ok ? supersede(ports, file, done) : done(result)),
    );
  if (keeper === null) return install();
  keeper.beforeSnapshot(change, { name: file, sizeBytes }, (prepared) =>
    prepared.ok ? install() : done(prepared),
  );
}

/** Completes an installation that a crash interrupted. Call it before loading anything. */
export function finishInstallation(ports: Ports, done: StorageDone<void>): void {
  const { disk } = ports;
  disk.list((listed) => {
    if (!listed.ok) return done(listed);
    const directory = readDirectory(listed.value);
    if (!directory.hasInstallingFile) return done({ ok: true, value: undefined });
    disk.read(INSTALLING_FILE, 0, MAX_MARKER_BYTES, (read) => {
      if (!read.ok) return done(read);
      const marker = parseMarker(read.value);
      if (marker === null) {
        const message = `${INSTALLING_FILE} is damaged. Restore the data directory from a copy.`;
        return done(failure('corrupt', INSTALLING_FILE, message));
      }
      findInstalled(disk, directory.snapshots, marker, (installed) => {
        if (!installed.ok) return done(installed);
        if (installed.value === null) return disk.remove(INSTALLING_FILE, done);
        supersede(ports, installed.value, (result) =>
          done(result.ok ? { ok: true, value: undefined } : result),
        );
      });
    });
  });
}

/** Steps 3 and 4. */
function supersede(ports: Ports, installed: string, done: StorageDone<readonly string[]>): void {
  const { disk, keeper } = ports;
  disk.list((listed) => {
    if (!listed.ok) return done(listed);
    const { logs, snapshots, hasInitializeFile } = readDirectory(listed.value);
    const files = [...snapshots, ...logs].filter(({ name }) => name !== installed);
    const superseded = files.map(({ name }) => name);
    const remove = (name: string) => (next: DiskCallback<void>) => disk.remove(name, next);
    const markers = [...(hasInitializeFile ? [INITIALIZE_FILE] : []), INSTALLING_FILE];
    const finish: StorageDone<void> = (cleared) => {
      if (!cleared.ok) return done(cleared);
      inSequence(markers.map(remove), (result) =>
        done(result.ok ? { ok: true, value: superseded } : result),
      );
    };
    if (keeper === null) inSequence(superseded.map(remove), finish);
    else keeper.afterSnapshot(files, finish);
  });
}

/** The name of the snapshot that matches the marker, or null. A zxid may have a plain and a gzip file. */
function findInstalled(
  disk: Disk,
  snapshots: readonly DataFile[],
  marker: Marker,
  done: StorageDone<string | null>,
): void {
  const [file, ...others] = snapshots.filter(
    ({ zxid, sizeBytes }) => zxid === marker.zxid && sizeBytes === marker.sizeBytes,
  );
  if (file === undefined) return done({ ok: true, value: null });
  disk.read(file.name, file.sizeBytes - SEAL_BYTES, SEAL_BYTES, (read) => {
    if (!read.ok) return done(read);
    if (checksumOf(file.name, read.value) === marker.seal) done({ ok: true, value: file.name });
    else findInstalled(disk, others, marker, done);
  });
}

/** The checksum in a file's last {@link SEAL_BYTES}: that of the final seal, or gzip's own. */
function checksumOf(name: string, end: Uint8Array): number | null {
  if (!isGzipped({ name })) return readFinalSealChecksum(end);
  return new DataView(end.buffer, end.byteOffset).getUint32(SEAL_BYTES - GZIP_TRAILER_BYTES, true);
}

const formatMarker = ({ zxid, sizeBytes, seal }: Marker): string =>
  `${zxid.toString(16)} ${sizeBytes} ${seal}\n`;

function parseMarker(bytes: Uint8Array): Marker | null {
  const match = /^([0-9a-f]{1,16}) (\d+) (\d+)\n$/.exec(String.fromCharCode(...bytes));
  const [, zxid, sizeBytes, seal] = match ?? [];
  if (zxid === undefined || sizeBytes === undefined || seal === undefined) return null;
  return {
    zxid: asZxid(BigInt(`0x${zxid}`)),
    sizeBytes: Number(sizeBytes),
    seal: Number(seal),
  };
}

function asciiOf(text: string): Uint8Array {
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}
