/**
 * Keeps the room's network, disk and clock faults in memory, and passes their signed commands on to every member that
 * arrives. It runs before a tab has a seat, so a server starts under the faults that name it.
 */

import type { Clock, Timer } from '../../core/ports/clock.ts';
import { readOrNull, tryParseJson } from '../../core/wire/fieldCodec.ts';
import { readFault } from '../../faults/fault.ts';
import { getClockOffsetMs } from '../../faults/faultState.ts';
import { isSignedFor, type SignedText } from '../membership/invites/control.ts';
import type { Roster, RosterEntry } from '../membership/seats/roster.ts';
import { isSeated, type TabId } from '../membership/signalling/messages.ts';
import {
  type FaultCommand,
  faultCommandField,
  type FaultOrder,
  type PassedFault,
  passedFaultField,
} from './controlMessages.ts';
import {
  compactCommands,
  type FaultInForce,
  findFaultsInForce,
  type KnownCommand,
  readLastingFault,
} from './faultCommands.ts';

/** The longest duration of a fault. A command is kept this long, since until then it may have ended an earlier one. */
export const MAX_FAULT_MS = 60 * 60_000;
/** How far two members' wall clocks may differ before a fault that a viewer passes on ends early. */
const CLOCK_TOLERANCE_MS = 60_000;

/** `signed` is null for an older version's order that this member has no right to sign. It is not passed on. */
type StoredCommand = KnownCommand & { readonly signed: SignedText | null };

type Members = Pick<
  Roster,
  'tab' | 'seat' | 'members' | 'voters' | 'ledger' | 'mayVote' | 'sendControl'
>;

export class SharedFaults {
  readonly #room: string;
  readonly #roster: Members;
  readonly #clock: Clock;
  readonly #listeners = new Set<() => void>();
  /** How each member was connected when it was last sent the commands. */
  readonly #greeted = new WeakMap<RosterEntry, string>();
  #commands: readonly StoredCommand[] = [];
  #inForce: readonly FaultInForce[] = [];
  #lastNumber = 0;
  #seatsText = '';
  #timer: Timer | null = null;

  constructor(room: string, roster: Members, clock: Clock) {
    this.#room = room;
    this.#roster = roster;
    this.#clock = clock;
  }

  /** The faults of all servers, including those whose tab is closed. */
  get inForce(): readonly FaultInForce[] {
    return this.#inForce;
  }

