/** The steps of one write: forwarded, proposed, acknowledged, committed and applied. Pure. */

import type { Zxid } from '../../../core/wire/ids.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { formatTally } from '../words/quorumText.ts';
import { serverList } from '../words/sentence.ts';
import { readRequestId } from '../../recording/codecs/requestFacts.ts';
import type { Evidence } from './replay.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import type { WriteWords } from './writeWords.ts';

const METHODS = {
  forward: 'Learner.request',
  propose: 'Leader.propose',
  ack: 'SyncRequestProcessor.flush',
  commit: 'Leader.tryToCommit',
  apply: 'ZooKeeperServer.processTxn',
} as const;

const requestIdOf = ({ record }: EntryOf<'sent'>): string | undefined =>
  readRequestId(record.event);

const sentOfKind = (entries: readonly Entry[], kind: string): readonly EntryOf<'sent'>[] =>
  select(entries, 'sent').filter(({ row }) => row?.type === 'message' && row.kind === kind);

/** Whether the learner `sid` received the commit. `own` are the write's events. */
const hasReceivedCommit = (own: readonly Entry[], sid: number): boolean =>
  select(own, 'received', sid).some(({ row }) => row?.type === 'message' && row.kind === 'commit');

/**
 * Returns the events of a write, in order. A server's events count only until its role ends, because a later catch-up
 * is not part of the write.
 */
export function findWriteEvents(
  entries: readonly Entry[],
  proposed: EntryOf<'proposed'>,
): readonly Entry[] {
  const { zxid } = proposed.record.event;
  const at = entries.indexOf(proposed);
  const ended = new Set<number>();
  const flushed = new Set<number>();
  const found = entries.slice(at).filter((entry) => {
    const { event } = entry.record;
    const sid = sidOf(entry);
    if (['state', 'loaded', 'serving', 'synchronizing'].includes(event.type)) ended.add(sid);
    if (ended.has(sid)) return false;
    if (event.topic === 'packet') {
      return (
        event.zxid === zxid &&
        event.packetType !== PacketType.PING &&
        !ended.has(Number(event.peer))
      );
    }
    if (event.type !== 'flushed') return event.topic === 'txn' && event.zxid === zxid;
    // One flush covers several transactions, so take each server's first flush that reaches this
    // zxid.
    if (event.zxid < zxid || flushed.has(sid)) return false;
    flushed.add(sid);
    return true;
  });
  const [id] = sentOfKind(found, 'proposal').map(requestIdOf);
  const request = sentOfKind(entries.slice(0, at), 'request').findLast(
    (each) => id !== undefined && requestIdOf(each) === id,
  );
  return request === undefined ? found : [request, ...found];
}

/** `own` are the write's events. */
export function findWriteKeys(
  excerpt: Excerpt,
  own: readonly Entry[],
  leader: number,
  zxid: Zxid,
  words: WriteWords,
): readonly KeyEvent[] {
  const { membership } = excerpt;
  const evidence: Evidence = { kind: 'logs', sids: excerpt.sids, zxids: [zxid] };
  const keys = <Each extends Entry>(
    kind: keyof typeof METHODS,
    entries: readonly Each[],
    describe: (step: StepContext, first: Each) => readonly [title: string, detail: string],
  ): readonly KeyEvent[] =>
    entries
      .filter((entry) => excerpt.sids.includes(sidOf(entry)))
      .map((entry) => ({
        entry,
        kind,
        describe(step) {
          const [title, detail] = describe(step, entry);
          return { title, detail, sids: step.sids, evidence, method: METHODS[kind] };
        },
      }));
  const commits = select(own, 'committed', leader);
  const committedMs = commits[0]?.atMs ?? Infinity;
  const acks = sentOfKind(own, 'ack').filter(({ atMs }) => atMs < committedMs);
  const ownFlush = select(own, 'flushed', leader).filter(({ atMs }) => atMs < committedMs);
  // A server that gives up its role also applies transactions that it has only logged, but serves no clients then. So
  // count `applied` only after a commit.
  const isCommitted = (sid: number): boolean =>
    sid === leader ? commits.length > 0 : hasReceivedCommit(own, sid);
  const isSyncing = (entry: Entry): boolean =>
    excerpt.timeline.pictureAt(entry.atMs).servers.get(sidOf(entry))?.zab === 'SYNCHRONIZATION';
  const applied = select(own, 'applied').filter(
    (entry) => isCommitted(sidOf(entry)) && !isSyncing(entry),
  );
  const appliedByLearners = applied.filter((entry) => sidOf(entry) !== leader);
  return [
    ...keys('forward', sentOfKind(own, 'request'), ({ draw }, entry) => {
      draw([entry]);
      return [
        `Server ${sidOf(entry)} forwards a client’s request`,
        'Only the leader puts writes in order.',
      ];
    }),
    ...keys('propose', select(own, 'proposed'), ({ draw }) => {
      draw(sentOfKind(own, 'proposal'));
      const { title, detail } = words.propose(leader);
      return [title, detail];
    }),
    ...keys('ack', [...acks, ...ownFlush], ({ sids, entries, draw }) => {
      draw(entries);
      return [words.ack(sids), 'A server acknowledges (ACK) only what would survive a crash.'];
    }),
    ...keys('commit', commits, ({ draw }, { record }) => {
      const { supporters } = record.event;
      draw(sentOfKind(own, 'commit'));
      return [
        words.commit(leader),
        membership.isQuorum(supporters) && membership.nextVoters === null
          ? `A majority has acknowledged it: ${serverList(supporters)}.`
          : `It was acknowledged by ${formatTally(membership, supporters)}.`,
      ];
    }),
    ...keys(
      'apply',
      appliedByLearners.length > 0 ? appliedByLearners : applied,
      ({ sids, draw, include }) => {
        include(select(own, 'applied', leader));
        include(select(own, 'flushed').filter((entry) => sids.includes(sidOf(entry))));
        draw(
          sentOfKind(own, 'commit').filter(({ record }) =>
            sids.includes(Number(record.event.peer)),
          ),
        );
        const { title, detail } = words.apply(sids);
        return [title, detail];
      },
    ),
  ];
}
