/** Compares the `server.N` lines of the configuration files. Pure. */

import type { Cause, Clue } from '../incident.ts';
import type { ConfigurationFile } from '../supportFiles.ts';
import { formatMyids } from './clues.ts';
import type { MergedLog } from './mergedLog.ts';

const ENDPOINT = /^(\[[^\]]*\]|[^:]*):(\d+):(\d+)/;
const WILDCARD = /^(?:0\.0\.0\.0|\[[0:]*\])$/;
const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[[0:]*1\])$/;

interface Member {
  readonly myid: number;
  /** Null if the address only means "this machine", as it often does in a server's own line. */
  readonly address: string | null;
  readonly isObserver: boolean;
}

interface MemberFile {
  readonly path: string;
  readonly members: readonly Member[];
}

/**
 * Describes how the files contradict each other. Different addresses for the same id are not a
 * contradiction, because a machine may have several names and a proxy may change its ports.
 */
export function compareMemberLines(log: MergedLog): Cause['evidence'] {
  const files = log.supportFiles.flatMap(({ path, parsed, dynamicVersion }) =>
    // With reconfiguration, each file lists the members at a different time, so the files cannot be
    // compared.
    parsed.kind === 'configuration' && dynamicVersion === undefined && !parsed.isReconfigurable
      ? { path, members: readMembers(parsed) }
      : [],
  );
  const [first, ...others] = files.filter(({ members }) => members.length > 0);
  if (first === undefined || log.members !== null || log.lanes.length === 0) return [];
  return others.flatMap((other): Clue | [] => {
    const text = describeDifference(first, other, log);
    return text === null ? [] : { text, atMs: null, server: null, place: null };
  });
}

function readMembers({ members }: ConfigurationFile): readonly Member[] {
  const lines = [...members].map(([myid, line]) => {
    const [, host = '', ...ports] = ENDPOINT.exec(line.toLowerCase()) ?? [];
    return { myid, host, ports, isObserver: /:observer\b/i.test(line) };
  });
  const isOneMachine = lines.every(({ host }) => LOOPBACK.test(host) || WILDCARD.test(host));
  return lines.map(({ myid, host, ports, isObserver }) => {
    const isVague = host === '' || WILDCARD.test(host) || (LOOPBACK.test(host) && !isOneMachine);
    return { myid, isObserver, address: isVague ? null : [host, ...ports].join(':') };
  });
}

function describeDifference(one: MemberFile, other: MemberFile, log: MergedLog): string | null {
  for (const { myid, address } of one.members) {
    const same = other.members.filter((each) => address !== null && each.address === address);
    const [rival] = same;
    if (rival !== undefined && !same.some((each) => each.myid === myid))
      return `${address} is server ${log.formatMyid(myid)} in ${one.path}, but server ${log.formatMyid(rival.myid)} in ${other.path}.`;
  }
  // Compare only the voters, because an observer's line is needed only by that observer and the
  // voters.
  const [voters, otherVoters] = [one, other].map(({ members }) =>
    formatMyids(
      members.flatMap(({ myid, isObserver }) => (isObserver ? [] : myid)),
      log,
    ),
  );
  return voters === otherVoters
    ? null
    : `The voters are ${voters} in ${one.path}, but ${otherVoters} in ${other.path}.`;
}
