/** A simulated tab: a real room session and a real server, wired together as `joinRoom` does. */

import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { parseQuorumVerifier } from '../../../src/core/config/configText.ts';
import type { ProbeEvent } from '../../../src/core/ports/probe.ts';
import { startMember } from '../../../src/core/quorum/startMember.ts';
import type { ReconfigRequest } from '../../../src/core/wire/clientRequests.ts';
import { KeeperError } from '../../../src/core/wire/errorCodes.ts';
import { sid as sidOf } from '../../../src/core/wire/ids.ts';
import { MemberList } from '../../../src/platform/browser/memberList.ts';
import { SimClock } from '../../../src/platform/sim/simClock.ts';
import type { ClaimedSeat } from '../../../src/room/membership/seats/claimSeat.ts';
import { roomConfig } from '../../../src/room/membership/roomConfig.ts';
import { getRoomRight, type RoomLink } from '../../../src/room/membership/invites/roomLink.ts';
import {
  formatMemberLines,
  formatRoomMembers,
  toRoomMembership,
} from '../../../src/room/membership/seats/roomMembership.ts';
import type { Sealer } from '../../../src/room/membership/signalling/sealing.ts';
import type { WaitReason } from '../../../src/room/membership/seats/seating.ts';
import { buildServerReport } from '../../../src/room/membership/signalling/serverReport.ts';
import { newId } from '../../../src/room/membership/signalling/signalling.ts';
import { reconfigureRoom } from '../../../src/room/control/reconfigurer.ts';
import type { RoomControl } from '../../../src/room/control/roomControl.ts';
import { RoomSession } from '../../../src/room/session/roomSession.ts';
import { loopback } from '../../../src/room/transport/loopback.ts';
import type { Pipe, PipeHandler } from '../../../src/room/transport/pipe.ts';
import { PipeNetwork } from '../../../src/room/transport/pipeNetwork.ts';
import { assessHealth, type RoomHealth } from '../../../src/ui/room/roomHealth.ts';
import type { BrowserDisk, SimBrowser } from './browser.ts';
import type { SimRoom } from './room.ts';

const TICK_MS = 500;
const WRITE_TIMEOUT_MS = 3_000;
const superCredentials = 'super:simulation';

/** Passes the text through, because encryption would take most of the time. */
const NO_SEALER = {
  seal: (text: string) => text,
  open: (text: string) => text,
} as unknown as Sealer;

export class SimTab {
  readonly id: string;
  readonly clock: SimClock;
  readonly browser: SimBrowser;
  readonly link: RoomLink;
  readonly session: RoomSession;
  seat: ClaimedSeat | null = null;
  disk: BrowserDisk | null = null;
  waitReason: WaitReason | null = null;
  refusal: string | null = null;
  /** Only directed tests give a tab one. See `control.ts`. */
  control: RoomControl | null = null;
  readonly #room: SimRoom;
  #peer: ReturnType<typeof startMember> | null = null;
  #pipes: PipeNetwork | null = null;
  #reported = '';
  #reloaded: SimTab | null = null;

  constructor(
    room: SimRoom,
    browser: SimBrowser,
    link: RoomLink,
    lastSid: number | null,
    isNewRoom: boolean,
  ) {
    const { random, network } = room;
    const clock = new SimClock(room.time);
    this.#room = room;
    this.id = newId(random);
    this.clock = clock;
    this.browser = browser;
    this.link = link;
    this.session = new RoomSession(
      this.id,
      link,
      NO_SEALER,
      {
        clock,
        random,
        memory: browser.memory(clock),
        locks: browser.locks(this),
        disks: browser.seatDisks(clock),
        makeLink: (...details) => network.makeLink(this, ...details),
        nearby: (received) => network.nearby(this, received),
        roomServer: (handler) => network.roomServer(this, handler),
      },
      {
        event: () => {},
        changed: () => this.control?.membersChanged(),
        incoming: (from, port, pipe) => this.#accept({ port, to: this.sid ?? 0, from }, pipe),
        ownsDisk: () => Promise.resolve(this.disk?.owner === this),
        unseated: () => clock.after(20, () => this.reload(null)),
        waiting: (reason) => (this.waitReason = reason),
        events: () => {},
        control: (member, text) => this.control?.received(member, text),
        linkUp: () => {},
        tabGone: () => {},
      },
    );
    const observer = link.observer || getRoomRight(link) === 'watch';
    void this.session.join({ sid: link.sid, observer, lastSid }, isNewRoom).then((result) => {
      if (!clock.alive) return;
      if (result.kind === 'seated') return this.#start(result.seat);
      this.refusal = result.reason;
      this.close();
    });
    this.#tick();
  }

  get sid(): number | null {
    return this.seat?.sid ?? null;
  }

  get isServing(): boolean {
    return this.clock.running && this.disk?.owner === this && this.#peer?.status().serving === true;
  }

  get isLeader(): boolean {
    return this.isServing && this.#peer?.status().state === 'LEADING';
  }

  /** The page that this tab shows after its reloads. */
  get latest(): SimTab {
    return this.#reloaded?.latest ?? this;
  }

