/** Reads a list of active faults: the state of links and disks, and one line of text for each fault. Pure. */

import { clockOffsetText, type Direction } from '../../../events/narration/index.ts';
import type { ActiveFault } from '../../../faults/faultState.ts';
import { describeFault } from '../../../room/control/faultText.ts';
import type { ClientNameOf, ShownFault } from './types.ts';

export interface FaultLine extends Pick<ShownFault, 'by' | 'endsAtMs'> {
  readonly text: string;
}

/**
 * Faults that last longer get no countdown. A fault injected from the page lasts an hour, and
 * nobody waits for it to expire.
 */
const MAX_COUNTDOWN_MS = 120_000;
const LIST = new Intl.ListFormat('en-GB');

/** Such as "server 3" or "servers 1 and 2". */
export const serversText = (sids: readonly number[]): string =>
  `${sids.length === 1 ? 'server' : 'servers'} ${LIST.format(sids.map(String))}`;

/** What a partition will do. In a room, a tab's clients use the same links as its server, and faults expire. */
export function describePartition(
  isolated: readonly number[],
  others: readonly number[],
  isRoom: boolean,
): string {
  const cut = `No messages will pass between ${serversText(isolated)} and ${serversText(others)}.`;
  return isRoom
    ? `${cut} A tab’s clients will reach only the servers on its side. The partition lasts until you heal it, at most an hour.`
    : `${cut} Clients can still reach every server.`;
}

/** Who caused a fault, and how long it still lasts. `self` is this tab's server. */
export function describeOrigin(by: number, self: number | undefined, leftMs: number): string {
  const origin = by === self ? 'caused by you' : `caused by the user at server ${by}`;
  if (leftMs > MAX_COUNTDOWN_MS) return `(${origin})`;
  return `(${origin} · heals in ${Math.max(0, Math.ceil(leftMs / 1_000))} s)`;
}

export function directionIn(faults: readonly ShownFault[], from: number, to: number): Direction {
  const found = faults.filter(({ server, part }) => server === to && part === `from ${from}`);
  if (found.length === 0) return 'open';
  return found.some(({ state }) => state === 'held') ? 'held' : 'slow';
}

export const showFaults = (active: readonly ActiveFault[]): readonly ShownFault[] =>
  active.map((fault) => ({ server: fault.server, ...describeFault(fault) }));

/** The other end of a fault of a link, or null for other faults. */
function peerOf({ part }: ShownFault): number | null {
  const peer = /^(?:from|link) (\d+)$/.exec(part)?.[1];
  return peer === undefined ? null : Number(peer);
}

/** Every affected server reports its own part of a fault. This merges the parts into one line for each fault. */
export function summarizeFaults(
  faults: readonly ShownFault[],
  nameOf?: ClientNameOf,
): readonly FaultLine[] {
  const isCut = (a: number, b: number): boolean =>
    directionIn(faults, a, b) === 'held' && directionIn(faults, b, a) === 'held';
  const cutPeers = new Map<number, Set<number>>();
  const lines = new Map<string, ShownFault>();
  let firstCut: ShownFault | null = null;
  for (const fault of faults) {
    const peer = peerOf(fault);
    if (peer !== null && fault.state === 'held' && isCut(fault.server, peer)) {
      cutPeers.set(fault.server, (cutPeers.get(fault.server) ?? new Set<number>()).add(peer));
      firstCut ??= fault;
    } else lines.set(describe(fault, faults, nameOf), fault);
  }
  const cuts = describeCuts(cutPeers).map((text) => ({ ...firstCut, text }));
  return [...cuts, ...[...lines].map(([text, fault]) => ({ ...fault, text }))];
}

/** Both ends of a link, and all servers that refuse a client, get the same text. */
function describe(fault: ShownFault, all: readonly ShownFault[], nameOf?: ClientNameOf): string {
  const { server, state, text } = fault;
  const peer = peerOf(fault);
  if (peer === null) {
    const crashed = all.filter((other) => isSameCrash(fault, other)).map((other) => other.server);
    if (crashed.length > 1)
      return `Servers ${LIST.format(crashed.sort((a, b) => a - b).map(String))} were crashed`;
    const { active } = fault;
    if (active?.kind === 'clock') {
      const offset = clockOffsetText(active.offsetMs);
      return active.offsetMs < 0
        ? `Server ${server} has its clock ${offset} behind`
        : `Server ${server} has its clock ${offset} ahead`;
    }
    if (active === undefined || !('client' in active)) return `Server ${server} ${text}`;
    const name = nameOf?.(active.client) ?? `Client ${active.client}`;
    if (active.kind === 'cutOff') return `${name} is cut off from the servers`;
    return active.delayMs === Infinity
      ? `${name} has a silent connection`
      : `${name} has a slow connection`;
  }
  const ends = serversText([Math.min(server, peer), Math.max(server, peer)]);
  if (state === 'broken') return `The connections between ${ends} were reset`;
  if (state === 'held') return `Messages from server ${peer} do not reach server ${server}`;
  return directionIn(all, server, peer) === 'slow'
    ? `The link between ${ends} is slow`
    : `Messages from server ${peer} to server ${server} are delayed`;
}

/**
 * End times this close together count as equal, because each server reports the end of the same
 * command by its own clock.
 */
const SAME_END_MS = 1_000;

const isCrash = ({ active }: ShownFault): boolean =>
  active?.kind === 'process' && active.state === 'crashed';

const isSameCrash = (one: ShownFault, other: ShownFault): boolean =>
  isCrash(one) &&
  isCrash(other) &&
  one.by === other.by &&
  Math.abs(Number(one.endsAtMs) - Number(other.endsAtMs)) < SAME_END_MS;

function describeCuts(cutPeers: ReadonlyMap<number, ReadonlySet<number>>): readonly string[] {
  const sorted = (sids: Iterable<number>): number[] => [...sids].sort((a, b) => a - b);
  // Servers that have lost the same peers are on the same side.
  const sides = new Map<string, { readonly sids: number[]; readonly peers: readonly number[] }>();
  for (const sid of sorted(cutPeers.keys())) {
    const peers = sorted(cutPeers.get(sid) ?? []);
    const side = sides.get(peers.join()) ?? { sids: [], peers };
    side.sids.push(sid);
    sides.set(peers.join(), side);
  }
  const groups = [...sides.values()].sort((a, b) => a.sids.length - b.sids.length);
  const isPartition = groups.every(
    ({ sids, peers }) => sids.length + peers.length === cutPeers.size,
  );
  if (isPartition && groups.length > 2) {
    return [`The network is partitioned: ${groups.map(({ sids }) => sids.join(', ')).join(' | ')}`];
  }
  const described = new Set<number>();
  return groups.flatMap(({ sids, peers }) => {
    const rest = peers.filter((peer) => !described.has(peer));
    for (const sid of sids) described.add(sid);
    if (rest.length === 0) return [];
    return sids.length === 1
      ? `Server ${sids.join()} is cut off from ${serversText(rest)}`
      : `Servers ${LIST.format(sids.map(String))} are cut off from ${serversText(rest)}`;
  });
}
