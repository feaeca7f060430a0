/**
 * Imports the data directories that the user dropped on the page, after determining the ensemble's size and the server
 * that each directory belongs to. Pure.
 */

import type { FileSet } from '../data/dataFiles.ts';
import { selectStartupFiles } from '../data/directoryFiles.ts';
import { LEGACY_FORMAT_MESSAGE } from '../data/firstFormat.ts';
import { readLogs } from '../data/logInspection.ts';
import { inspectSnapshot } from '../data/snapshotInspection.ts';
import { CONFIG_NODE } from '../../core/tree/paths.ts';
import { OpCode } from '../../core/wire/opCodes.ts';
import { decodeUtf8 } from '../../core/wire/utf8.ts';
import { type ImportedData, importData, type ServerFiles } from './importData.ts';
import { MAX_ZXID } from './truncateDataDirectory.ts';

export interface ImportedEnsemble {
  /** The servers, renumbered from 1 in the order of their original ids. */
  readonly servers: readonly ServerFiles[];
  readonly participantCount: number;
  /** The files do not show who votes now, so `participantCount` is a guess. */
  readonly isMembershipUnknown: boolean;
}

interface Members {
  /** Server ids in ascending order. */
  readonly voters: readonly number[];
  readonly observers: readonly number[];
}

const MEMBER = /^server\.(\d+)=.*:(participant|observer)/gm;

/**
 * Keeps every transaction, because the files do not show which ones were committed. With weighted quorums, for example,
 * an acknowledged write may be in only one directory.
 * @throws Error with a user-facing message
 */
export function importDirectories(dropped: readonly FileSet[]): ImportedData {
  const { servers, participantCount, isMembershipUnknown } = identifyEnsemble(dropped);
  const data = importData(servers, participantCount, MAX_ZXID);
  if (data === null)
    throw new Error('A snapshot’s name is not a valid zxid. Restore its original name.');
  return { ...data, isMembershipUnknown, mayHaveUncommitted: true };
}

/**
 * Assigns each directory to a server. Observers are skipped, because the voters have all of their data.
 * @throws Error with a user-facing message if the files are in a format that no server can read
 */
export function identifyEnsemble(dropped: readonly FileSet[]): ImportedEnsemble {
  const [old] = dropped.flatMap((set) => (set.snapshots.length === 0 ? set.old : []));
  if (old !== undefined)
    throw new Error(`The lab cannot import ${old.name}. ${LEGACY_FORMAT_MESSAGE}`);
  const configs = dropped.map(membersIn).filter((found) => found.voters.length > 0);
  const { voters, observers } = configs[0] ?? {
    voters: [],
    observers: [],
  };
  const ofOthers = dropped.filter((set) => !observers.includes(idOf(set)));
  const sets = ofOthers.length > 0 ? ofOthers : dropped;
  const places = sets.map((set) => voters.indexOf(idOf(set)) + 1);
  const areKnown = !places.includes(0) && new Set(places).size === places.length;
  const servers = sets.map((set, index) => ({
    sid: (areKnown ? places[index] : undefined) ?? index + 1,
    files: selectStartupFiles(set),
  }));
  const participantCount = Math.max(voters.length, sets.length);
  const isMembershipUnknown =
    sets.length > voters.length ||
    configs.some((config) => config.voters.join() !== voters.join()) ||
    dropped.some(hasLaterReconfig);
  return { servers, participantCount, isMembershipUnknown };
}

/** Whether the configuration in the newest snapshot is outdated. */
function hasLaterReconfig({ logs, snapshots: [newest] }: FileSet): boolean {
  // Damage is reported when the logs are imported.
  const { places: txns } = readLogs(logs, []);
  for (let at = txns.length - 1; (txns.zxidAt(at) ?? -1n) > (newest?.zxid ?? 0n); at--) {
    if (txns.typeAt(at) === OpCode.reconfig) return true;
  }
  return false;
}

/** Reads the server id from the `myid` file. Returns NaN if that file is missing. */
const idOf = ({ epochs }: FileSet): number =>
  Number(epochs.find(({ name }) => name === 'myid')?.text.trim());

/** Reads the members from the configuration znode. Returns empty lists for an ensemble's first snapshot and for old releases, which lack it. */
function membersIn({ snapshots }: FileSet): Members {
  const [newest] = snapshots;
  const found = newest === undefined ? null : inspectSnapshot(newest);
  const data = found?.kind === 'whole' ? found.tree.getNode(CONFIG_NODE)?.data : null;
  const members = [...decodeUtf8(data ?? new Uint8Array()).matchAll(MEMBER)];
  const idsOf = (role: string): readonly number[] =>
    members
      .filter(([, , own]) => own === role)
      .map(([, sid]) => Number(sid))
      .sort((a, b) => a - b);
  return { voters: idsOf('participant'), observers: idsOf('observer') };
}
