/** A room's snapshot from reports alone. */

import type { ActiveFault } from '../../../../src/core/ports/command.ts';
import { epoch, sid, zxid } from '../../../../src/core/wire/ids.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import type { OwnAction } from '../../../../src/events/model/snapshot/ownAction.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import type { Member, TabServerStatus } from '../../../../src/room/membership/admin.ts';
import { buildRoomSnapshot, type RoomSnapshot } from '../../../../src/ui/snapshot/roomSnapshot.ts';
import type { Circumstances } from '../../../../src/ui/snapshot/roomHealth.ts';
import { showFaults } from '../../../../src/ui/views/cluster/faults.ts';

interface Options {
  readonly faults?: readonly ActiveFault[];
  readonly status?: Partial<TabServerStatus>;
  readonly circumstances?: Circumstances;
  readonly timeline?: Timeline;
  readonly previous?: RoomSnapshot;
  readonly isSlowed?: boolean;
  readonly nowMs?: number;
  readonly action?: OwnAction;
  readonly loadingUntilMs?: number | null;
}

/** Without a member that `isSelf`, the viewer is an observer that looks for a leader. */
export function snapshotOf(members: readonly Member[], options: Options = {}): RoomSnapshot {
  const { faults = [], circumstances = {}, previous = null, nowMs = 0 } = options;
  const self = members.find(({ isSelf }) => isSelf);
  const status: TabServerStatus = {
    sid: self?.sid ?? sid(99),
    state: self?.state ?? 'LOOKING',
    serving: self?.serving ?? false,
    leader: null,
    epoch: self?.epoch ?? epoch(0),
    zxid: zxid(0n),
    servers: members.filter(({ kind }) => kind === 'participant').map((one) => one.sid),
    votersVersion: zxid(0n),
    stopped: self?.state === null ? 'This server was told to stop.' : null,
    ...options.status,
  };
  const membership = new Membership(status.servers);
  const timeline = options.timeline ?? new Timeline({ self: Number(status.sid), membership });
  const shown = showFaults(faults).map((fault) => ({ ...fault, by: 1, endsAtMs: Infinity }));
  return buildRoomSnapshot(
    timeline,
    {
      status,
      members,
      faults: shown,
      isSlowMotion: options.isSlowed ?? false,
      circumstances,
      loadingUntilMs: options.loadingUntilMs ?? null,
      nowMs,
      action: options.action ?? null,
    },
    previous,
  );
}
