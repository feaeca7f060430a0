/**
 * In a room that has settled, the headline reports the latest change: a new leader, a write, a
 * Heal, or a server's return. Pure.
 */

import { epochOf } from '../../../core/wire/ids.ts';
import { lacksTxn } from '../../model/writes/txnLogs.ts';
import type { News } from '../../model/servers/news.ts';
import type { TxnLabel } from '../../model/writes/txnLabels.ts';
import { CAUSE_SENTENCES } from '../words/writeText.ts';
import { pathText } from '../words/pathText.ts';
import { serverListTitle } from '../words/sentence.ts';
import { DEMO_PATH } from '../../recording/pagePaths.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { sidsOf, type SnapshotServer } from '../../model/snapshot/servers.ts';
import type { Leading } from '../../model/snapshot/situation.ts';
import type { Caption, Outcome } from './caption.ts';
import { findWarning } from './leaderCaption.ts';
import {
  describeNewLeader,
  describeReportedTakeover,
  nameWinner,
  NETWORK_CHANGE,
} from './newLeaderCaption.ts';
import { recentChange } from './reconfigCaption.ts';
import { describeHeal, describeReturn } from './returnCaption.ts';
import { MAX_PATH_LENGTH, nameRequest, nameWrite, nameZnodes } from './writeNames.ts';

/**
 * Writes are not narrated in an epoch that has more than this many. A program is then writing, faster than anyone can
 * read.
 */
const MAX_NARRATED_COUNT = 50;

/**
 * Describes the latest change (`picture.news`). Returns null if that change is not worth a
 * sentence, or if the servers' current state does not confirm it.
 */
export function describeOutcome(snapshot: ClusterSnapshot): Caption | null {
  const { scene, phase, situation, picture } = snapshot;
  if (scene !== 'room' || phase.kind !== 'settled' || situation.kind !== 'leading') return null;
  if (findWarning(situation, snapshot) !== null) return null;
  const { sid, facts } = situation.leader;
  const isUntold = picture.news?.kind === 'server' && picture.news.electedWallMs !== undefined;
  const title =
    isUntold && facts.election !== null
      ? nameWinner(facts.election)
      : `Server ${sid} is the leader.`;
  // A frozen tab gets no events, so `picture.news` is null there. It still gets the servers'
  // reports, which can show a takeover.
  const outcome =
    picture.news === null
      ? describeReportedTakeover(situation, snapshot)
      : describeNews(picture.news, situation, snapshot);
  return outcome && { topic: 'news', leader: sid, title, ...outcome };
}

function describeNews(news: News, situation: Leading, snapshot: ClusterSnapshot): Outcome | null {
  const isComplete = situation.missing.every(({ condition }) => condition === 'down');
  switch (news.kind) {
    case 'election':
      return news.leader === situation.leader.sid
        ? describeNewLeader(news, situation, snapshot)
        : null;
    case 'server':
      return (
        (news.isNew === undefined ? describeReportedTakeover(situation, snapshot) : null) ??
        (isComplete ? describeReturn(news, situation, snapshot) : null)
      );
    case 'healed':
      return isComplete ? describeHeal(news, situation, snapshot) : null;
    case 'network':
      return isComplete ? NETWORK_CHANGE : null;
    case 'voters':
      return isComplete ? recentChange(situation.leader, snapshot) : null;
    case 'sessionEnd':
      return isComplete ? describeSessionEnd(news) : null;
    case 'write':
      return describeWrite(situation, snapshot);
  }
}

function describeWrite({ leader, missing }: Leading, snapshot: ClusterSnapshot): Outcome | null {
  const { lastWrite: zxid } = snapshot.picture;
  if (zxid === null || epochOf(zxid) !== leader.epoch || zxid > (leader.applied ?? 0n)) return null;
  const { label, effect: write } = snapshot.writes.writeAt(zxid, snapshot.atMs);
  if (label === null || snapshot.picture.writeCount > MAX_NARRATED_COUNT) return null;
  // If a server left after the write, do not describe the write. The departure is more recent, so
  // the headline reports that.
  const hasMissed = ({ sid, condition, disk }: SnapshotServer): boolean => {
    const log = snapshot.txnLogs.logs.get(sid);
    return condition === 'down' && (log === undefined ? disk === 'none' : lacksTxn(log, zxid));
  };
  if (!missing.every(hasMissed)) return null;
  if (label.isFailed === true) return label.isAttempt === true ? null : describeRefusal(label);

  if (write === null) return null;
  if (label.cause === 'cleanup') return describeCleanup(label);
  if (snapshot.membership.voterCount === 1) return null;
  const absent = sidsOf(missing);
  return {
    detail:
      absent.length === 0
        ? `A majority saved ${nameWrite(write)}.`
        : `It committed ${nameWrite(write)}. ${serverListTitle(absent)} missed it.`,
    why: 'The leader gives each write a zxid and sends it to its followers. The write is committed when the leader hears that a majority has saved it, so it survives the loss of any minority.',
  };
}

const describeRefusal = (label: TxnLabel): Outcome => ({
  detail:
    label.error === undefined
      ? `It refused ${nameRequest(label)}, so nothing changed.`
      : `It refused ${nameRequest(label)} with ${label.error}, so nothing changed.`,
  why: 'Only the leader checks a write. It gives the error a zxid and commits it like any other transaction, so that the reply stays in order with the writes before it.',
});

const describeCleanup = ({ path }: TxnLabel): Outcome => ({
  detail: `It deleted ${nameZnodes(path)}, an empty container or expired TTL znode.`,
  why: `${CAUSE_SENTENCES.cleanup} No client asks for that, but the deletion is committed like any other write.`,
});

function describeSessionEnd({
  path,
  count,
  hasExpired,
  isForced,
}: Extract<News, { kind: 'sessionEnd' }>): Outcome | null {
  // Do not report the demo's own ephemeral znodes, which the user did not create.
  if (path.startsWith(`${DEMO_PATH}/`)) return null;
  const znode = path.length > MAX_PATH_LENGTH ? 'An ephemeral znode' : pathText(path);
  const ended = hasExpired ? 'expired' : 'ended';
  return {
    detail:
      count === 1
        ? `${znode} was deleted, because its owner’s session ${ended}.`
        : `${count} ephemeral znodes were deleted, because their owner’s session ${ended}.`,
    why: isForced
      ? 'An ephemeral znode lasts as long as the session that created it. The leader expired this session on request, without waiting for its timeout.'
      : 'An ephemeral znode lasts as long as the session that created it. A session ends when its client closes it, or expires when the leader has not heard of that client for the session timeout.',
  };
}
