/** Which of this browser's disks Download may save, and what it says about them. Pure. */

import type { Sid } from '../../../core/wire/ids.ts';
import { MAX_RESTORE_BYTES } from '../../../inspect/data/backupFiles.ts';
import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { Member } from '../../../room/membership/admin.ts';
import { sizeText } from '../../base/util/sizeText.ts';
import type { DiskChoice } from './newestDiskWorker.ts';
import type { ZippedDirectory } from './storageWorker.ts';

export type BrowserDisks = Pick<TabServer, 'storedSids' | 'newerData' | 'seesOtherHistory'>;

interface Server extends BrowserDisks {
  status(): { readonly sid: Sid; readonly serving: boolean };
  members(): readonly Pick<Member, 'isSelf' | 'hasDiverged'>[];
}

/**
 * Lists the disks from which Download picks the newest: this server's, and then this browser's
 * other disks, which may have writes that this server missed. The list is empty if this server's
 * own data is the one to save. That is so if the server is serving, or if its data differs from the
 * room's.
 */
export function listDisksToCompare(server: Server): readonly number[] {
  const { sid, serving } = server.status();
  const hasOwnData =
    server.newerData !== null ||
    server.seesOtherHistory ||
    server.members().some(({ isSelf, hasDiverged }) => isSelf && hasDiverged === true);
  return serving || hasOwnData ? [] : [...new Set([Number(sid), ...server.storedSids])];
}

export const describeSkipped = (sids: readonly number[]): readonly string[] =>
  sids.map((sid) => `Server ${sid}’s disk is damaged and was skipped. It may have later writes.`);

/** Describes the disk that was saved. If `newest` is null, that is this server's own disk. */
export function describeSource(
  { newest, unusableSids }: DiskChoice,
  own: { readonly sid: number; readonly serving: boolean },
  members: readonly Pick<Member, 'kind' | 'disk'>[],
): readonly string[] {
  const hasVoterElsewhere = members.some(
    ({ kind, disk }) => kind === 'participant' && (disk === 'elsewhere' || disk === 'unknown'),
  );
  const { sid } = newest ?? own;
  const newestText =
    unusableSids.length === 0
      ? `It is server ${sid}’s disk, the newest in this browser.`
      : `It is server ${sid}’s disk, the newest usable one in this browser.`;
  return [
    ...(newest === null ? [] : [newestText]),
    ...(unusableSids.includes(sid)
      ? [`It is server ${sid}’s disk, which is damaged. This browser has no usable disk.`]
      : []),
    ...describeSkipped(unusableSids.filter((each) => each !== sid)),
    ...(own.serving || !hasVoterElsewhere ? [] : ['Other browsers may have later writes.']),
  ];
}

type ZipFacts = Pick<ZippedDirectory, 'contents' | 'isDamaged'>;

const LIMIT_TEXT = `Restore’s limit of ${sizeText(MAX_RESTORE_BYTES)}`;

/** Says why Restore will refuse the zip, or returns null if it will not. */
export function describeRefusal({ contents, isDamaged }: ZipFacts): string | null {
  if (isDamaged)
    return 'Restore will refuse the saved zip, because it is damaged. Inspect shows what can still be read.';
  return contents === 'tooLarge'
    ? `Restore will refuse the saved zip: even the newest snapshot and the transactions after it exceed ${LIMIT_TEXT}.`
    : null;
}

/** Says what the zip has, and what can open it. */
export const describeContents = (zip: ZipFacts): readonly string[] =>
  [
    zip.isDamaged ? null : 'Unzip it to get a dataDir for Apache ZooKeeper.',
    zip.contents === 'newest'
      ? `It has only the newest snapshot and the transactions after it, because all files would exceed ${LIMIT_TEXT}.`
      : null,
    zip.contents === 'snapshot'
      ? 'It has a new snapshot of the whole tree, but no history, because this server’s stored files are damaged.'
      : null,
    describeRefusal(zip),
  ].filter((sentence) => sentence !== null);
