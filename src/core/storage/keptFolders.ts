/** The names of the folders that hold old histories, and when `autopurge` removes them. */

import { sizeText } from '../base/sizeText.ts';
import type { KeptFolder, KeptFolders } from '../ports/disk.ts';
import type { World } from '../ports/world.ts';
import { epochOf, type Zxid } from '../wire/ids.ts';

/** Only a standalone server writes in epoch 0. Its data may exist nowhere else, so it is never purged. */
export const STANDALONE_PREFIX = 'replaced';
const MEMBER_PREFIX = 'superseded';
const RETENTION_MS = 7 * 24 * 3_600_000;

type Ports = Pick<World, 'clock' | 'probe'>;

/** The folders with this prefix, oldest first. */
export const listWithPrefix = (
  folders: readonly KeptFolder[],
  prefix: string,
): readonly KeptFolder[] =>
  folders
    .filter(({ name }) => name.startsWith(prefix))
    .sort((one, other) => numberOf(one) - numberOf(other));

/** An unused name for the history that ends at `last`. */
export function nextFolderName(folders: readonly KeptFolder[], last: Zxid): string {
  const prefix = epochOf(last) === 0n ? STANDALONE_PREFIX : MEMBER_PREFIX;
  const newest = listWithPrefix(folders, prefix).at(-1);
  return `${prefix}-${newest === undefined ? 1 : numberOf(newest) + 1}`;
}

const numberOf = ({ name }: KeptFolder): number => Number(name.slice(name.indexOf('-') + 1));

export const describeFolder = ({ paths, sizeBytes }: KeptFolder): string =>
  `${paths.join(' and ')} (${sizeText(sizeBytes)})`;

/** The log analyser parses these messages in `src/inspect/logs`. */
export function warnOfFolder({ probe }: Ports, folder: string, message: string): void {
  if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'warning', message, folder });
}

/**
 * Removes the folders that have expired, and then the oldest ones until a snapshot of
 * `snapshotBytes` fits. The server does not need them, so a failure is only a warning.
 */
export function purgeKeptFolders(
  ports: Ports,
  kept: KeptFolders,
  snapshotBytes: number,
  done: () => void,
): void {
  const fail = (message: string): void => {
    warnOfFolder(ports, '', `Cannot purge the old histories: ${message}`);
    done();
  };
  const purge = (folders: readonly KeptFolder[]): void => {
    const [oldest] = folders;
    if (oldest === undefined) return done();
    const remove = (folder: KeptFolder, reason: string): void =>
      kept.change({ kind: 'remove', folder: folder.name }, (removed) => {
        const message = removed.ok
          ? `Purged the old history in ${describeFolder(folder)}, because ${reason}`
          : `Cannot purge the old histories: ${removed.error.message}`;
        warnOfFolder(ports, folder.name, message);
        purge(folders.filter((other) => other !== folder));
      });
    const nowMs = ports.clock.wallTime();
    const expired = folders.find(({ modifiedMs }) => nowMs - modifiedMs >= RETENTION_MS);
    if (expired !== undefined) return remove(expired, 'it is seven days old');
    kept.hasRoom(snapshotBytes, (room) => {
      if (!room.ok) fail(room.error.message);
      else if (room.value) done();
      else remove(oldest, 'the disk is full');
    });
  };
  kept.list((listed) =>
    listed.ok ? purge(listWithPrefix(listed.value, MEMBER_PREFIX)) : fail(listed.error.message),
  );
}
