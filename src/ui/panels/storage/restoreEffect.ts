/** Predicts what restoring one server's data does to its ensemble. Pure. */

import { epochOf, type Zxid } from '../../../core/wire/ids.ts';
import type { RestoredServerState } from '../../../inspect/data/restorePlan.ts';
import type { Member, TabServerStatus } from '../../../room/membership/admin.ts';
import { zxidText } from '../../../events/text/zxidText.ts';

export interface RestoreEffect {
  /**
   * `permanent`: this is the only server. `overwritten`: the leader replaces the restored data. `replicated`: the other
   * servers adopt it. `unknown`: it depends on who takes part in the next election.
   */
  readonly kind: 'permanent' | 'overwritten' | 'replicated' | 'unknown';
  /** Whether clients can expect to lose data. */
  readonly isLossy: boolean;
  readonly summary: string;
  readonly details: readonly string[];
}

type Restored = Pick<RestoredServerState, 'zxid' | 'currentEpoch'>;

const ABSENT_SERVERS =
  'Once a majority has the restored data, servers that are absent now will lose their later writes too.';

const CAVEATS = [
  'This server forgets the writes it has acknowledged since. If another server loses its disk too, committed writes can be lost.',
  'To roll back the whole ensemble, restore the same zip on every server before you start any of them.',
  ABSENT_SERVERS,
];

export function predictRestoreEffect(
  restored: Restored,
  status: TabServerStatus,
  members: readonly Member[],
): RestoreEffect {
  if (members.some(({ isSelf, kind }) => isSelf && kind === 'observer')) {
    return {
      kind: 'overwritten',
      isLossy: false,
      summary: 'The leader will overwrite the restored data.',
      details: ['An observer does not vote, and always adopts its leader’s history.'],
    };
  }
  if (status.servers.length > 1) return effectOnEnsemble(restored, status, members);
  return {
    kind: 'permanent',
    isLossy: restored.zxid !== status.zxid,
    summary: 'This is the only server, so all clients will see the restored data.',
    details: [describeLoss(restored.zxid, status.zxid)],
  };
}

function effectOnEnsemble(
  restored: Restored,
  status: TabServerStatus,
  members: readonly Member[],
): RestoreEffect {
  const newest = members
    .filter(({ isSelf, kind, zxid }) => !isSelf && kind === 'participant' && zxid !== null)
    .reduce<Member | null>(
      (best, member) => ((member.zxid ?? 0n) > (best?.zxid ?? -1n) ? member : best),
      null,
    );
  if (newest === null || newest.zxid === null) {
    return {
      kind: 'unknown',
      isLossy: false,
      summary: 'No other server is connected, so the result is unknown.',
      details: [
        'The server with the newest history wins the next election. If that is another server, it overwrites the restored data.',
        ...CAVEATS,
      ],
    };
  }
  const { sid, zxid } = newest;
  const positions = `The restored log ends at ${zxidText(restored.zxid)} (epoch ${restored.currentEpoch}), and server ${sid} is at ${zxidText(zxid)}.`;
  // The other server's currentEpoch is not reported, but it is at least the epoch of its last transaction.
  const otherEpoch = newest.serving && status.serving ? status.epoch : epochOf(zxid);
  // The same comparison as between votes.
  const isNewer =
    restored.currentEpoch === otherEpoch
      ? restored.zxid > zxid
      : restored.currentEpoch > otherEpoch;
  if (isNewer) {
    return {
      kind: 'replicated',
      isLossy: true,
      summary: 'This server will win the next election, and the others will adopt its data.',
      details: [
        positions,
        'If the files are from another ensemble, all data in this one is lost.',
        ABSENT_SERVERS,
      ],
    };
  }
  if (!members.some(({ isSelf, kind, serving }) => !isSelf && kind === 'participant' && serving)) {
    return {
      kind: 'unknown',
      isLossy: zxid < status.zxid,
      summary:
        'There is no leader. Later writes are lost unless a server that has them votes in the next election.',
      details: [positions, ...CAVEATS],
    };
  }
  return {
    kind: 'overwritten',
    isLossy: false,
    summary: 'The leader will bring this server up to date again, so clients see no change.',
    details: [positions, ...CAVEATS],
  };
}

function describeLoss(restored: Zxid, current: Zxid): string {
  if (restored === current) return 'The last zxid stays the same.';
  const [from, to] = [zxidText(current), zxidText(restored)];
  return restored < current
    ? `It goes back from ${from} to ${to}: every write since is lost.`
    : `It goes from ${from} to ${to}. Current data that is not in these files is lost.`;
}
