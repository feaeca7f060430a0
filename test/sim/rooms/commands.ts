/** One seed of a room whose two hosts give commands, while signalling fails, clocks differ, and tabs stall and reload. */

import { isNewerMembership } from '../../../src/room/membership/seats/roomMembership.ts';
import { majorityOf } from '../../../src/events/recording/membership.ts';
import { HEALTHY } from '../../../src/faults/serverCondition.ts';
import { SimRandom } from '../../../src/platform/sim/simRandom.ts';
import { REPEAT_MS } from '../../../src/room/control/deadlines.ts';
import { CommandModel, type GivenCommand } from './commandModel.ts';
import { SimRoom } from './room.ts';
import type { RoomRun } from './run.ts';
import type { SimTab } from './tab.ts';

const ROUND_COUNT = 4;
/** Long enough for the members to find each other again, and to pass on what one of them has missed. */
const CATCH_UP_MS = 2_000;
/** Longer than any order, and than any election. */
const LIMIT_MS = 90_000;
const SKEWS_MS = [0, 0, 300, -300, 5_000, -5_000, 600_000, -7_200_000];
const TROUBLES = ['outage', 'outage', 'outage', 'offline', 'delay', 'stall', 'reload'];

type Process = 'running' | 'frozen' | 'down';

const PROCESS_AFTER = {
  start: 'running',
  thaw: 'running',
  freeze: 'frozen',
  powerOff: 'frozen',
  stop: 'down',
  crash: 'down',
  wipe: 'down',
} as const satisfies Record<string, Process>;
const VERBS = Object.keys(PROCESS_AFTER) as (keyof typeof PROCESS_AFTER)[];

class Server {
  tab: SimTab;
  readonly sid: number;
  process = new CommandModel<Process>('running');
  readonly disk = new CommandModel<string>('normal');

  constructor(tab: SimTab) {
    this.tab = tab;
    this.sid = tab.seated.sid;
  }

  /** Read from the host of its server, not from what the member believes. */
  get state(): Process {
    const { host } = this.tab.server;
    if (host.condition.isFrozen) return 'frozen';
    return host.instance === null ? 'down' : 'running';
  }
}

class CommandRun {
  readonly steps: string[] = [];
  readonly #room: SimRoom;
  readonly #plan: SimRandom;
  readonly #servers: readonly Server[];
  readonly #hosts: readonly [Server, Server];
  /** Most commands and troubles concern this server, so that they meet. */
  readonly #target: Server;
  /** The commands of this round. `isShared`: it also succeeds without a server that is away. */
  #given: { command: GivenCommand; tab: SimTab; isShared: boolean; isAnswered: boolean }[] = [];
  /** When this round's last trouble ends; null if it had none. */
  #calmMs: number | null = null;
  #hasReloaded = false;

