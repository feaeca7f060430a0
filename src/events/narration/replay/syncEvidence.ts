/** Explains why a leader chose DIFF, TRUNC or SNAP, and selects the affected transactions. Pure. */

import { type Zxid, zxid as toZxid } from '../../../core/wire/ids.ts';
import { zxidText } from '../words/zxidText.ts';
import type { Timeline } from '../../model/timeline/timeline.ts';
import { findPrevious, findRun, type Runs } from '../../model/writes/logRuns.ts';
import type { TxnLogs } from '../../model/writes/txnLogs.ts';
import type { Evidence } from './replay.ts';
import { type EntryOf, sidOf } from '../../model/timeline/select.ts';

/** Maximum number of transactions to drop, and of transactions to send, that get their own column. */
const MAX_SHOWN_COUNT = 3;
const MAX_SEARCH_COUNT = 50;

export function explainSync(
  { labels }: Timeline,
  entry: EntryOf<'syncChosen'>,
  sids: readonly number[],
  { logs }: TxnLogs,
): Evidence {
  const { learner, learnerZxid, leaderZxid, sync, cause } = entry.record.event;
  const [ofLeader = [], ofLearner = []] = [sidOf(entry), Number(learner)].map(
    (sid) => logs.get(sid)?.runs,
  );

  /** Collects zxids backwards from `last` while `isConcerned` holds. Writes have priority over session transactions. */
  function collect(runs: Runs, last: Zxid, isConcerned: (zxid: Zxid) => boolean): readonly Zxid[] {
    const found: Zxid[] = [];
    let zxid = findPrevious(runs, toZxid(last + 1n));
    while (zxid !== null && isConcerned(zxid) && found.length < MAX_SEARCH_COUNT) {
      found.push(zxid);
      zxid = findPrevious(runs, zxid);
    }
    return found
      .sort((one, other) => Number(labels.isSession(one)) - Number(labels.isSession(other)))
      .slice(0, MAX_SHOWN_COUNT);
  }

  const isSurplus = (zxid: Zxid): boolean =>
    cause === 'uncommitted' && findRun(ofLeader, zxid) === undefined;
  return {
    kind: 'logs',
    sids: [sidOf(entry), ...sids],
    zxids: [
      ...collect(ofLearner, learnerZxid, isSurplus),
      ...collect(ofLeader, leaderZxid, (zxid) => zxid > learnerZxid),
    ],
    reason: { heading: `Why ${sync}`, text: explainChoice(entry) },
  };
}

function explainChoice({ record: { event } }: EntryOf<'syncChosen'>): string {
  const { learner, sync, cause, proposalCount, reason } = event;
  const [end, committed] = [event.learnerZxid, event.maxCommittedLog].map(zxidText);
  if (sync === 'TRUNC')
    return `Server ${learner}’s log ends at ${end}, beyond the leader’s last commit, ${committed}.`;
  if (cause === 'uncommitted') {
    return sync === 'SNAP'
      ? `Server ${learner}’s log ends at ${end}, which the leader lacks. The leader’s next transaction is of a later epoch, and TRUNC cannot cross epochs.`
      : `Server ${learner}’s log ends at ${end}, which the leader lacks. The leader’s goes on to ${committed}.`;
  }
  if (cause === 'prefix') {
    return proposalCount === 0
      ? `Server ${learner} is at ${end}, and the leader has committed nothing after that.`
      : `Server ${learner} is at ${end}, and the leader still has everything from there to ${committed}.`;
  }
  return `The leader’s reason for server ${learner}: ${reason}.`;
}
