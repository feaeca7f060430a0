/** A simulated tab: the real member and server, on a simulated browser's storage and links. */

import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import { KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { SimClock } from '../../../src/platform/sim/simClock.ts';
import { reconfigureRoom } from '../../../src/room/control/reconfigurer.ts';
import type { RunPlatform } from '../../../src/room/member/hostedRun.ts';
import { HostedServer } from '../../../src/room/member/hostedServer.ts';
import { JoiningMember } from '../../../src/room/member/joiningMember.ts';
import type { SeatedMember } from '../../../src/room/member/seatedMember.ts';
import type { ClaimedSeat } from '../../../src/room/membership/seats/claimSeat.ts';
import { type RoomLink, getRoomRight } from '../../../src/room/membership/invites/roomLink.ts';
import {
  formatMemberLines,
  toRoomMembership,
} from '../../../src/room/membership/seats/roomMembership.ts';
import { Sealer } from '../../../src/room/membership/signalling/sealing.ts';
import type { WaitReason } from '../../../src/room/membership/seats/seating.ts';
import { newId } from '../../../src/room/membership/signalling/signalling.ts';
import type { RoomSession } from '../../../src/room/session/roomSession.ts';
import type { RoomHealth } from '../../../src/ui/snapshot/roomHealth.ts';
import type { RoomInput } from '../../../src/ui/snapshot/roomReports.ts';
import { buildRoomSnapshot, type RoomSnapshot } from '../../../src/ui/snapshot/roomSnapshot.ts';
import { Membership } from '../../../src/events/recording/membership.ts';
import { Timeline } from '../../../src/events/model/timeline/timeline.ts';
import { ANY_SERVER } from '../../../src/room/membership/seats/seats.ts';
import { JoiningViewer } from '../../../src/room/member/joiningViewer.ts';
import type { PresentMember } from '../../../src/room/member/presentMember.ts';
import type { SessionWorld } from '../../../src/room/session/sessionWorld.ts';
import type { Viewer } from '../../../src/room/member/viewer.ts';
import type { BrowserDisk, SimBrowser } from './browser.ts';
import type { SimRoom } from './room.ts';

const FENCE_CHECK_MS = 500;
const WRITE_TIMEOUT_MS = 3_000;

/** Passes the text through, because encryption would take most of the time. */
const NO_SEALER = {
  seal: (text: string) => text,
  open: (text: string) => text,
} as unknown as Sealer;

/** As in a real tab, the events' clock starts at its machine's wall time, and ignores later changes of that. */
class TabClock extends SimClock {
  readonly originMs = this.wallTime() - Math.floor(this.now());
}

export class SimTab {
  readonly id: string;
  readonly clock: TabClock;
  readonly browser: SimBrowser;
  readonly link: RoomLink;
  readonly session: RoomSession;
  readonly server: HostedServer;
  /** The tab runs no server, and never gets a `member`. */
  readonly isViewer: boolean;
  viewer: Viewer | null = null;
  member: SeatedMember | null = null;
  seat: ClaimedSeat | null = null;
  disk: BrowserDisk | null = null;
  waitReason: WaitReason | null = null;
  refusal: string | null = null;
  readonly #room: SimRoom;
  #reloaded: SimTab | null = null;

  constructor(
    room: SimRoom,
    browser: SimBrowser,
    link: RoomLink,
    lastSid: number | null,
    isNewRoom: boolean,
  ) {
    const { random, network } = room;
    const clock = new TabClock(room.time, browser.clockSettings);
    this.#room = room;
    this.id = newId(random);
    this.clock = clock;
    this.browser = browser;
    this.link = link;
    this.server = new HostedServer(clock, random);
    this.isViewer = getRoomRight(link) === 'watch';
    const sealer =
      network.signallingServer === null ? NO_SEALER : new Sealer(link.room, link.key, random);
    const world: Omit<SessionWorld, 'memory' | 'disks'> = {
      clock,
      random,
      locks: browser.locks(this),
      device: browser.device,
      makeLink: (...details) => network.makeLink(this, ...details),
      nearby: (received) => network.nearby(this, received),
      roomServer: (handler, suffix) => network.roomServer(this, handler, suffix === '/hub'),
    };
    const handler = {
      unseated: () => clock.after(20, () => this.reload(null)),
      waiting: (reason: WaitReason) => (this.waitReason = reason),
    };
    if (this.isViewer) {
      this.session = this.#watch(new JoiningViewer(this.id, link, sealer, world, handler));
      return;
    }
    const joining: JoiningMember = new JoiningMember(
      this.id,
      link,
      sealer,
      { ...world, memory: browser.memory(clock), disks: browser.seatDisks(clock) },
      this.server,
      {
        ...handler,
        event: (event) => joining.record(event),
        ownsDisk: () => Promise.resolve(this.disk?.owner === this),
      },
    );
    this.session = joining.session;
    void joining.claimSeat(lastSid, isNewRoom).then((result) => {
      if (!clock.alive) return;
      if (result.kind === 'seated') return this.#occupy(joining, result.seat);
      this.refusal = result.reason;
      this.close();
    });
    this.#reloadIfFenced();
  }

  #watch(joining: JoiningViewer): RoomSession {
    void joining.join(this.browser.hasWatched).then((result) => {
      if (!this.clock.alive) return;
      if ('reason' in result) {
        this.refusal = result.reason;
        return this.close();
      }
      [this.viewer, this.waitReason, this.browser.hasWatched] = [result, null, true];
    });
    return joining.session;
  }

  /** Whether this is a viewer that can read from a voter. */
  get isReading(): boolean {
    return this.clock.running && this.viewer?.status().serving === true;
  }

  /** Its member, with or without a server. Throws until the tab has joined. */
  get present(): PresentMember {
    return this.viewer ?? this.seated;
  }

  get #peer() {
    return this.server.run?.peer ?? null;
  }

  get sid(): number | null {
    return this.seat?.sid ?? null;
  }

  get isServing(): boolean {
    const isAwake = this.clock.running && !this.server.host.condition.isFrozen;
    return isAwake && this.disk?.owner === this && this.#peer?.status().serving === true;
  }

  get isLeader(): boolean {
    return this.isServing && this.#peer?.status().state === 'LEADING';
  }

  /** The voters of the unfinished change that its server has logged. */
  get nextVoters(): readonly number[] | null {
    return this.#peer?.status().nextVoters?.map(Number) ?? null;
  }

  /** The page that this tab shows after its reloads. */
  get latest(): SimTab {
    return this.#reloaded?.latest ?? this;
  }

  /** What its page builds a snapshot from. */
  get input(): RoomInput {
    const { present } = this;
    const { roster, serverProblem: roomServerProblem } = this.session;
    const { mayVote, isClosed } = roster.view;
    const { isSharingOff } = this.#room;
    const mayControl = this.link.secret?.right === 'control';
    return {
      status: present.status(),
      members: present.members(),
      faults: present.control.faults,
      isSlowMotion: present.control.isSlowMotion,
      circumstances: {
        mayVote,
        mayControl,
        isClosed,
        roomServerProblem,
        isSharingOff,
        isWaking: this.session.isWaking,
        wasShared: true,
      },
      nowMs: present.parts.events.nowMs,
    };
  }

  /** What a page that opened now would show, without any events. */
  get snapshot(): RoomSnapshot {
    const { input, present } = this;
    const membership = new Membership(input.status.servers);
    return buildRoomSnapshot(new Timeline({ self: present.sid, membership }), input, null);
  }

  /** Null until the tab has a seat. */
  get health(): RoomHealth | null {
    return (this.member ?? this.viewer) === null ? null : this.snapshot.room.health;
  }

  /** The znodes that clients have created, read from the server's memory. */
  get names(): string[] {
    return this.#room.attemptedWrites.filter((name) => this.#peer?.db.tree.getNode(`/${name}`));
  }

  toString(): string {
    const { state = this.waitReason, zxid = 0 } = this.#peer?.status() ?? {};
    return `${this.browser.name}/${this.sid ?? '-'} (history ${this.seat?.history.slice(0, 4)}, ${state}, 0x${zxid.toString(16)})`;
  }

  #occupy(joining: JoiningMember, seat: ClaimedSeat): void {
    const disk = this.browser.disks.get(seat.sid) as BrowserDisk;
    [this.seat, this.disk, this.waitReason] = [seat, disk, null];
    disk.owner = this;
    this.member = joining.occupy(seat, {
      start: (options) => this.server.start(options, this.#createRunPlatform(disk)),
      wipe: () =>
        this.browser.transaction(this.clock, () => {
          wipeDisk(disk);
          this.#room.onWiped?.();
        }),
      loadReconfigurer: () => Promise.resolve({ reconfigureRoom }),
      // Drawing one would change the runs of the seeds that tests name.
      superPassword: 'simulation',
      statusChanged: () => {
        this.#room.checkServed(this);
        this.#room.onStatus?.();
      },
      failed: (reason) => {
        if (disk.owner === this) this.#room.violations.push(`stopped: ${String(this)}: ${reason}`);
      },
    });
    this.member.run.start();
    this.#room.seated(this, seat.sid);
  }

  #createRunPlatform(disk: BrowserDisk): RunPlatform {
    return {
      environment: [],
      probe: {
        watches: (topic) =>
          topic === 'peer' ||
          (this.#room.onEvent !== undefined && ['election', 'zab', 'txn'].includes(topic)),
        emit: (event) => this.#peerEvent(event),
      },
      openDisk: async () => ({
        disk: disk.files.open(this.clock),
        settings: { ...this.#room.settings, dbAutocreate: disk.meta.trustEmpty },
      }),
      close: () => void (disk.owner === this && disk.files.crash()),
    };
  }

  #peerEvent(event: ProbeEvent): void {
    this.#room.onEvent?.(this, event);
    if (event.type !== 'membership') return;
    this.#room.configured(this, toRoomMembership(this.link.servers, event.active));
    if (event.next !== null)
      this.#room.factsOf(this).proposed.push(toRoomMembership(this.link.servers, event.next));
  }

  /** A fenced server stops with an error, and its user reloads the page. */
  #reloadIfFenced(): void {
    if (this.disk !== null && this.disk.owner !== this) this.reload(null);
    else this.clock.after(FENCE_CHECK_MS, () => this.#reloadIfFenced());
  }

  /** Throws unless the tab has a seat. */
  get seated(): SeatedMember {
    if (this.member === null) throw new Error(`${String(this)} has no seat`);
    return this.member;
  }

  /** Resolves with whether the write was acknowledged. */
  async write(name: string): Promise<boolean> {
    const client = new ZooKeeper(this.present.clientWorld, {
      addresses: [this.isViewer ? ANY_SERVER : `tab-${this.sid}`],
    });
    const timer = this.clock.after(WRITE_TIMEOUT_MS, () => void client.close());
    try {
      await client.create(`/${name}`);
      return true;
    } catch (error) {
      if (error instanceof KeeperError) return false;
      throw error;
    } finally {
      timer.cancel();
      void client.close();
    }
  }

  /** Changes the voters from the leader's tab, whatever the rights of its link. */
  reconfigure(voters: readonly number[]) {
    const target = { version: '0', voters, removed: [] };
    const newMembers = formatMemberLines(this.link.servers, target).join(',');
    const { clientWorld, sid, superCredentials } = this.seated;
    const { roster } = this.session;
    return reconfigureRoom(
      {
        ...clientWorld,
        roster,
        wipeGuard: this.seated.control.wipeGuard,
        servers: this.link.servers,
        sid,
        superCredentials,
      },
      { joiningServers: null, leavingServers: null, newMembers, curConfigId: -1n },
    );
  }

  close(): void {
    if (this.clock.running) this.session.leave();
    this.crash();
  }

  crash(): void {
    if (!this.clock.alive) return;
    this.clock.end();
    const { tabs, network } = this.#room;
    tabs.splice(tabs.indexOf(this), 1);
    if (this.disk?.owner === this) this.disk.files.crash();
    network.remove(this);
    this.browser.tabEnded(this);
  }

  reload(lastSid = this.sid): SimTab {
    this.close();
    this.#reloaded = this.#room.open(this.browser, this.link, { lastSid });
    return this.#reloaded;
  }

  /** The `wipe` fault, followed by a reload. */
  wipe(): SimTab {
    this.crash();
    if (this.disk !== null) wipeDisk(this.disk);
    return this.reload();
  }
}

function wipeDisk(disk: BrowserDisk): void {
  disk.files.wipe();
  disk.served.clear();
  disk.isWiped = true;
  disk.meta = { ...disk.meta, trustEmpty: false };
}