  constructor(room: SimRoom, plan: SimRandom) {
    this.#room = room;
    this.#plan = plan;
    this.#servers = room.tabs.map((tab) => new Server(tab));
    const first = plan.pick(this.#servers);
    this.#hosts = [first, plan.pick(this.#servers.filter((other) => other !== first))];
    this.#target = plan.pick(this.#servers);
    room.onWiped = () => this.#checkMajority();
  }

  async playRound(): Promise<void> {
    const [room, plan] = [this.#room, this.#plan];
    for (let count = plan.integer(3, 8); count > 0; count--) {
      const server = plan.chance(0.7) ? this.#target : plan.pick(this.#servers);
      if (plan.chance(0.3)) this.#trouble(server);
      else this.#giveRandom(this.#hosts[plan.chance(0.7) ? 0 : 1], server);
      await room.run(plan.between(0, plan.pick([5, 200, 1_000, 1_000, 4_000])));
      const serving = room.tabs.filter(({ isServing }) => isServing);
      if (serving.length > 0 && plan.chance(0.3)) void room.write(plan.pick(serving));
    }
    await this.#settle();
    this.#check();
  }

  /** Any tab wipes any server, while any tab is in trouble. */
  async playWipes(): Promise<void> {
    const plan = this.#plan;
    for (let count = plan.integer(4, 10); count > 0; count--) {
      const [host, server] = [plan.pick(this.#servers), plan.pick(this.#servers)];
      if (plan.chance(0.4)) this.#trouble(server, ['stall', 'stall', 'reload', ...TROUBLES]);
      else if (host.tab.member !== null && host.tab.clock.running) {
        const durationMs = plan.pick([1_000, 600_000]);
        server.process.expect(this.#give(host, `wipe ${server.sid}`, durationMs, false), 'down');
      }
      await this.#room.run(plan.between(0, plan.pick([5, 5, 200, 1_000, 12_000])));
    }
    await this.#settle();
    this.#check();
  }

  /** Wipes meet changes of the voters, which a held link often keeps unfinished. */
  async playVoterChanges(): Promise<void> {
    const [room, plan] = [this.#room, this.#plan];
    const give = (line: string, isShared: boolean): GivenCommand =>
      this.#give(plan.pick(this.#servers), line, 600_000, isShared);
    const leader = this.#servers.find(({ tab }) => tab.isLeader) ?? this.#target;
    const others = plan.shuffle(this.#servers.filter((server) => server !== leader));
    for (const { sid } of others.slice(0, plan.integer(0, 2)))
      give(`hold ${leader.sid} > ${sid}`, true);
    for (let count = plan.integer(3, 6); count > 0; count--) {
      const server = plan.pick(this.#servers);
      const { voters } = room.factsOf(server.tab).membership;
      const verb = plan.pick(['change', 'change', 'change', 'wipe', 'wipe', 'wipe', 'crash']);
      if (verb !== 'change') server.process.expect(give(`${verb} ${server.sid}`, false), 'down');
      else give(`${voters.includes(server.sid) ? 'demote' : 'promote'} ${server.sid}`, false);
      await room.run(plan.between(0, plan.pick([5, 50, 200, 1_000, 4_000])));
    }
    await this.#settle();
    this.#check();
  }

  /** Checks the voters, and those of each change that a running server has logged. */
  #checkMajority(): void {
    const { membership, proposed } = this.#room.factsOf(this.#target.tab);
    // A server that is held back can still have a change pending that later changes have replaced.
    const open = proposed.filter((next) => isNewerMembership(next, membership));
    const nextVoters = open
      .map(({ voters }) => voters)
      .filter((voters) =>
        this.#servers.some(({ tab }) => tab.nextVoters?.join() === voters.join()),
      );
    for (const voters of [membership.voters, ...nextVoters]) {
      const withData = this.#servers.filter(
        ({ sid, tab }) => voters.includes(sid) && tab.browser.disks.get(sid)?.isWiped !== true,
      );
      if (withData.length >= majorityOf(voters.length)) continue;
      this.#room.violations.push(
        `wiped: only ${withData.length} of the voters ${voters.join()} have their data`,
      );
    }
  }

  /** A Heal in a calm room ends every fault, and the room then serves every acknowledged write. */
  async heal(): Promise<void> {
    const room = this.#room;
    const command = this.#giveHeal(this.#plan.pick(this.#hosts));
    await this.#settle();
    if (command.outcome !== 'confirmed') room.violations.push('heal: it was not confirmed');
    this.#check();
    for (const { tab } of this.#servers) {
      const isHealthy = JSON.stringify(tab.server.host.condition) === JSON.stringify(HEALTHY);
      if (!isHealthy || tab.seated.control.faults.length > 0)
        room.violations.push(`heal: ${String(tab)} still has or shows a fault`);
    }
    const { acknowledged } = room.factsOf(this.#target.tab);
    const hasAll = ({ isServing, names }: SimTab): boolean =>
      isServing && acknowledged.every((name) => names.includes(name));
    if (!(await room.until(() => room.tabs.every(hasAll), LIMIT_MS)))
      room.violations.push('heal: the room does not serve every acknowledged write');
    this.#note(`at the end: ${room.tabs.join(', ')}`);
  }

  #giveRandom(host: Server, server: Server): void {
    if (host.tab.member === null || !host.tab.clock.running) return;
    const plan = this.#plan;
    const { sid } = server;
    const durationMs = plan.pick([3_000, 15_000, 600_000, 600_000, 600_000]);
    const kind = plan.pick(['heal', 'heal', 'process', 'process', 'process', 'disk', 'other']);
    if (kind === 'heal') this.#giveHeal(host);
    else if (kind === 'process') {
      const verb = plan.pick(VERBS);
      const command = this.#give(host, `${verb} ${sid}`, durationMs, false);
      server.process.expect(command, PROCESS_AFTER[verb]);
    } else if (kind === 'disk') {
      const state = plan.pick(['slow', 'normal']);
      server.disk.expect(this.#give(host, `disk ${sid} ${state}`, durationMs, true), state);
    } else {
      const { sid: other } = plan.pick(this.#servers.filter((each) => each !== server));
      const lines = ['partition A | B', 'hold A > B', 'slow A B 300', 'break A B', 'clock A +9000'];
      const line = plan.pick(lines).replace('A', `${sid}`).replace('B', `${other}`);
      this.#give(host, line, durationMs, true);
    }
  }

  #giveHeal(host: Server): GivenCommand {
    const command = this.#give(host, 'heal', 60_000, true);
    for (const { process, disk } of this.#servers) {
      process.expect(command, 'running');
      disk.expect(command, 'normal');
    }
    return command;
  }

  #give({ tab, sid }: Server, line: string, durationMs: number, isShared: boolean): GivenCommand {
    const { time } = this.#room;
    const given = { line, host: tab, givenMs: time.nowMs, durationMs };
    const command: GivenCommand = { ...given, outcome: 'unknown', settledMs: Infinity };
    const entry = { command, tab, isShared, isAnswered: false };
    this.#given.push(entry);
    this.#note(`host ${sid}: ${line} for ${durationMs} ms`);
    void tab.seated.control.fault(line, durationMs).then((answer) => {
      this.#note(`host ${sid}: ${line}: ${answer ?? 'confirmed'}`);
      entry.isAnswered = true;
      if (answer?.includes('outcome is unknown') === true) return;
      command.outcome = answer === null ? 'confirmed' : 'refused';
      // Until the other host has heard of a shared command, its own cross it, and the wall clocks decide.
      const heardMs = this.#hosts.reduce(
        (ms, host) => ms + host.tab.browser.latencyMs,
        given.givenMs,
      );
      if (!isShared) command.settledMs = time.nowMs;
      else if (this.#calmMs === null) command.settledMs = Math.max(time.nowMs, heardMs);
    });
    return command;
  }

  #trouble(server: Server, kinds = TROUBLES): void {
    const { network, time } = this.#room;
    const { browser, clock } = server.tab;
    const kind = this.#plan.pick(kinds);
    // It may hold up a confirmed command that is still on its way to the other host.
    for (const { command } of this.#given)
      if (command.settledMs > time.nowMs) command.settledMs = Infinity;
    const durationMs = this.#plan.between(100, this.#plan.pick([600, 600, 3_000, 15_000]));
    const until = (end: () => void): void => void time.schedule(durationMs, end);
    this.#calmMs = Math.max(
      this.#calmMs ?? 0,
      time.nowMs + durationMs * (kind === 'delay' ? 2 : 1),
    );
    this.#note(`${kind} of server ${server.sid} for ${Math.round(durationMs)} ms`);
    if (kind === 'outage' || kind === 'offline') {
      network.setConnection(browser, kind === 'outage' ? 'noSignalling' : 'offline');
      until(() => network.setConnection(browser, 'online'));
    } else if (kind === 'delay') {
      browser.signallingDelayMs += durationMs;
      until(() => (browser.signallingDelayMs = 0));
    } else if (kind === 'stall') {
      clock.freeze();
      until(() => clock.thaw());
    } else if (!this.#hasReloaded) {
      // With one reload in each round, some member always remembers the shared faults of earlier rounds.
      this.#hasReloaded = true;
      server.tab = server.tab.reload();
      server.process = new CommandModel<Process>('running');
    }
  }

  /** Waits until the troubles are over and no command is under way. */
  async #settle(): Promise<void> {
    const room = this.#room;
    const isCalm = (): boolean =>
      room.time.nowMs >= (this.#calmMs ?? 0) &&
      this.#servers.every(({ tab }) => tab.member !== null) &&
      this.#given.every(({ tab, isAnswered }) => isAnswered || !tab.clock.alive);
    if (!(await room.until(isCalm, LIMIT_MS))) room.violations.push('stuck: a command or a reload');
    await room.run(CATCH_UP_MS);
    // A wipe whose sender has given up or reloaded may still be waiting for answers.
    if (
      this.#given.some(
        ({ command }) => command.line.startsWith('wipe') && command.outcome === 'unknown',
      )
    )
      await room.run(REPEAT_MS);
    for (const { command, tab, isShared } of this.#given) {
      // A shared command is lost with the only tabs that knew it, and a new tab may number its own too low.
      const mayBeUnheard = command.settledMs === Infinity || !tab.clock.alive;
      if (isShared && this.#hasReloaded && mayBeUnheard) command.outcome = 'unknown';
      command.settledMs = Math.min(command.settledMs, room.time.nowMs);
    }
    [this.#given, this.#calmMs, this.#hasReloaded] = [[], null, false];
    await room.run(200);
  }

  #check(): void {
    const { time, violations } = this.#room;
    for (const { tab, sid, state, process, disk } of this.#servers) {
      const diskState = tab.server.host.condition.disk;
      const [ofProcess, ofDisk] = [
        process.check(state, time.nowMs),
        disk.check(diskState, time.nowMs),
      ];
      if (ofProcess !== null)
        violations.push(`undone: server ${sid} is ${state} after ${ofProcess}`);
      if (ofDisk !== null) violations.push(`undone: disk ${sid} is ${diskState} after ${ofDisk}`);
    }
    this.#note(`checked: ${this.#servers.map(({ state }) => state).join(', ')}`);
  }

  #note(text: string): void {
    this.steps.push(`${(this.#room.time.nowMs / 1000).toFixed(2)} s: ${text}`);
  }
}

export async function runCommands(seed: number): Promise<RoomRun> {
  const plan = new SimRandom(seed, 'commands');
  const room = new SimRoom(seed, seed % 8 === 0 ? 5 : 3, 'control');
  room.network.hasFallbacks = true;
  // The voters and an observer.
  while (room.tabs.length <= room.link.servers) {
    const browser = room.addBrowser();
    browser.clockSettings.wallOffsetMs = plan.pick(SKEWS_MS);
    browser.blocksWebRtc = seed % 5 === 0 && room.tabs.length % 2 === 0;
    const tab = room.open(browser);
    await room.until(() => tab.member !== null, LIMIT_MS);
  }
  await room.until(() => room.tabs.every(({ isServing }) => isServing), LIMIT_MS);
  const run = new CommandRun(room, plan);
  for (let round = 0; round < ROUND_COUNT && room.violations.length === 0; round++)
    await run.playRound();
  if (room.violations.length === 0) await run.playWipes();
  if (room.violations.length === 0) await run.heal();
  if (room.violations.length === 0) await run.playVoterChanges();
  if (room.violations.length === 0) await run.heal();
  const acknowledgedCount = [...room.histories.values()].flatMap(
    (each) => each.acknowledged,
  ).length;
  return { violations: room.violations, steps: run.steps, acknowledgedCount, recoveredCount: 1 };
}
