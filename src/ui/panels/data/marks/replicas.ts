/** Which servers have a znode's current version, according to their transaction logs. Pure. */

import type { LogEnd } from '../../../../core/ports/serverStatus.ts';
import type { Stat } from '../../../../core/wire/dataRecords.ts';
import { serverList, serverListTitle } from '../../../../events/narration/index.ts';
import { isInSync, isUp, lacksTxn, NO_ZXID, sidsOf } from '../../../../events/model/index.ts';
import type { RoomSnapshot } from '../../../snapshot/roomSnapshot.ts';

/**
 * A server and the end of its log. The end is enough, because in Zab a log has every committed
 * transaction up to its end.
 */
export interface Replica extends LogEnd {
  readonly sid: number;
  readonly isVoter: boolean;
  /**
   * True if the server receives every committed write, so that it lacks a write only for a moment.
   */
  readonly isInSync: boolean;
  /** False if `hasUpTo` is only the last zxid that this tab heard of, and may be outdated. */
  readonly isHeard: boolean;
}

type Version = Pick<Stat, 'czxid' | 'mzxid'>;

/** The members whose logs are known. None while this tab's own tree may be outdated. */
export function listReplicas(snapshot: RoomSnapshot): readonly Replica[] {
  if (!snapshot.room.isCurrent) return [];
  const { logs } = snapshot.txnLogs;
  return snapshot.servers.flatMap((server) => {
    const { sid, isLastKnown, standing } = server;
    const log = logs.get(sid);
    const isVoter = snapshot.membership.isVoter(sid);
    const isObserver = standing === 'observer';
    if (log === undefined || !(isVoter || isObserver)) return [];
    const { hasUpTo, lacksAfter } = log;
    const isHeard = isUp(server) && !isLastKnown;
    return { sid, isVoter, hasUpTo, lacksAfter, isInSync: isInSync(server, snapshot), isHeard };
  });
}

const listLacking = (replicas: readonly Replica[], { mzxid }: Version): readonly Replica[] =>
  replicas.filter((replica) => !replica.isInSync && lacksTxn(replica, mzxid));

/**
 * The text that marks a row if an absent or lagging voter lacks this version of the znode. Only
 * voters count, because a guest that has left would mark every row permanently.
 */
export function describeLag(replicas: readonly Replica[], version: Version): string | undefined {
  const lacking = listLacking(replicas, version).filter(({ isVoter }) => isVoter);
  if (lacking.length === 0) return undefined;
  const servers = serverList(sidsOf(lacking));
  return lacking.every((replica) => lacksTxn(replica, version.czxid))
    ? `missing on ${servers}`
    : `outdated on ${servers}`;
}

/** Null for a znode that no transaction has written, such as a new room's root. */
export function describeReplicas(replicas: readonly Replica[], version: Version): string | null {
  if (version.mzxid <= NO_ZXID || replicas.length === 0) return null;
  const having = replicas.filter(({ hasUpTo }) => hasUpTo >= version.mzxid);
  const lacking = listLacking(replicas, version);
  const say = (
    group: readonly Replica[],
    isHeard: boolean,
    sentence: (sids: readonly number[]) => string,
  ): readonly string[] => {
    const sids = sidsOf(group.filter((replica) => replica.isHeard === isHeard));
    return sids.length === 0 ? [] : [sentence(sids)];
  };
  return [
    ...say(having, true, (sids) => `This version is on ${serverList(sids)}.`),
    ...say(having, false, (sids) => `${serverListTitle(sids)} had it when last heard.`),
    ...say(lacking, true, (sids) => `It has not reached ${serverList(sids)}.`),
    ...say(lacking, false, (sids) => `${serverListTitle(sids)} lacked it when last heard.`),
  ].join(' ');
}
