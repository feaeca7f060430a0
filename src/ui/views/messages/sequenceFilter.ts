/** Filters the rows of the sequence by kind, server, session and znode. Pure. */

import type { MessageKind } from '../../../events/timeline/messages.ts';
import type { MessageRow, TimelineRow } from '../../../events/timeline/rows.ts';
import type { Timeline } from '../../../events/timeline/timeline.ts';
import { decodeProposalFacts, type TxnFacts } from '../../../events/txns/txnFacts.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import { requestFacts } from '../../../events/txns/requestFacts.ts';

export interface SequenceFilter {
  readonly kinds: ReadonlySet<MessageKind>;
  /** Whether to include events inside the servers. */
  readonly marks: boolean;
  /** Whether to include minor ones too. */
  readonly details: boolean;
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
  return timeline.rows.filter((row) => {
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
