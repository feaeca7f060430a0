/**
 * Describes what happened after a fault ended or a server returned. Only the events after the last
 * fault are considered. Pure.
 */

import { listBetterLatecomers } from '../../model/elections/candidates.ts';
import type { News } from '../../model/servers/news.ts';
import { joinSentences } from '../words/sentence.ts';
import type { ClusterSnapshot } from '../../model/snapshot/clusterSnapshot.ts';
import { sidsOf } from '../../model/snapshot/servers.ts';
import type { Leading } from '../../model/snapshot/situation.ts';
import type { Outcome } from './caption.ts';
import { type CatchUpText, describeCatchUp, describeLostWrite } from './catchUpCaption.ts';
import { explainLatecomers } from './electionReasons.ts';
import { explainLeader, WHY_JOINING } from './leaderCaption.ts';
import { isNetworkHealthy } from './newLeaderCaption.ts';

const WHY_UNNOTICED =
  'A server notices silence only when a timeout such as syncLimit runs out. This fault ended earlier, so the connections stayed open, and no election or catch-up was needed.';

/**
 * Whether every voter has kept its role since the last fault started. False if this tab cannot tell, because it does
 * not hear the voters or has none of their earlier events.
 */
function wentUnnoticed(
  { leader, followers }: Leading,
  { picture, room }: ClusterSnapshot,
): boolean {
  const { faultIndex, reactionIndex, lastLeader, leaderIndex } = picture.facts;
  return (
    faultIndex > Math.max(reactionIndex, leaderIndex) &&
    room?.loadingUntilMs === null &&
    lastLeader === leader.sid &&
    followers.length > 0 &&
    [leader, ...followers].every(({ isLastKnown, serving }) => serving && !isLastKnown)
  );
}

export function describeReturn(
  { sid, isNew, hasResumed }: Extract<News, { kind: 'server' }>,
  situation: Leading,
  snapshot: ClusterSnapshot,
): Outcome | null {
  const { leader, followers } = situation;
  const follower = followers.find((one) => one.sid === sid);
  if (hasResumed === true && wentUnnoticed(situation, snapshot)) {
    const detail = `The freeze of server ${sid} was shorter than the timeout, so no role changed.`;
    return follower || sid === leader.sid ? { sids: [sid], detail, why: WHY_UNNOTICED } : null;
  }
  // A follower that is not in sync has only chosen its leader, and is not back yet.
  if (follower?.isSynced !== true) return null;
  const { election, catchUp: sync } = leader.facts;
  const { cause, roleIndex } = follower.facts;
  // Mention that the server was late for the election only on its first join, not when it returns later.
  const isFirstJoin = election?.latecomers.some((each) => each.roleIndex === roleIndex) === true;
  const better = listBetterLatecomers(election).filter((each) => each === sid && isFirstJoin);
  const withLatecomer = (why: string): string =>
    joinSentences(explainLatecomers(better, snapshot), why);
  const catchUp = describeCatchUp(situation, snapshot);
  // Report the catch-up even if the state's cause is not `joined`: a server can also find the leader through votes left
  // over from the election.
  if (catchUp?.sid === sid && (isNew !== true || catchUp.effect !== ''))
    return { ...toOutcome(catchUp), why: withLatecomer(catchUp.why) };
  const hasJoined =
    (cause?.kind === 'joined' && roleIndex > snapshot.picture.facts.faultIndex) ||
    (isNew !== true && Number(sync?.learner) === sid);
  if (!hasJoined) return null;
  if (isNew !== true) {
    const detail = `Server ${sid} is back, and follows it.`;
    return { sids: [sid], detail, why: withLatecomer(WHY_JOINING) };
  }
  return sid > leader.sid
    ? {
        sids: [sid],
        detail: `Server ${sid} came later.`,
        why: `Ids count only in an election. ${WHY_JOINING}`,
      }
    : null;
}

export function describeHeal(
  { cuts }: Extract<News, { kind: 'healed' }>,
  situation: Leading,
  snapshot: ClusterSnapshot,
): Outcome {
  const { leader, followers, missing } = situation;
  const healed = (result: string): string =>
    joinSentences(
      isNetworkHealthy(snapshot) ? 'The network is healed.' : 'Messages get through again.',
      result.trim(),
    );
  const lost = describeLostWrite(situation, snapshot);
  if (lost !== null) return lost;
  const catchUp = describeCatchUp(situation, snapshot);
  if (catchUp !== null)
    return { detail: healed(`${catchUp.method} ${catchUp.effect}`), why: catchUp.why };
  const voters = missing.length === 0 ? 'Every voter' : 'Every running voter';
  if (leader.facts.catchUp !== null)
    return { detail: healed(`${voters} is in sync with it again.`), why: WHY_JOINING };
  // Only a cut between the leader and a follower can time out. A link between two followers has no
  // timeout, however long it is cut.
  const hadTimeout = cuts.some(({ from, server }) =>
    sidsOf(followers).some((sid) =>
      [sid, leader.sid].every((end) => end === from || end === server),
    ),
  );
  return hadTimeout && wentUnnoticed(situation, snapshot)
    ? {
        detail: healed('The cut from the leader was shorter than the timeout, so no role changed.'),
        why: WHY_UNNOTICED,
      }
    : {
        ...explainLeader(leader, leader.facts.election, snapshot),
        detail: healed(`${voters} is in sync with it.`),
      };
}

const toOutcome = ({ sid, method, effect, isMainNews }: CatchUpText): Outcome => ({
  sids: [sid],
  ...(isMainNews ? { title: method, detail: effect } : { detail: `${method} ${effect}`.trim() }),
});
