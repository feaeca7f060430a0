/**
 * Keeps the last known role, device and log end of each voter that this tab cannot hear. Tabs that
 * open later receive a copy. The reports are for display only: no decision about seats or data may
 * depend on them.
 */

import type { LastRole } from '../../core/ports/probe.ts';
import type { LogEnd } from '../../core/ports/serverStatus.ts';
import { listOf, maybe, readOrNull, shape, whole } from '../../core/wire/fieldCodec.ts';
import type { Zxid } from '../../core/wire/ids.ts';
import { departureField, lastRoleField, logEndField } from '../../events/recording/index.ts';
import { isTxnZxid, maxZxid, NO_ZXID } from '../../events/model/index.ts';
import type { EventBatch, Member } from '../membership/admin.ts';
import { deviceField } from '../membership/devices.ts';

interface LastReport extends Pick<Member, 'lastRole' | 'departure' | 'device'> {
  readonly sid: number;
  readonly logEnd: LogEnd;
}

const MAX_VOTER_COUNT = 16;

const reportsField = listOf(
  shape<LastReport>({
    sid: whole,
    logEnd: logEndField,
    lastRole: maybe(lastRoleField),
    departure: maybe(departureField),
    device: deviceField,
  }),
  MAX_VOTER_COUNT,
);

const isAway = ({ presence }: Member): boolean =>
  presence === 'absent' || presence === 'closed' || presence === 'crashed';

/** Whether the member's server is running and its keep-alives arrive. */
const isHeard = ({ isSelf, state, link, logEnd }: Member): boolean =>
  state !== null && logEnd === undefined && (isSelf || link?.state === 'up');

const tighter = (one: Zxid | null, other: Zxid | null): Zxid | null =>
  one === null || (other !== null && other < one) ? other : one;

export class LastReports {
  #reports = new Map<number, LastReport>();
  #voters: readonly Member[] = [];

  /**
   * Call on every change of the members. Otherwise a voter could return briefly without being
   * noticed.
   */
  update(voters: readonly Member[], hasRoomServer: boolean): void {
    const leader = findCurrentLeader(voters);
    const seesAllTabs = hasRoomServer && !voters.some(({ lacksSignalling }) => lacksSignalling);
    const reports = voters.map((voter): LastReport => {
      const sid = Number(voter.sid);
      const known = this.#reports.get(sid);
      const hasStayedAway = isAway(voter) && (seesAllTabs || voter.disk === 'here');
      const kept = hasStayedAway ? (known?.logEnd.lacksAfter ?? null) : null;
      const logEnd = {
        hasUpTo: voter.logEnd?.hasUpTo ?? findLogged(voter, known),
        lacksAfter: voter.logEnd?.lacksAfter ?? boundByLeader(sid, leader, kept),
      };
      const lastRole = voter.state === null ? known?.lastRole : readRole(voter);
      const device = voter.device ?? (voter.presence === 'absent' ? known?.device : undefined);
      return { sid, logEnd, lastRole, departure: findDeparture(voter, known), device };
    });
    this.#voters = voters;
    this.#reports = new Map(reports.map((report) => [report.sid, report]));
  }

  /**
   * Reads the log end from `flushed` events. Keep-alives are not enough, because a tab can close
   * after a write and before its next keep-alive.
   */
  readEvents({ sid, records }: EventBatch): void {
    const known = this.#reports.get(Number(sid));
    const event = records.findLast((record) => record.event.type === 'flushed')?.event;
    if (known === undefined || event?.type !== 'flushed') return;
    const hasUpTo = maxZxid(known.logEnd.hasUpTo, event.zxid);
    this.#reports.set(known.sid, { ...known, logEnd: { ...known.logEnd, hasUpTo } });
  }

  /**
   * Fills in the last known report of a voter that this tab cannot hear. Other members are returned
   * unchanged.
   */
  complete(member: Member): Member {
    const report = this.#reports.get(Number(member.sid));
    return report === undefined || isHeard(member)
      ? member
      : { ...member, ...report, sid: member.sid };
  }

  /** Serializes the last reports of the voters that are not running, for a tab that opens later. */
  toJson(): unknown {
    const stopped = this.#voters.filter(({ state }) => state === null);
    return reportsField.write(stopped.flatMap(({ sid }) => this.#reports.get(Number(sid)) ?? []));
  }

  /**
   * Adopts another voter's reports about servers that this tab has never met. For all other
   * servers, this tab's own observations are newer.
   */
  adopt(json: unknown, from: number): void {
    const find = (sid: number): Member | undefined =>
      this.#voters.find((voter) => Number(voter.sid) === sid);
    if (find(from) === undefined) return;
    for (const report of readOrNull(reportsField, json) ?? []) {
      const known = this.#reports.get(report.sid);
      if (known === undefined || find(report.sid)?.presence !== 'absent') continue;
      const { hasUpTo, lacksAfter } = report.logEnd;
      if (hasUpTo < known.logEnd.hasUpTo) continue;
      this.#reports.set(report.sid, {
        sid: report.sid,
        logEnd: { hasUpTo, lacksAfter: tighter(lacksAfter, known.logEnd.lacksAfter) },
        lastRole: report.lastRole ?? known.lastRole,
        departure: report.departure ?? known.departure,
        device: known.device ?? report.device,
      });
    }
  }
}

/**
 * Finds the serving leader of the newest epoch. A replaced leader is ignored, because it does not
 * know what its successor has sent.
 */
const findCurrentLeader = (voters: readonly Member[]): Member | undefined =>
  voters.find(
    (one) =>
      one.state === 'LEADING' &&
      one.serving &&
      isHeard(one) &&
      voters.every(({ epoch }) => (epoch ?? 0n) <= (one.epoch ?? 0n)),
  );

/**
 * Returns the upper bound of a voter's log, based on what the leader last sent to the voter. `kept`
 * is the previous bound, or null unless this tab knows that the voter has been away ever since.
 */
function boundByLeader(sid: number, leader: Member | undefined, kept: Zxid | null): Zxid | null {
  if (leader === undefined) return kept;
  const sent = leader.lastSent?.find(({ voter }) => voter === sid)?.zxid ?? null;
  return sent === null || isTxnZxid(sent) ? sent : tighter(kept, sent);
}

function findLogged({ loggedZxid, isLoading, epoch }: Member, known: LastReport | undefined): Zxid {
  const before = known?.logEnd.hasUpTo ?? NO_ZXID;
  if (loggedZxid === null || isLoading === true) return before;
  // Keep the earlier, higher zxid only within one epoch. A log never shrinks while its server
  // serves in the same epoch, but a new leader may truncate it.
  return maxZxid(loggedZxid, known?.lastRole?.epoch === epoch ? before : NO_ZXID);
}

/**
 * Returns the member's role only while its server is serving. Other roles are uncertain, because
 * the steps of an election are reported late.
 */
const readRole = ({ state, serving, epoch }: Member): LastRole | undefined =>
  serving && state !== null ? { state, epoch } : undefined;

function findDeparture({ presence }: Member, known?: LastReport): LastReport['departure'] {
  if (presence === 'closed' || presence === 'crashed') return presence;
  return presence === 'absent' ? known?.departure : undefined;
}
