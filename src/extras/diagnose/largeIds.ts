/**
 * Server ids are 64-bit, but the analysis and its replay store them as numbers, which lose
 * precision from 2^53. Such ids are replaced by small stand-ins with the same order and the same
 * low byte. Pure.
 */

import { type Sid, sid } from '../../core/wire/ids.ts';
import type { ScannedFile } from './fileScan.ts';
import type { LogEvent } from './logEvent.ts';
import type { LoggedId } from './textLayout.ts';

/** The real ids, by their stand-ins. */
export type LargeIds = ReadonlyMap<number, bigint>;

const MAX_SMALL_ID = BigInt(Number.MAX_SAFE_INTEGER);
const LOW_BYTE_COUNT = 256;

export function replaceLargeIds(scanned: readonly ScannedFile<LoggedId>[]): {
  readonly files: readonly ScannedFile[];
  readonly largeIds: LargeIds;
} {
  const ids = [...new Set(scanned.flatMap(listIds))].sort((one, other) => (one < other ? -1 : 1));
  const standIns = new Map<bigint, number>();
  let last = 0;
  for (const id of ids) {
    if (id <= MAX_SMALL_ID) {
      last = Math.max(last, Number(id));
      continue;
    }
    const gap = Number(BigInt.asUintN(8, id - BigInt(last)));
    last += gap === 0 ? LOW_BYTE_COUNT : gap;
    standIns.set(id, last);
  }
  const toNumber = (id: LoggedId): number => standIns.get(BigInt(id)) ?? Number(id);
  const toSid = (id: Sid): Sid => sid(standIns.get(id) ?? id);
  const files = scanned.map(({ sources, parsed, ...file }) => ({
    ...file,
    sources: sources.map(({ myid, mixedMyids, facts, ...source }) => ({
      ...source,
      myid: myid === null ? null : toNumber(myid),
      mixedMyids,
      facts:
        standIns.size === 0
          ? facts
          : facts.map((fact) => ({ ...fact, event: mapSids(fact.event, toSid) })),
    })),
    parsed:
      parsed?.kind === 'configuration'
        ? {
            ...parsed,
            members: new Map([...parsed.members].map(([id, line]) => [toNumber(id), line])),
          }
        : parsed,
  }));
  return { files, largeIds: new Map([...standIns].map(([id, standIn]) => [standIn, id])) };
}

function listIds({ sources, parsed }: ScannedFile<LoggedId>): readonly bigint[] {
  const ids = new Set<LoggedId>(parsed?.kind === 'configuration' ? parsed.members.keys() : []);
  const add = (id: Sid): Sid => (ids.add(id), id);
  for (const { myid, facts } of sources) {
    if (myid !== null) ids.add(myid);
    // Skip unknown peers, whose "id" may be just the bytes that a port scanner sent.
    for (const { event } of facts) if (event.type !== 'unknownPeer') mapSids(event, add);
  }
  return [...ids].map(BigInt);
}

function mapSids(event: LogEvent, map: (id: Sid) => Sid): LogEvent {
  if (event.type === 'vote')
    return {
      ...event,
      peer: map(event.peer),
      vote: { ...event.vote, leader: map(event.vote.leader) },
    };
  if (event.type === 'established') return { ...event, supporters: event.supporters.map(map) };
  if (event.type === 'configuration')
    return { ...event, voters: event.voters.map(map), observers: event.observers.map(map) };
  if ('peer' in event) return { ...event, peer: map(event.peer) };
  if ('learner' in event && event.learner !== null)
    return { ...event, learner: map(event.learner) };
  if ('leader' in event && event.leader !== undefined)
    return { ...event, leader: map(event.leader) };
  return event;
}