  /** The servers that a fault can name: the voters, and every observer that has been here. */
  get servers(): readonly number[] {
    const { voters, ledger } = this.#roster;
    const bound = Object.keys(ledger.bindings).map(Number);
    const all = new Set([...voters.sids, ...bound, ...this.#presentDisks().keys()]);
    return [...all].sort((one, other) => one - other);
  }

  /** Whether the server votes or is present. A partition also covers past visitors, but nobody wants them listed. */
  isOfInterest(sid: number): boolean {
    return this.#roster.voters.has(sid) || this.#presentDisks().has(sid);
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener);
  }

  /** Makes a command that comes after all known ones. It has no effect until it is added. */
  prepare({ line, by, durationMs, isTimed, servers }: FaultOrder): FaultCommand {
    const { tab, voters } = this.#roster;
    const fault = readFault(line, servers);
    const state = { servers, active: this.#inForce.map((each) => each.fault) };
    const clockOffsetMs = fault.verb === 'clock' ? getClockOffsetMs(state, fault.server) : 0;
    const diskOf = this.#diskLookup();
    const observers = servers.flatMap((sid) => {
      const diskId = diskOf(sid);
      return voters.has(sid) || diskId === undefined ? [] : [{ sid, diskId }];
    });
    const number = Math.max(this.#lastNumber + 1, Math.floor(this.#clock.wallTime()));
    this.#lastNumber = number;
    return { line, by, durationMs, isTimed, servers, tab, number, observers, clockOffsetMs };
  }

  /** Adds a command that was given just now. The caller has checked the right to give it. */
  add(command: FaultCommand, signed: SignedText | null): void {
    if (this.#find(command) === undefined) this.#store(command, signed, 0, []);
  }

  /** Sends a known command to every member. */
  announce(command: FaultCommand): void {
    const known = this.#find(command);
    if (known !== undefined) for (const tab of this.#roster.members.keys()) this.#send(tab, known);
  }

  /** Ends the faults of this member's own server, which needs no right. */
  healOwn(sid: number): void {
    const own = this.#inForce.filter(({ fault }) => fault.server === sid);
    for (const command of new Set(own.map((each) => each.command))) {
      this.#markHealed(command, [sid]);
      this.announce(command);
    }
  }

  /** Handles a control message. Returns false if it is about something else. */
  received(from: RosterEntry, text: string): boolean {
    const passed = readOrNull(passedFaultField, tryParseJson(text));
    if (passed === null) return false;
    const { signed, ageMs, healedBy } = passed;
    const command = readOrNull(faultCommandField, tryParseJson(signed.text));
    if (command === null) return true;
    // The age and `healedBy` are not signed. A viewer must neither revive an old fault nor heal another server.
    const { seat } = from.state;
    const isTrusted = isSeated(seat) && this.#roster.mayVote(from);
    if (this.#find(command) !== undefined) {
      const isOwn = (sid: number): boolean => from.admitted && isSeated(seat) && seat.sid === sid;
      this.#markHealed(command, isTrusted ? healedBy : healedBy.filter(isOwn));
    } else if (isSignedFor(this.#room, signed)) {
      const minAgeMs = isTrusted ? 0 : this.#clock.wallTime() - command.number - CLOCK_TOLERANCE_MS;
      this.#store(command, signed, Math.max(0, ageMs, minAgeMs), healedBy);
    }
    return true;
  }

  /** Sends the commands to each member that is new, or that may have missed some while its signalling was down. */
  membersChanged(): void {
    if (this.#commands.length === 0) return;
    for (const member of this.#roster.members.values()) {
      const connection = `${member.reach.size} ${member.admitted} ${member.isForeign}`;
      if (this.#greeted.get(member) === connection) continue;
      this.#greeted.set(member, connection);
      if (member.isForeign) continue;
      // Newest first, so that a fault that has been ended is never in force in between.
      for (const command of [...this.#commands].reverse()) this.#send(member.tab, command);
    }
    const seatsText = [...this.#presentDisks()].join();
    if (seatsText === this.#seatsText) return;
    this.#seatsText = seatsText;
    this.#update();
  }

  close(): void {
    this.#timer?.cancel();
    this.#listeners.clear();
    this.#commands = [];
  }

  #find({ tab, number }: FaultCommand): StoredCommand | undefined {
    return this.#commands.find((known) => known.tab === tab && known.number === number);
  }

  #store(
    command: FaultCommand,
    signed: SignedText | null,
    ageMs: number,
    healedBy: readonly number[],
  ): void {
    const fault = readLastingFault(command);
    if (fault === null) return;
    this.#lastNumber = Math.max(this.#lastNumber, command.number);
    const givenAtMs = this.#clock.wallTime() - ageMs;
    const added = { ...command, signed, fault, givenAtMs, healedBy };
    this.#commands = compactCommands([...this.#commands, added]);
    this.#update();
  }

  #markHealed(command: FaultCommand, servers: readonly number[]): void {
    const known = this.#find(command);
    if (known === undefined || servers.every((sid) => known.healedBy.includes(sid))) return;
    const healed = { ...known, healedBy: [...new Set([...known.healedBy, ...servers])] };
    this.#commands = this.#commands.map((each) => (each === known ? healed : each));
    this.#update();
  }

  #send(tab: TabId, { signed, givenAtMs, healedBy }: StoredCommand): void {
    if (signed === null) return;
    const ageMs = this.#clock.wallTime() - givenAtMs;
    const passed: PassedFault = { kind: 'fault', signed, ageMs, healedBy };
    this.#roster.sendControl(tab, JSON.stringify(passed));
  }

  #update(): void {
    const nowMs = this.#clock.wallTime();
    const present = [...this.#presentDisks().keys()];
    this.#commands = this.#commands.filter(({ givenAtMs }) => nowMs - givenAtMs < MAX_FAULT_MS);
    const hadFaults = this.#inForce.length > 0;
    this.#inForce = findFaultsInForce(this.#commands, nowMs, present, this.#diskLookup());
    this.#timer?.cancel();
    if (this.#inForce.length > 0) {
      const nextEndMs = Math.min(...this.#inForce.map(({ endsAtMs }) => endsAtMs));
      this.#timer = this.#clock.after(nextEndMs - nowMs, () => this.#update());
    } else if (!hadFaults) return;
    for (const listener of this.#listeners) listener();
  }

  #diskLookup(): (sid: number) => string | undefined {
    const present = this.#presentDisks();
    return (sid) => present.get(sid) ?? this.#roster.ledger.bindings[sid]?.diskId;
  }

  #presentDisks(): ReadonlyMap<number, string> {
    const others = [...this.#roster.members.values()].filter(({ admitted }) => admitted);
    const seats = [...others.map(({ state }) => state.seat), this.#roster.seat];
    return new Map(seats.filter(isSeated).map(({ sid, diskId }) => [sid, diskId]));
  }
}
