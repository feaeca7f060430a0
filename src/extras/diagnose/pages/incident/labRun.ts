/** Builds a lab run that reproduces an incident: the same number of voters, the same leader and the same fault. Pure. */

import type { Cause } from '../../incident.ts';
import { majorityOf } from '../../../../events/recording/index.ts';

interface EnsembleShape {
  /** The ids of the voters. */
  readonly voters: readonly number[];
  /** The leader before the fault, if known. */
  readonly leader: number | null;
}

/** All servers are serving by this time. */
const FAULT_MS = 3_000;
/** Long enough for the other servers to time out. */
const FAULT_DURATION_MS = 4_000;

/** Null if the lab has no such fault. */
export function buildLabRun(
  { kind, servers }: Pick<Cause, 'kind' | 'servers'>,
  { voters, leader }: EnsembleShape,
): string | null {
  // The lab numbers its servers from 1.
  const toLabId = (server: number): number => voters.indexOf(server) + 1;
  const affected = servers.map(toLabId).filter((server) => server > 0);
  const fault = faultCommands(kind, affected, voters.length);
  if (fault === null) return null;
  const start = startCommands(voters.length, leader === null ? 0 : toLabId(leader));
  const client = affected.find((server) => server !== toLabId(leader ?? 0)) ?? 1;
  return [
    'tabkeeper run 1',
    `ensemble ${voters.length} seed=7`,
    ...start,
    `@${FAULT_MS - 1_000} client Alice ${client}`,
    `@${FAULT_MS - 900} create Alice /lock held ephemeral`,
    `@${FAULT_MS - 800} load Alice /load 100`,
    // The lab opens just before the fault.
    `@${FAULT_MS - 1} #${Number.MAX_SAFE_INTEGER} here`,
    ...fault,
    '',
  ].join('\n');
}

/**
 * Returns start commands that make `leader` win the first election, if possible. With equal logs
 * the highest id wins, so servers with higher ids start later.
 */
function startCommands(voterCount: number, leader: number): readonly string[] {
  const all = Array.from({ length: voterCount }, (_, index) => index + 1);
  const quorum = majorityOf(voterCount);
  if (leader < quorum || leader === voterCount) return [`@0 start ${all.join(' ')}`];
  return [
    `@0 start ${all.slice(0, leader).join(' ')}`,
    `@1000 start ${all.slice(leader).join(' ')}`,
  ];
}

function faultCommands(
  kind: Cause['kind'],
  [one, other, ...more]: readonly number[],
  voterCount: number,
): readonly string[] | null {
  if (one === undefined) return null;
  const until = FAULT_MS + FAULT_DURATION_MS;
  switch (kind) {
    case 'slowDisk':
      return [`@${FAULT_MS} disk ${one} slow`, `@${until} disk ${one} normal`];
    case 'fullDisk':
      return [`@${FAULT_MS} disk ${one} full`];
    case 'pause':
      return [`@${FAULT_MS} freeze ${one}`, `@${until} thaw ${one}`];
    case 'cutLink': {
      const others = Array.from({ length: voterCount }, (_, index) => index + 1);
      const ends = other === undefined ? others.filter((each) => each !== one) : [other, ...more];
      return [
        ...ends.map((end) => `@${FAULT_MS} hold ${one} ${end}`),
        ...ends.map((end) => `@${until} release ${one} ${end}`),
      ];
    }
    case 'overlappingRestarts': {
      const restarted = [one, ...(other === undefined ? [] : [other]), ...more];
      return [
        ...restarted.map((server, index) => `@${FAULT_MS + 500 * index} stop ${server}`),
        ...restarted.map((server, index) => `@${until + 500 * index} start ${server}`),
      ];
    }
    case 'expiredSession':
      return [`@${FAULT_MS} leave Alice`];
    case 'twoOwners':
      return [`@${FAULT_MS} freeze Alice`, `@${until + FAULT_DURATION_MS} thaw Alice`];
    default:
      return null;
  }
}
