/**
 * Finds the fault that made a server give up its role. A fault is not the cause merely because it came earlier. Pure.
 */

import type { EnsembleCommand } from '../../../core/ports/command.ts';
import type { Entry } from '../timeline/causalOrder.ts';
import type { Outages } from '../servers/outages.ts';
import { select, sidOf } from '../timeline/select.ts';

/** The longest time that a server needs to notice a fault. No timeout in a room or the lab is longer. */
export const MAX_NOTICE_MS = 30_000;
/**
 * How long after its repair a fault can still be the cause. A server may learn only then that its peer has given up,
 * and a leader checks its followers only once per tick.
 */
const MAX_AFTERMATH_MS = 2_500;
/**
 * The shortest delay that matters. A replay shows no waiting step if a fault takes effect sooner
 * than this. A link that is slowed by less is not considered the cause of an election.
 */
export const MIN_WAIT_MS = 500;

const commandOf = ({ record: { event } }: Entry): EnsembleCommand | undefined =>
  event.type === 'deed' ? event.parsed : undefined;

/** What the command does to the link between two servers. */
function findLinkEffect(
  command: EnsembleCommand | undefined,
  ends: readonly number[],
): 'fault' | 'repair' | null {
  const isLink = (sids: readonly number[]): boolean => ends.every((sid) => sids.includes(sid));
  switch (command?.verb) {
    case 'partition':
      return command.groups.some(isLink) || !command.groups.flat().some((sid) => ends.includes(sid))
        ? null
        : 'fault';
    case 'break':
      return isLink(command.between) ? 'fault' : null;
    case 'hold':
    case 'slow':
    case 'release':
      if (!isLink([command.way.from, command.way.to])) return null;
      if (command.verb === 'slow' && command.latencyMs < MIN_WAIT_MS) return null;
      return command.verb === 'release' ? 'repair' : 'fault';
    case 'heal':
      return 'repair';
    default:
      return null;
  }
}

/**
 * Lists the servers whose loss made a server give up its role. For a learner, that is its leader.
 * For a leader, it is the followers that formed its last quorum.
 */
function findLostPeers(inRole: readonly Entry[], looking: Entry): readonly number[] {
  const {
    record: { event },
    why,
  } = looking;
  if (event.type !== 'state' || why === null) return [];
  const { cause } = event;
  if (cause.kind === 'leaderLost') return [Number(cause.leader)];
  if (cause.kind !== 'steppedDown') return [];
  const own = inRole.filter((entry) => sidOf(entry) === sidOf(looking));
  const check = select(own, 'pingCheck').findLast(({ record }) =>
    why.membership.isQuorum(record.event.synced),
  );
  const joined = select(own, 'syncChosen').filter(({ atMs }) => atMs > (check?.atMs ?? -Infinity));
  const had =
    check &&
    [...check.record.event.synced, ...joined.map(({ record }) => record.event.learner)].map(Number);
  const kept = [sidOf(looking), ...cause.synced.map(Number)];
  return why.membership.allVoters.filter(
    (sid) => (had?.includes(sid) ?? true) && !kept.includes(sid),
  );
}

/** Returns the recorded fault that caused the event `looking`, or `looking` itself if no such fault is found. */
export function findCause(entries: readonly Entry[], outages: Outages, looking: Entry): Entry {
  const sid = sidOf(looking);
  const earlier = entries.filter(
    ({ atMs }) => atMs < looking.atMs && atMs > looking.atMs - MAX_NOTICE_MS,
  );
  const roleMs = select(earlier, 'state', sid).at(-1)?.atMs ?? -Infinity;
  const inRole = earlier.filter(({ atMs }) => atMs > roleMs);
  const cause = select([looking], 'state')[0]?.record.event.cause;
  const hasTimedOut = cause?.kind === 'leaderLost' && cause.timeoutMs !== undefined;

  function findSeparation(peer: number): Entry | undefined {
    const ends = [sid, peer];
    const repairs = (later: Entry, fault: Entry): boolean =>
      outages.has(fault)
        ? outages.get(later)?.absence === null &&
          outages.get(later)?.sid === outages.get(fault)?.sid
        : findLinkEffect(commandOf(later), ends) === 'repair';
    const findEndMs = (fault: Entry): number =>
      commandOf(fault)?.verb === 'break'
        ? fault.atMs
        : (inRole.find((later) => later.atMs > fault.atMs && repairs(later, fault))?.atMs ??
          Infinity);
    const rejoinedMs =
      select(inRole, 'syncChosen', sid).findLast(
        ({ record }) => Number(record.event.learner) === peer,
      )?.atMs ?? -Infinity;
    const faults = inRole.filter((entry) => {
      const outage = outages.get(entry);
      const isFault = outage
        ? outage.absence !== null && ends.includes(outage.sid)
        : findLinkEffect(commandOf(entry), ends) === 'fault';
      return (
        isFault && entry.atMs > rejoinedMs && findEndMs(entry) > looking.atMs - MAX_AFTERMATH_MS
      );
    });
    // If the server timed out, blame the first fault that is still active. That fault started the
    // silence, and later faults did not restart the timeout.
    const silencing = faults.find(
      (fault) => commandOf(fault)?.verb !== 'slow' && findEndMs(fault) === Infinity,
    );
    return (hasTimedOut ? silencing : undefined) ?? faults.at(-1);
  }

  const faults = findLostPeers(inRole, looking).map(findSeparation);
  // If the loss of any peer is unexplained, name no fault: that loss may be the one that ended the quorum.
  const found = faults.includes(undefined)
    ? undefined
    : inRole.findLast((entry) => faults.includes(entry));
  if (found === undefined) return looking;
  // One command may stop several servers. Return the first of its events.
  return (
    inRole.find((entry) => outages.has(entry) && entry.record.timeMs === found.record.timeMs) ??
    found
  );
}
