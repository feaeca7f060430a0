/** The names of the folders that hold old histories, and when `autopurge` removes them. */

import { sizeText } from '../base/sizeText.ts';
import type { KeptFolder, KeptFolders, NeededSpace } from '../ports/disk.ts';
import type { World } from '../ports/world.ts';
import { epochOf, type Zxid } from '../wire/ids.ts';
import { purgeTxnLog } from './purgeTxnLog.ts';
import type { StorageContext } from './storageContext.ts';

/** Only a standalone server writes in epoch 0. Its data may exist nowhere else, so it is never purged. */
export const STANDALONE_PREFIX = 'replaced';
const MEMBER_PREFIX = 'superseded';
const MAX_NAMED_COUNT = 3;

type Ports = Pick<World, 'probe'>;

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

const listRemovable = (folders: readonly KeptFolder[]): readonly KeptFolder[] =>
  listWithPrefix(folders, MEMBER_PREFIX).filter(({ isLinked }) => isLinked !== true);

/** Says what a user could remove from a full disk, in sentences without the last full stop. */
export function describeRemovable(folders: readonly KeptFolder[]): string {
  const standalone = listWithPrefix(folders, STANDALONE_PREFIX).filter(
    ({ isLinked }) => isLinked !== true,
  );
  const removable = listRemovable(folders);
  const sentences = [
    'To free space, remove old snapshots and logs with autopurge.purgeInterval or zkCleanup.sh',
  ];
  if (removable.length > 0)
    sentences.push(`You can also remove the old histories in ${describeSome(removable)}`);
  if (standalone.length > 0)
    sentences.push(
      `A standalone server's old data, which you can move elsewhere, is in ${describeSome(standalone)}`,
    );
  return sentences.join('. ');
}

function describeSome(folders: readonly KeptFolder[]): string {
  const named = folders.slice(0, MAX_NAMED_COUNT).map(describeFolder).join(', ');
  const rest = folders.slice(MAX_NAMED_COUNT);
  const restBytes = rest.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  return rest.length === 0 ? named : `${named} and ${rest.length} more (${sizeText(restBytes)})`;
}

/** The log analyser parses these messages in `src/extras/diagnose`. */
export function warnOfFolder({ probe }: Ports, folder: string, message: string): void {
  if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'warning', message, folder });
}

/**
 * Removes the oldest folders until there is the `needed` space. A folder may be the last copy of its writes, so it never
 * goes for its age, and obsolete snapshots and logs go first. The server needs none of this, so a failure is only a warning.
 */
export function purgeKeptFolders(
  ports: StorageContext,
  kept: KeptFolders,
  needed: NeededSpace,
  done: () => void,
): void {
  const { listInTheWay } = kept;
  if (listInTheWay === undefined) return done();
  const fail = (message: string): void => {
    warnOfFolder(ports, '', `Cannot purge the old histories: ${message}`);
    done();
  };
  let hasPurgedFiles = false;
  const purgeFiles = (next: () => void): void => {
    const { disk, options, probe } = ports;
    hasPurgedFiles = true;
    purgeTxnLog(
      disk,
      options.snapRetainCount,
      () => false,
      (purged) => {
        if (!purged.ok) return fail(purged.error.message);
        const { removed } = purged.value;
        if (removed.length > 0 && probe.watches('storage'))
          probe.emit({ topic: 'storage', type: 'purged', removed });
        next();
      },
    );
  };
  const purge = (folders: readonly KeptFolder[]): void => {
    if (folders.length === 0) return done();
    const remove = (folder: KeptFolder): void =>
      kept.change({ kind: 'remove', folder: folder.name }, (removed) => {
        const message = removed.ok
          ? `Purged the old history in ${describeFolder(folder)}, because the disk is nearly full`
          : `Cannot purge the old histories: ${removed.error.message}`;
        warnOfFolder(ports, folder.name, message);
        purge(folders.filter((other) => other !== folder));
      });
    listInTheWay(needed, (names) => {
      if (!names.ok) return fail(names.error.message);
      const oldest = folders.find(({ name }) => names.value.includes(name));
      if (oldest === undefined) done();
      else if (hasPurgedFiles) remove(oldest);
      else purgeFiles(() => purge(folders));
    });
  };
  kept.list((listed) =>
    listed.ok ? purge(listRemovable(listed.value)) : fail(listed.error.message),
  );
}