  /** What the page would say. Null until the tab has a seat. */
  get health(): RoomHealth | null {
    if (this.#peer === null) return null;
    const status = this.#peer.status();
    const { roster, serverProblem: roomServerProblem } = this.session;
    const { voters, mayVote, isClosed } = roster.view;
    const list = new MemberList(Number(status.sid), this.session, { listen: () => () => {} });
    return assessHealth(
      { ...status, servers: voters.map(sidOf), stopped: null },
      list.members({ ...status, disk: 'here' }),
      mayVote,
      { isClosed, roomServerProblem, isSharingOff: this.#room.isSharingOff, wasShared: true },
    );
  }

  /** The znodes that clients have created, read from the server's memory. */
  get names(): string[] {
    return this.#room.attemptedWrites.filter((name) => this.#peer?.db.tree.getNode(`/${name}`));
  }

  toString(): string {
    const { state = this.waitReason, zxid = 0 } = this.#peer?.status() ?? {};
    return `${this.browser.name}/${this.sid ?? '-'} (history ${this.seat?.history.slice(0, 4)}, ${state}, 0x${zxid.toString(16)})`;
  }

  #accept(header: Parameters<PipeNetwork['incoming']>[0], pipe: Pipe): PipeHandler {
    if (this.#pipes !== null) return this.#pipes.incoming(header, pipe);
    pipe.close();
    return { message: () => {}, closed: () => {} };
  }

  #members(): string {
    return formatRoomMembers(this.link.servers, this.session.roster.voters.current, this.sid);
  }

  #start(seat: ClaimedSeat): void {
    const { clock } = this;
    const { sid } = seat;
    const disk = this.browser.disks.get(sid) as BrowserDisk;
    [this.seat, this.disk, this.waitReason] = [seat, disk, null];
    disk.owner = this;
    if (this.session.restoreGuard.keptZxid !== null) return;
    const unreachable = (handler: PipeHandler): Pipe => {
      clock.soon(() => handler.closed('that server is not in the room'));
      return { send: () => {}, close: () => {} };
    };
    const network = new PipeNetwork(
      sid,
      ({ to, port }, handler) => this.session.links.dial(to, port, handler) ?? unreachable(handler),
      clock,
    );
    const config = roomConfig(
      { sid, members: this.#members(), superCredentials },
      disk.meta.trustEmpty,
    );
    const probe = {
      watches: (topic: string) => topic === 'peer',
      emit: (event: ProbeEvent) => void clock.soon(() => this.#peerEvent(event)),
    };
    const world = {
      clock,
      network,
      probe,
      random: this.#room.random,
      disk: disk.files.open(clock),
    };
    const member = {
      sid: sidOf(sid),
      verifier: config.quorumVerifier ?? parseQuorumVerifier(this.#members()),
    };
    this.#pipes = network;
    this.#peer = startMember(config, member, world, { environment: [] });
    this.#room.seated(this, sid);
  }

  #peerEvent(event: ProbeEvent): void {
    if (event.type === 'membership') {
      const membership = toRoomMembership(this.link.servers, event.active);
      this.session.roster.voters.learn(membership);
      this.#room.configured(this, membership);
      if (event.next !== null)
        this.#room.factsOf(this).proposed.push(toRoomMembership(this.link.servers, event.next));
    }
    if (event.type === 'stopped' && event.cause !== 'told' && this.disk?.owner === this)
      this.#room.violations.push(`stopped: ${String(this)}: ${event.reason}`);
    if (this.session.restoreGuard.observe(event)) {
      this.#room.violations.push(`kept stopped: ${String(this)}`);
      this.#peer?.stop(() => {});
    }
    const report = this.#report();
    const summary = `${report?.state} ${report?.serving} ${report?.epoch} ${report?.hasDiverged}`;
    if (summary === this.#reported) return;
    this.#reported = summary;
    this.session.setReport(report);
    this.#room.checkServed(this);
  }

  #report() {
    return this.#peer === null ? null : buildServerReport(this.#peer.status(), 0);
  }

  #tick(): void {
    // A fenced server stops with an error, and its user reloads the page.
    if (this.disk !== null && this.disk.owner !== this) return void this.reload(null);
    const report = this.#report();
    if (!this.session.links.isMuted) this.session.tick(report);
    if (report?.state === 'LOOKING' && this.session.roster.voters.isDynamic) {
      this.#peer?.learnConfig(parseQuorumVerifier(this.#members()));
    }
    this.clock.after(TICK_MS, () => this.#tick());
  }

  #clientWorld() {
    const { clock } = this;
    const soon = clock.soon.bind(clock);
    const network = new PipeNetwork(
      0,
      (header, handler) => loopback({ soon }, handler, (pipe) => this.#accept(header, pipe)),
      clock,
    );
    return { clock, network, random: this.#room.random };
  }

  /** Resolves with whether the write was acknowledged. */
  async write(name: string): Promise<boolean> {
    const client = new ZooKeeper(this.#clientWorld(), { addresses: [`tab-${this.sid}`] });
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

  reconfigure(voters: readonly number[]) {
    const target = { version: '0', voters, removed: [] };
    const newMembers = formatMemberLines(this.link.servers, target).join(',');
    return this.lead({ joiningServers: null, leavingServers: null, newMembers, curConfigId: -1n });
  }

  /** Carries out a change of the voters, as the leader's tab does. */
  lead(request: ReconfigRequest) {
    const { servers } = this.link;
    return reconfigureRoom(
      {
        ...this.#clientWorld(),
        roster: this.session.roster,
        servers,
        sid: this.sid ?? 0,
        superCredentials,
      },
      request,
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
    if (this.disk !== null) {
      this.disk.files.wipe();
      this.disk.served.clear();
      this.disk.meta = { ...this.disk.meta, trustEmpty: false };
    }
    return this.reload();
  }
}
