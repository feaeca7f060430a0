/** Filters the rows of the sequence by kind, server, session and znode. Pure. */

import type { MessageKind } from '../../../events/timeline/messages.ts';
import type { MessageRow, TimelineRow } from '../../../events/timeline/rows.ts';
import type { Timeline } from '../../../events/timeline/timeline.ts';
import { decodeProposalFacts, type TxnFacts } from '../../../events/txns/txnFacts.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { QuietSessions } from '../../../events/txns/quietSessions.ts';
import { OpCode } from '../../../core/wire/opCodes.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import { peekRequest, requestFacts } from '../../../events/txns/requestFacts.ts';

export interface SequenceFilter {
  readonly kinds: ReadonlySet<MessageKind>;
  /** Whether to include events inside the servers. */
  readonly marks: boolean;
  /** Whether to include minor ones too. */
  readonly details: boolean;
  /** Whether to include the session transactions that did not matter. A `session` includes its own anyway. */
  readonly quietSessions: boolean;
  readonly sids: ReadonlySet<number>;
  /** The start of the session's id, in hex. */
  readonly session: string;
  /** A part of the path. */
  readonly path: string;
}

/** Makes a read-only set. Changes replace it, so that Svelte notices them. */
export const setOf = <Value>(values: Iterable<Value>): ReadonlySet<Value> => new Set(values);

export const toggled = <Value>(set: ReadonlySet<Value>, value: Value): ReadonlySet<Value> =>
  setOf(set.has(value) ? [...set].filter((each) => each !== value) : [...set, value]);

export function filterRows(timeline: Timeline, filter: SequenceFilter): readonly TimelineRow[] {
  const byTxn = filter.session !== '' || filter.path !== '';
  const rows =
    filter.quietSessions || filter.session !== '' ? timeline.rows : withoutQuietSessions(timeline);
  return rows.filter((row) => {
    if (row.type === 'mark') {
      return (
        filter.marks &&
        (filter.details || !row.isDetail) &&
        (row.sid === 0 || filter.sids.has(row.sid)) &&
        (!byTxn || markFits(row.record.event, filter))
      );
    }
    if (!filter.kinds.has(row.kind)) return false;
    if (!filter.sids.has(row.from) || !filter.sids.has(row.to)) return false;
    return !byTxn || factsFit(factsOf(timeline, row), filter);
  });
}

const ABOUT_ONE_TXN: ReadonlySet<MessageKind> = new Set(['proposal', 'ack', 'commit']);

function withoutQuietSessions(timeline: Timeline): readonly TimelineRow[] {
  const { labels, rows } = timeline;
  const quiet = new QuietSessions(
    labels,
    [...timeline.logsAt(Infinity).logs.values()],
    timeline.pictureAt(Infinity).facts,
  );
  const sessionTxns = [...new Set(rows.map(findTxn))].filter(
    (zxid): zxid is Zxid => zxid !== null && labels.isSession(zxid),
  );
  const hidden = new Set<Zxid | null>(sessionTxns.filter((zxid) => quiet.has(zxid)));
  // A forwarded request has no zxid yet.
  const shownRequests = new Set(
    sessionTxns
      .filter((zxid) => !hidden.has(zxid))
      .map((zxid) => `${timeline.txn(zxid)?.sessionId} ${labels.find(zxid)?.session}`),
  );
  return rows.filter((row) => {
    if (isRevalidation(row)) return false;
    const request = findSessionRequest(row);
    return request === null ? !hidden.has(findTxn(row)) : shownRequests.has(request);
  });
}

/** A learner asks the leader whether the session of a reconnecting client is still valid. */
function isRevalidation(row: TimelineRow): boolean {
  const event = row.type === 'message' ? (row.sent ?? row.received)?.event : undefined;
  return event?.topic === 'packet' && event.packetType === PacketType.REVALIDATE;
}

/** Null unless the row is about exactly one transaction. */
function findTxn(row: TimelineRow): Zxid | null {
  const event = (row.type === 'mark' ? row.record : (row.sent ?? row.received))?.event;
  if (row.type === 'message')
    return event?.topic === 'packet' && ABOUT_ONE_TXN.has(row.kind) ? event.zxid : null;
  const isAboutOne =
    event?.type === 'committed' || (event?.type === 'flushed' && event.groupCount === 1);
  return isAboutOne ? event.zxid : null;
}

/** The session's id and `open` or `close`, if the row forwards such a request. */
function findSessionRequest(row: TimelineRow): string | null {
  const event = row.type === 'message' ? (row.sent ?? row.received)?.event : undefined;
  if (event?.topic !== 'packet' || event.packetType !== PacketType.REQUEST) return null;
  const request = event.data && peekRequest(event.data);
  if (request?.type === OpCode.createSession) return `${request.sessionId} open`;
  return request?.type === OpCode.closeSession ? `${request.sessionId} close` : null;
}

/** The facts of a message's transaction, from its own payload or from another message with the same zxid. */
function factsOf(timeline: Timeline, row: MessageRow): TxnFacts | null {
  const event = (row.sent ?? row.received)?.event;
  if (event?.topic !== 'packet') return null;
  const known = timeline.txn(event.zxid);
  if (known !== null || event.data === null) return known;
  switch (event.packetType) {
    case PacketType.PROPOSAL:
    case PacketType.INFORM:
      return decodeProposalFacts(event.data);
    case PacketType.REQUEST:
      return requestFacts(event.data);
    default:
      return null;
  }
}

function factsFit(facts: TxnFacts | null, { session, path }: SequenceFilter): boolean {
  if (facts === null) return false;
  return (
    sessionFits(facts.sessionId, session) &&
    (path === '' || facts.paths.some((each) => each.includes(path)))
  );
}

function sessionFits(id: bigint, wanted: string): boolean {
  const hex = BigInt.asUintN(64, id).toString(16);
  return hex.startsWith(wanted.toLowerCase().replace(/^0x/, ''));
}

function markFits(event: object, { session, path }: SequenceFilter): boolean {
  return path === '' && 'sessionId' in event && typeof event.sessionId === 'bigint'
    ? sessionFits(event.sessionId, session)
    : false;
}
