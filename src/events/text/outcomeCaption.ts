/** In a room, the headline answers what the user just did: closed the leader, wrote, or brought a server back. Pure. */

import { counterOf, epochOf } from '../../core/wire/ids.ts';
import { type End, endOf, type Leading, type Moment, type Voter } from '../state/situation.ts';
import { lastZxid } from '../txns/logRuns.ts';
import type { Election } from './candidates.ts';
import type { CaptionText } from './caption.ts';
import { pathText } from './pathText.ts';
import { serverListTitle } from './sentence.ts';

/** An epoch with more transactions than this has a program writing, whose writes are too many to read about. */
const MAX_NARRATED_COUNT = 50n;
const MAX_PATH_LENGTH = 30;

export const END_VERBS: Readonly<Record<End, string>> = {
  poweredOff: 'lost power',
  crashed: 'crashed',
  closed: 'closed',
  stopped: 'stopped',
};

export interface Outcome {
  readonly detail: string;
  readonly why: string;
}

const nameWrite = (path: string): string =>
  path.length > MAX_PATH_LENGTH ? 'the last write' : `the write to ${pathText(path)}`;

/** Null unless the previous leader is down, and the winner had all that it had committed. */
export function describeTakeover(
  { leader, missing }: Leading,
  { previousLeader, winner }: Election,
  { txns }: Moment,
): Omit<CaptionText, 'claims'> | null {
  const former = missing.find(({ sid }) => sid === previousLeader);
  const log = former && txns?.logs.get(former.sid);
  if (former?.health !== 'down' || log === undefined || winner.zxid < log.committed) return null;
  return {
    title: `Server ${former.sid} ${END_VERBS[endOf(former)]}, and server ${leader.sid} took over.`,
    detail: 'The data is still there.',
  };
}

/** The last Heal, write or catch-up, whichever is latest. Null if none is news. */
export const describeOutcome = (situation: Leading, moment: Moment): Outcome | null =>
  situation.joining.length > 0 || situation.followers.some(({ isSynced }) => !isSynced)
    ? null
    : (describeHeal(situation, moment) ??
      describeCatchUp(situation, moment) ??
      describeWrite(situation, moment));

function describeHeal(situation: Leading, moment: Moment): Outcome | null {
  if (!moment.picture.isJustHealed || situation.missing.length > 0) return null;
  return {
    detail: `The network is healed. ${describeCatchUp(situation, moment)?.detail ?? 'Every voter is in sync with it again.'}`,
    why: 'A server that was cut off joins the leader that the majority has. It drops any write that this leader lacks (TRUNC), and receives those that it missed (DIFF).',
  };
}

function describeCatchUp({ leader, followers, missing }: Leading, moment: Moment): Outcome | null {
  // The syncs before the epoch is established belong to the election.
  const event = moment.explanations.findLast(
    ({
      sid,
      record: {
        event: { type },
      },
    }) => sid === leader.sid && (type === 'syncChosen' || type === 'established'),
  )?.record.event;
  if (event?.type !== 'syncChosen' || missing.length > 0) return null;
  const server = followers.find(({ sid }) => sid === Number(event.learner));
  if (server === undefined) return null;
  if ((moment.picture.lastWrite ?? 0n) > event.leaderZxid) return null;
  const paths = (event.recentTxns ?? []).flatMap(({ zxid, path }) =>
    zxid > event.learnerZxid ? (path ?? []) : [],
  );
  const last = paths.at(-1);
  if (last === undefined) return null;
  const received =
    event.sync === 'SNAP'
      ? `a snapshot that includes ${nameWrite(last)}`
      : paths.length === 1
        ? nameWrite(last)
        : `the writes that it had missed, up to ${nameWrite(last)}`;
  return {
    detail: `Server ${server.sid} caught up: it received ${received}.`,
    why: 'A server that joins tells the leader its last zxid. The leader sends the transactions after it (DIFF) or a snapshot (SNAP), and only then may the server answer clients.',
  };
}

function describeWrite({ leader, missing }: Leading, moment: Moment): Outcome | null {
  const { lastWrite: zxid } = moment.picture;
  if (zxid === null || epochOf(zxid) !== leader.epoch || zxid > (leader.applied ?? 0n)) return null;
  const path = moment.txns?.labels.find(zxid)?.path ?? null;
  if (path === null || counterOf(zxid) > MAX_NARRATED_COUNT) return null;
  // A server that left after the write is the later news.
  const hasMissed = ({ sid, health }: Voter): boolean =>
    health === 'down' && lastZxid(moment.txns?.logs.get(sid)?.runs ?? []) < zxid;
  if (!missing.every(hasMissed)) return null;
  if (moment.membership.voterCount === 1) return null;
  const absent = missing.map(({ sid }) => sid);
  return {
    detail:
      absent.length === 0
        ? `A majority saved ${nameWrite(path)}.`
        : `It committed ${nameWrite(path)}. ${serverListTitle(absent)} missed it.`,
    why: 'The leader gives each write a zxid and sends it to its followers. The write is committed when the leader hears that a majority has saved it, so it survives the loss of any minority.',
  };
}
