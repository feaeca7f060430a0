/** The `RoomTab` of a tab that runs a server. It adds the data directory, and starts and stops the server. Created by `joinRoom`. */

import type { ServerInside } from '../../core/ports/inside.ts';
import type { JoiningMember } from '../../room/member/joiningMember.ts';
import type { SeatedMember } from '../../room/member/seatedMember.ts';
import type { Admin, Member, TabServerStatus } from '../../room/membership/admin.ts';
import type { ClaimedSeat } from '../../room/membership/seats/claimSeat.ts';
import type { DeviceStore } from '../../room/member/memberPlatform.ts';
import { DeletedError, convertStorageError } from './disk/diskFailure.ts';
import type { ServerWorker } from './serverWorker.ts';
import { TabDirectory } from './tabDirectory.ts';
import { RoomTab } from './roomTab.ts';

/** The resources that `joinRoom` has opened for this tab. */
export interface TabParts {
  /** The page's address without its fragment. */
  readonly pageUrl: string;
  readonly seat: ClaimedSeat;
  readonly joining: JoiningMember;
  readonly worker: ServerWorker;
  readonly deviceStore: DeviceStore;
  /** Downloads the code for an action, with the page's retries and notices. */
  readonly loadCode: <Code>(name: string, load: () => Promise<Code>) => Promise<Code>;
}

export class TabServer extends RoomTab<SeatedMember> implements Admin {
  override readonly withServer: TabServer = this;
  readonly directory: TabDirectory;
  readonly #worker: ServerWorker;

  constructor({ pageUrl, seat, joining, worker, loadCode, deviceStore }: TabParts) {
    const member = joining.occupy(seat, {
      start: (options) => worker.start({ ...options, ...this.directory.acquire() }),
      wipe: () => this.directory.wipe(),
      loadReconfigurer: () =>
        loadCode(
          'the code that changes the voters',
          () => import('../../room/control/reconfigurer.ts'),
        ),
      statusChanged: () => this.directory.opened(),
      deviceStore,
    });
    super(member, pageUrl);
    this.#worker = worker;
    this.directory = new TabDirectory(seat, member, worker);
    this.start();
  }

  override status(): TabServerStatus {
    const status = this.member.status();
    if (this.directory.isUnreadable) return { ...status, hasUnreadableData: true };
    if (!this.directory.isDeleted || this.running || this.newerData !== null) return status;
    return { ...status, stopped: convertStorageError('', new DeletedError()).message };
  }

  get newerData(): SeatedMember['newerData'] {
    return this.member.newerData;
  }

  /** Gives up this server's data for the leader's. */
  wipeAndRejoin(): Promise<void> {
    return this.member.wipe(true);
  }

  override members(): readonly Member[] {
    const members = this.member.members();
    if (!this.directory.isDeleted) return members;
    return members.map((each) => (each.isSelf ? { ...each, disk: 'elsewhere' } : each));
  }

  /** Whether this browser already had data for the room before this tab joined. */
  get knewRoom(): boolean {
    return this.session.knewRoom;
  }

  /** Whether servers with another copy of the room's data are present. */
  get seesOtherHistory(): boolean {
    return this.session.seating.histories.other !== null;
  }

  /** Gives up this browser's copy of the room. All its tabs then reload. */
  joinOtherHistory(): Promise<void> {
    return this.session.seating.histories.joinOther();
  }

  /** The sids for which this browser has stored data, including replaced disks. */
  get storedSids(): readonly number[] {
    return Object.keys(this.session.memory.record.held).map(Number);
  }

  /** Starts the server on its data. Does nothing if it is running or its files are being modified. */
  start(): void {
    this.member.run.start();
  }

  /** Shuts the server down cleanly. The tab stays in the room and keeps its seat. */
  stop(): void {
    this.member.run.stop();
  }

  override inside(): Promise<ServerInside | null> {
    return this.#worker.inside();
  }

  get running(): boolean {
    return this.member.run.running;
  }
}
