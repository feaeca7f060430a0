/**
 * Distinguishes a refused peer from a refused scanner or health check, where both cause the same
 * log line. Pure.
 */

import { FAILURES } from '../failures.ts';
import { computeTimeSpan, groupBy, splitIntoBursts } from './grouping.ts';
import type { MergedLog, Occurrence } from './mergedLog.ts';

/**
 * Refusals closer together than this count as repeats. The gap allows a minute for the refused peer
 * to dial again, and another because Tabkeeper logs the same refusal only once a minute.
 */
const REPEAT_GAP_MS = 150_000;
/** One scan tries both ports, or several protocols, within this time. */
const ONE_SCAN_MS = 5_000;
const REFUSED_HOST = /^Refused (\S+) at the \w+ port/;
const LEARNER_ADDRESS = /^LearnerHandler-(\S+)/;
const CLOSING_PEER = /^Election connections to server (\d+) at (\S+)/;

/** Whether the entry reports a failure that a scanner or health check can cause too. */
export function fitsScanner({ event, fact: { warning } }: Occurrence): boolean {
  if (event.type !== 'failure') return false;
  const { scannerCanCause = false } = FAILURES[event.id];
  return scannerCanCause instanceof RegExp
    ? scannerCanCause.test(warning?.message ?? '')
    : scannerCanCause;
}

/**
 * Finds the refusals that a scanner could have caused, and that neither name a member nor repeat.
 * They are not evidence about any peer.
 */
export function findStrayRefusals(log: MergedLog): ReadonlySet<Occurrence> {
  const single = findUnrepeated(log.of('failure').filter(fitsScanner));
  if (single.length === 0) return new Set();
  const members = indexMembersByHost(log);
  const namesMember = (each: Occurrence): boolean => {
    const { warning, thread } = each.fact;
    const [, host] = REFUSED_HOST.exec(warning?.message ?? '') ?? [];
    const [, address = ''] = LEARNER_ADDRESS.exec(thread) ?? [];
    const myids = (host === undefined ? parseHosts(address) : [withoutBrackets(host)]).flatMap(
      (name) => [...(members.get(name) ?? [])],
    );
    return log.learnerOf(each) !== null || myids.some((myid) => myid !== each.lane.myid);
  };
  return new Set(single.filter((each) => !namesMember(each)));
}

/**
 * Finds the failures that do not repeat. Repeats are counted per server, because one scan reaches
 * all servers. `failures` must be sorted by time.
 */
export const findUnrepeated = (failures: readonly Occurrence[]): readonly Occurrence[] =>
  groupBy(failures, ({ event, lane }) => `${'id' in event ? event.id : ''} ${lane.server}`)
    .flatMap((own) => splitIntoBursts(own, REPEAT_GAP_MS))
    .flatMap((burst) => {
      const { fromMs, toMs } = computeTimeSpan(burst);
      return toMs - fromMs < ONE_SCAN_MS ? burst : [];
    });

/** The ids of the servers that listen, or are dialled, at each host name and IP address. */
function indexMembersByHost(log: MergedLog): ReadonlyMap<string, ReadonlySet<number | null>> {
  const members = new Map<string, Set<number | null>>();
  const add = (address: string, myid: number | null): void => {
    for (const host of parseHosts(address))
      members.set(host, (members.get(host) ?? new Set<number | null>()).add(myid));
  };
  for (const { event, lane } of log.of('listening')) add(event.address, lane.myid);
  for (const { event } of log.of('notReached')) add(event.address, Number(event.peer));
  for (const { fact } of log.of('failure')) {
    const [, peer, address] = CLOSING_PEER.exec(fact.warning?.message ?? '') ?? [];
    if (address !== undefined) add(address, Number(peer));
  }
  return members;
}

/** Java writes both the name and the IP address, as in `zk1/10.0.0.1:3888`. */
const parseHosts = (address: string): readonly string[] =>
  address
    .replace(/:\d+$/, '')
    .split('/')
    .filter((host) => host !== '')
    .map(withoutBrackets);

const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, '$1');
