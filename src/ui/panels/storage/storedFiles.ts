/** Describes the files of a data directory from their names. Pure. */

import type { StoredListing } from '../../../platform/browser/disk/storedDirectory.ts';

export interface StoredFile {
  readonly name: string;
  readonly kind: 'log' | 'snapshot' | 'epoch' | 'other';
  readonly sizeBytes: number;
  readonly recordCount: number;
  readonly description: string;
  /** Where the file belongs in the history: a log's first transaction, a snapshot's last, or an epoch's first. */
  readonly zxid: string | null;
}

const ZXID_DIGITS = 16;
const DATA_FILE_NAME = /^(log|snapshot)\.([0-9a-f]{1,16})$/i;
const RANK = { log: 3, snapshot: 2, epoch: 1, other: 0 } as const;

/** Lists logs, then snapshots, then the rest, each with the newest first. */
export const describeFiles = (listing: StoredListing): readonly StoredFile[] =>
  listing.files
    .map((file) => ({
      ...file,
      kind: kindOf(file.name),
      description: describe(file.name, listing),
      zxid: findZxid(file.name, listing),
    }))
    .sort((left, right) => (sortKey(left.name) < sortKey(right.name) ? 1 : -1));

export const sumBytes = (files: readonly { readonly sizeBytes: number }[]): number =>
  files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);

function kindOf(name: string): StoredFile['kind'] {
  if (name.startsWith('acceptedEpoch') || name.startsWith('currentEpoch')) return 'epoch';
  const kind = DATA_FILE_NAME.exec(name)?.[1]?.toLowerCase();
  return kind === 'log' || kind === 'snapshot' ? kind : 'other';
}

function findZxid(name: string, listing: StoredListing): string | null {
  const epoch = name === 'acceptedEpoch' || name === 'currentEpoch' ? listing[name] : null;
  if (epoch !== null && /^\d+$/.test(String(epoch)))
    return `0x${BigInt(epoch).toString(16)}00000001`;
  const digits = DATA_FILE_NAME.exec(name)?.[2];
  return digits === undefined ? null : `0x${digits}`;
}

function describe(name: string, { acceptedEpoch, currentEpoch }: StoredListing): string {
  const zxid = DATA_FILE_NAME.exec(name)?.[2];
  switch (kindOf(name)) {
    case 'log':
      return `Transactions starting at 0x${zxid}`;
    case 'snapshot':
      return zxid === '0' ? 'The tree before the first transaction' : `The tree at 0x${zxid}`;
    case 'epoch':
      if (name === 'acceptedEpoch') return `Last accepted epoch: ${acceptedEpoch ?? '?'}`;
      if (name === 'currentEpoch') return `Last synchronized epoch: ${currentEpoch ?? '?'}`;
      return 'Temporary file from an unfinished write';
    case 'other':
      return 'Not a ZooKeeper file';
  }
}

function sortKey(name: string): string {
  const zxid = DATA_FILE_NAME.exec(name)?.[2] ?? '';
  return `${RANK[kindOf(name)]} ${zxid.padStart(ZXID_DIGITS, '0')} ${name}`;
}
