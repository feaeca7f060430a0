/** The state of the room page, kept current from this tab's server. */

import type { TabServer } from '../../../platform/browser/tabServer.ts';
import type { Member, RoomFault, TabServerStatus } from '../../../room/membership/admin.ts';
import { listActiveFaults } from '../../../room/control/faultText.ts';
import { HALT_LABELS, ROLES } from '../../base/design/roles.ts';
import type { HeadlineMessage } from '../../views/explain/headlineMessage.ts';
import type { pacedDrawing } from '../../base/scheduling/pacedDrawing.ts';
import { isForeignFrame } from '../../base/util/foreignFrame.ts';
import { describeHealth, type HealthMessage } from './healthMessage.ts';
import { assessHealth, type RoomHealth } from './roomHealth.ts';
import { ServerFrames } from './serverFrames.svelte.ts';
import { describePresent, type Present } from './roomPresent.ts';

export class RoomState {
  status: TabServerStatus;
  members: readonly Member[];
  /** A clause that says why the room server cannot be used, or null. */
  roomServerProblem: string | null;
  faults: readonly RoomFault[] = $state.raw([]);
  /** Servers with another copy of the room's data are present. */
  seesOtherHistory: boolean;
  viewersCannotEdit: boolean;
  isClosed: boolean;
  /** Kept current only while the room waits for servers of other browsers. */
  isSharingOff = $state(false);
  /** The room was shared while this page was open, and the user has not dismissed the news that it no longer is. */
  hasSharingEnded = $state(false);
  /** Why guests cannot reach the public address, until the user dismisses it. */
  addressProblem: string | null = $state(null);
  /** Says which voters are missing because the room's address has changed. */
  addressChange: string | null = $state(null);
  /** A new tab could not reach this room, so further servers must run in frames. */
  readonly isOneWindow: boolean = $derived.by(
    () => this.roomServerProblem !== null && isForeignFrame(),
  );
  /** The Invite dialog is open. */
  isInviting = $state(false);
  /** Set by **Share again…**, until `watchSharing` has replaced a failed tunnel. */
  isSharingAgain = $state(false);
  /** It was opened for an audience's phones. */
  isInvitingPhones = $state(false);
  isRoomServerNoticeDismissed = $state(false);
  isObserverNoticeDismissed = $state(false);
  /** The user has asked for audience polls in the Invite dialog. */
  isInvitingAudience = $state(false);
  /** The room has the znodes for audience polls. */
  hasPolls = $state(false);
  /** The timeline shows an earlier moment, so whatever is still live must say so. */
  isPastShown = $state(false);
  readonly present: Present = $derived.by(() =>
    describePresent(this.members, listActiveFaults(this.faults)),
  );
  /** True while `status` shows the loss, but `members` and `present` are held until the election ends. */
  readonly hasJustLostLeader: boolean = $derived.by(
    () => this.present.isServing && !this.status.serving,
  );
  /** Null if this tab's server does not run. */
  readonly ownRole: Present['ownRole'] = $derived.by(() =>
    this.hasJustLostLeader ? this.status.state : this.present.ownRole,
  );
  /** The headline to show while the cluster's description is held. */
  readonly lossTitle: string | null = $derived.by(() => {
    if (!this.hasJustLostLeader) return null;
    const { sid, leader } = this.status;
    const formerLeader = this.present.leader?.sid;
    // A busy page hears of the loss only when the votes are in.
    if (leader !== null && formerLeader !== undefined && leader !== formerLeader)
      return `Server ${leader} won the election.`;
    return this.present.ownRole === 'LEADING'
      ? `Server ${sid} has stepped down.`
      : `Server ${sid} has lost its leader.`;
  });
  /** This tab's server and its role: "Server 2: Follower". */
  readonly title: string = $derived.by(() => {
    const { ownRole } = this;
    const { ownHalt } = this.present;
    const label = ownRole === null ? HALT_LABELS[ownHalt ?? 'stopped'] : ROLES[ownRole].label;
    return `Server ${this.server.sid}: ${label}`;
  });
  readonly health: RoomHealth = $derived.by(() =>
    assessHealth(this.status, this.present, this.server.right !== 'watch', {
      mayControl: this.server.right === 'control',
      isClosed: this.isClosed,
      roomServerProblem: this.#hasRoomServer ? this.roomServerProblem : null,
      isSharingOff: this.isSharingOff,
      // Sharing switches this setting on, and it outlives the room server.
      wasShared: this.viewersCannotEdit,
    }),
  );
  /** Null while the server is serving or an election is under way. */
  readonly message: HealthMessage | null = $derived.by(() =>
    describeHealth(this.health, this.status, this.server.right === 'control', this.isOneWindow),
  );
  newerData: TabServer['newerData'];
  readonly server: TabServer;
  readonly frames: ServerFrames;
  readonly #hasRoomServer: boolean;

  constructor(server: TabServer, hasRoomServer: boolean) {
    this.#hasRoomServer = hasRoomServer;
    this.isClosed = $state(server.roomControl.isDoorClosed);
    this.server = server;
    this.faults = server.roomControl.faults;
    this.frames = new ServerFrames(server);
    this.status = $state.raw(server.status());
    this.members = $state.raw(server.members());
    this.newerData = $state(server.newerData);
    this.seesOtherHistory = $state(server.seesOtherHistory);
    this.viewersCannotEdit = $state(server.roomControl.viewersCannotEdit);
    this.roomServerProblem = $state(server.roomServerProblem);
  }

  /** Returns a function that stops listening. */
  listen(): () => void {
    return this.server.onChange(() => {
      this.newerData = this.server.newerData;
      this.seesOtherHistory = this.server.seesOtherHistory;
      this.roomServerProblem = this.server.roomServerProblem;
      const { faults, viewersCannotEdit } = this.server.roomControl;
      this.viewersCannotEdit = viewersCannotEdit;
      this.isClosed = this.server.roomControl.isDoorClosed;
      if (faults.length > 0 || this.faults.length > 0) this.faults = faults;
      this.#scheduleUpdate();
    });
  }

  /** What the live headline says in place of the cluster's description. `story` is the demo's, if that runs. */
  chooseMessage(story: HeadlineMessage | null): HeadlineMessage | null {
    const { kind } = this.health;
    if (kind === 'lostData' || (kind === 'stopped' && this.present.ownHalt === null))
      return this.message;
    return this.lossTitle === null ? (story ?? this.message) : { title: this.lossTitle };
  }

  /** Lets `paced` throttle updates from now on. It is passed in because its code loads with the live views. */
  pace(paced: typeof pacedDrawing): void {
    this.#scheduleUpdate = paced(
      () => [this.status, ...this.members],
      () => [this.server.status(), ...this.server.members()],
      this.#update,
      () => this.#showLoss(),
    );
  }

  /** Drawing the members would delay the election, so they wait for its result, unless no election can succeed. */
  #showLoss(): void {
    const { hasQuorum } = describePresent(this.server.members(), this.present.faults);
    this.status = this.server.status();
    if (!hasQuorum || this.status.stopped !== null) this.#update();
  }

  readonly #update = (): void => {
    this.status = this.server.status();
    this.members = this.server.members();
  };

  #scheduleUpdate = this.#update;
}
