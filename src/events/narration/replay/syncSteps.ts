/** The steps between the vote and the first write: a new epoch, catching up, and serving. Pure. */

import { PacketType } from '../../../core/wire/quorumPackets.ts';
import type { Entry } from '../../model/timeline/causalOrder.ts';
import { zxidText } from '../words/zxidText.ts';
import type { Evidence, StepText } from './replay.ts';
import { type EntryOf, select, sidOf } from '../../model/timeline/select.ts';
import type { Excerpt, KeyEvent, StepContext } from './stepBuilder.ts';
import { NOTES, plural } from './stepText.ts';
import { describeEpoch, describeSync } from './stepWords.ts';
import { explainSync } from './syncEvidence.ts';

const logsOf = (...sids: readonly number[]): Evidence => ({ kind: 'logs', sids, zxids: [] });

/**
 * Takes the server that reported the event `after`, and returns its later `sent` events for packets
 * of these types.
 */
const sentAfter = (
  { entries }: Excerpt,
  after: Entry,
  ...types: readonly number[]
): readonly EntryOf<'sent'>[] =>
  select(entries, 'sent', sidOf(after)).filter(
    ({ atMs, record }) => atMs > after.atMs && types.includes(record.event.packetType),
  );

export const epochKey = (excerpt: Excerpt, entry: EntryOf<'epochProposed'>): KeyEvent => ({
  entry,
  kind: 'epoch',
  describe({ sids, draw }) {
    draw(sentAfter(excerpt, entry, PacketType.LEADERINFO));
    return {
      ...describeEpoch(sidOf(entry), entry.record.event.epoch),
      sids,
      evidence: explainEpoch(entry),
    };
  },
});

function explainEpoch({ record }: EntryOf<'epochProposed'>): Evidence {
  const { epoch, acceptedEpochs } = record.event;
  if (acceptedEpochs === undefined) return NOTES.epoch;
  const accepted = acceptedEpochs.toSorted((one, other) => Number(one.sid - other.sid));
  return {
    kind: 'facts',
    heading: 'One more than any epoch that this majority has accepted',
    columns: [
      ...accepted.map(({ sid }) => ({ name: `Server ${sid} accepted` })),
      { name: 'New epoch', isResult: true },
    ],
    rows: [[...accepted.map((each) => String(each.epoch)), `${epoch - 1n} + 1 = ${epoch}`]],
    text: 'An epoch is one leader’s term.',
  };
}

/** The step in which a learner tells an established leader where its log ends. */
export const reportKey = (entry: EntryOf<'sent'>): KeyEvent => ({
  entry,
  kind: 'epoch',
  describe({ sids, draw }) {
    const { peer, zxid } = entry.record.event;
    draw([entry]);
    return {
      title: `Server ${sidOf(entry)} reports where its log ends`,
      detail:
        zxid > 0n ? `Its last zxid is ${zxidText(zxid)}.` : 'It has no transactions to build on.',
      sids,
      method: 'Learner.registerWithLeader',
      evidence: logsOf(Number(peer), ...sids),
    };
  },
});

export function syncKey(excerpt: Excerpt, entry: EntryOf<'syncChosen'>): KeyEvent {
  const { learner, sync, proposalCount, learnerZxid } = entry.record.event;
  return {
    entry,
    kind: 'sync',
    sid: Number(learner),
    variant: `${sync} ${proposalCount} ${learnerZxid}`,
    describe({ sids, draw, logs }) {
      const packets = sentAfter(excerpt, entry, PacketType.DIFF, PacketType.TRUNC, PacketType.SNAP);
      draw(packets.filter(({ record }) => sids.includes(Number(record.event.peer))));
      return {
        ...describeSync(entry.record.event, sidOf(entry), sids),
        sids,
        evidence: explainSync(excerpt.timeline, entry, sids, logs),
      };
    },
  };
}

/** `finished` are the events at which the leader's first followers are up to date. */
export const servingKey = (
  excerpt: Excerpt,
  entry: EntryOf<'established'>,
  finished: readonly Entry[],
): KeyEvent => ({
  entry,
  kind: 'serving',
  describe({ sids, draw, include }) {
    const { epoch, supporters } = entry.record.event;
    const followers = finished.map(sidOf);
    draw(
      sentAfter(excerpt, entry, PacketType.UPTODATE).filter(({ record }) =>
        followers.includes(Number(record.event.peer)),
      ),
    );
    include(finished);
    const confirmed =
      followers.length > 0
        ? `A majority has the log of server ${sidOf(entry)}, which tells each follower to serve (UPTODATE).`
        : `A majority has confirmed that it has the log of server ${sidOf(entry)}.`;
    return {
      title: epoch > 1n ? 'Writes can resume' : 'Writes can begin',
      detail: excerpt.membership.isQuorum(supporters)
        ? confirmed
        : `Server ${sidOf(entry)} has established epoch ${epoch}.`,
      sids,
      evidence: logsOf(...sids, ...followers),
    };
  },
});

/** The step in which a learner finishes catching up with a leader that was already serving. */
export function joinedKey({ entries, membership }: Excerpt, entry: EntryOf<'upToDate'>): KeyEvent {
  const isVoter = membership.isVoter(sidOf(entry));
  const leader = Number(entry.record.event.leader);
  const describe = ({ sids, draw }: StepContext): StepText => {
    draw(
      select(entries, 'received').filter(
        (each) =>
          sids.includes(sidOf(each)) &&
          each.record.event.topic === 'packet' &&
          each.record.event.packetType === PacketType.UPTODATE,
      ),
    );
    return {
      title: plural(sids, '{Servers} has caught up', '{Servers} have caught up'),
      detail: isVoter
        ? plural(
            sids,
            `It follows server ${leader} and can serve clients.`,
            `They follow server ${leader} and can serve clients.`,
          )
        : plural(
            sids,
            'It can serve clients, but has no vote.',
            'They can serve clients, but have no vote.',
          ),
      sids,
      evidence: logsOf(leader, ...sids),
    };
  };
  return { entry, kind: 'joined', variant: String(isVoter), describe };
}
