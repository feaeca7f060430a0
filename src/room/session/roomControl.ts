/**
 * Sends and executes control orders (faults, reconfigurations, disconnecting a bridge) and opens or closes the room to new servers.
 * Orders travel over signalling, so they arrive even when a peer link is cut. Each is signed, addressed to one tab, and
 * executed at most once.
 */

import type { Clock } from '../../core/ports/clock.ts';
import {
  anyText,
  type Field,
  flag,
  listOf,
  matching,
  maybe,
  nullable,
  number,
  oneOf,
  tryParseJson,
  primitive,
  readOrNull,
  shape,
  variants,
  whole,
} from '../../core/wire/fieldCodec.ts';
import { Membership } from '../../events/membership.ts';
import type { Fault, MembershipCommand } from '../../core/ports/command.ts';
import type { ReconfigRequest } from '../../core/wire/clientRequests.ts';
import { ErrorCode } from '../../core/wire/errorCodes.ts';
import type { Random } from '../../core/ports/random.ts';
import { FaultError, readFault } from '../../faults/fault.ts';
import { readMembershipCommand, toReconfigRequest } from '../../faults/membershipCommand.ts';
import type { Bridge, ControlAdmin, FaultPart, RoomFault, TabFault } from '../membership/admin.ts';
import type { AdmissionSetting } from '../membership/bindings.ts';
import { ControlKey, isSignedFor, type SignedText } from '../membership/control.ts';
import type { RoomMemory } from '../membership/memory.ts';
import { seatSid, type TabId } from '../membership/messages.ts';
import type { RoomLink } from '../membership/roomLink.ts';
import type { Roster, RosterEntry } from '../membership/roster.ts';
import { formatSeatLine, membershipVersion } from '../membership/roomMembership.ts';
import { newId } from '../membership/signalling.ts';
import {
  findOlderBuild,
  NO_LEADER,
  previewVoterChange,
  type Refusal,
  UNKNOWN_OUTCOME,
  type VoterChangePreview,
  votersAfter,
} from '../membership/voterChange.ts';

/** Timeout for an answer. Even a hidden tab answers within a second. */
const ANSWER_TIMEOUT_MS = 5_000;
/** A reconfiguration may take several requests, each with a timeout in the leader's tab. */
const RECONFIG_TIMEOUT_MS = 25_000;
/** Default duration of a fault. */
const FAULT_MS = 60_000;
/** Limits on the faults that another tab reports. Both are above anything that a real tab sends. */
const MAX_FAULT_COUNT = 64;
const MAX_TEXT_LENGTH = 200;
/** Maximum duration of a fault. */
const MAX_FAULT_MS = 60 * 60_000;

export interface ControlWorld {
  readonly clock: Clock;
  readonly random: Random;
  readonly memory: RoomMemory;
  /** This tab and its server. */
  readonly tab: TabId;
  readonly sid: number;
  readonly roster: Pick<Roster, 'members' | 'sendControl' | 'voters' | 'occupiedSeats'>;
  /** Returns the leader's sid, or null if there is no leader. */
  leader(): number | null;
  /** The servers that have lost their data and not yet recovered it. */
  withoutData(): readonly number[];
  /** Resolves with null on success, or with a message for the user if the order is refused. */
  carryOut(order: FaultOrder): Promise<string | null>;
  /** Resolves with null once the change is committed. Omitted by members without a server. */
  readonly reconfigure?: (request: ReconfigRequest) => Promise<Refusal | null>;
  sessionsAt(server: number): Promise<readonly string[]>;
  /** The active faults of this tab's server. */
  ownFaults(): readonly TabFault[];
  endOwnFaults(): void;
  /** The host name, if this member is a bridge. */
  readonly bridgeHost?: string;
  changed(): void;
}

export interface FaultOrder {
  /** A line of the fault language. */
  readonly line: string;
  /** The server that sent the order. */
  readonly by: number;
  /** The fault expires after this time. */
  readonly durationMs: number;
  /** The server ids that `line` may refer to. */
  readonly servers: readonly number[];
}

/** A `reconfig` request, with its version in decimal because JSON has no 64-bit numbers. */
type EncodedReconfig = Omit<ReconfigRequest, 'curConfigId'> & { readonly curConfigId: string };

interface UnsignedOrder extends FaultOrder {
  /** If present, the other fields are unused. */
  readonly reconfig?: EncodedReconfig;
}

/** `nonce` is unique to each order, so a replayed order has no effect. */
interface Order extends UnsignedOrder {
  readonly to: TabId;
  readonly nonce: string;
}

/** A fault as sent to other tabs. It includes the remaining time, because the tabs' clocks differ. */
type ReportedFault = TabFault & { readonly leftMs: number };

type ControlMessage =
  | { readonly kind: 'order'; readonly signed: SignedText }
  | {
      readonly kind: 'answer';
      readonly nonce: string;
      readonly refusal: string | null;
      readonly code?: Refusal['code'];
    }
  | { readonly kind: 'door'; readonly signed: SignedText }
  /** The active faults of the sender's server. */
  | { readonly kind: 'faults'; readonly faults: readonly ReportedFault[] }
  /** The sender is a bridge on the machine with this name. */
  | { readonly kind: 'bridge'; readonly host: string }
  /** Requests the admission setting and the active faults. Sent by a tab that may have just started listening. */
  | { readonly kind: 'hello' };

export class RoomControl implements ControlAdmin {
  readonly #world: ControlWorld;
  readonly #room: string;
  readonly #servers: number;
  readonly #key: ControlKey | null;
  /** Nonces of executed orders. It needs no limit, since only validly signed orders add to it. */
  readonly #executedNonces = new Set<string>();
  readonly #waiting = new Map<string, (refusal: Refusal | null) => void>();
  /** By nonce. These orders have a long timeout, so they fail early if the recipient leaves. */
  readonly #reconfigRecipients = new Map<string, TabId>();
  #greeted: ReadonlySet<TabId> = new Set();
  readonly #faults = new Map<TabId, readonly TabFault[]>();
  readonly #bridges = new Map<TabId, string>();

  constructor(link: RoomLink, world: ControlWorld) {
    this.#world = world;
    this.#room = link.room;
    this.#servers = link.servers;
    this.#key = link.secret?.right === 'control' ? new ControlKey(link.secret.seed) : null;
    this.membersChanged();
  }

  get isDoorClosed(): boolean {
    return this.#world.memory.record.door?.isClosed === true;
  }

  get faults(): readonly RoomFault[] {
    const own = this.#world.ownFaults().map((fault) => ({ ...fault, server: this.#world.sid }));
    const others = [...this.#world.roster.members.values()].flatMap(({ tab, state }) => {
      const server = seatSid(state.seat);
      const faults = this.#faults.get(tab) ?? [];
      return server === null ? [] : faults.map((fault) => ({ ...fault, server }));
    });
    return [...own, ...others].sort((one, other) => one.server - other.server);
  }

  get bridges(): readonly Bridge[] {
    return [...this.#bridges].map(([tab, host]) => ({ tab, host }));
  }

  async sendAway({ tab, host }: Bridge): Promise<string | null> {
    if (this.#key === null) return NO_RIGHT;
    const order = {
      line: DISCONNECT_BRIDGE_ORDER,
      by: this.#world.sid,
      durationMs: 0,
      servers: [],
    };
    return textOf(await this.#order(`The bridge on ${host}`, tab, order));
  }

  async fault(line: string, durationMs = FAULT_MS): Promise<string | null> {
    if (this.#key === null) return NO_RIGHT;
    if (!(durationMs > 0 && durationMs <= MAX_FAULT_MS)) {
      return `A fault lasts 1 to ${MAX_FAULT_MS} ms, not ${durationMs}.`;
    }
    const tabs = this.#tabs();
    const servers = [...tabs.keys()].sort((one, other) => one - other);
    try {
      const command = readMembershipCommand(line);
      if (command !== null) return textOf(await this.#changeVoters(command));
      const fault = readFault(line, servers);
      if (fault.verb === 'wipe') this.#checkWipe(fault.servers);
      const recipients = recipientsOf(fault, servers, this.#world.leader());
      const order = { line, by: this.#world.sid, durationMs, servers };
      const ask = (sid: number): Promise<string | null> =>
        this.#order(`Server ${sid}`, tabs.get(sid) ?? null, order).then(textOf);
      const [first, ...others] = recipients;
      if (fault.verb === 'cut' && first !== undefined) {
        // Ask the leader first, so that the others never cut off an unknown client.
        const refusal = await ask(first);
        if (refusal !== null) return refusal;
        return firstRefusal(await Promise.all(others.map(ask)));
      }
      return firstRefusal(await Promise.all(recipients.map(ask)));
    } catch (error) {
      if (error instanceof FaultError) return error.message;
      throw error;
    }
  }

  preview(command: MembershipCommand): VoterChangePreview {
    const { roster } = this.#world;
    const { sids } = roster.voters;
    const after = votersAfter(this.#servers, sids, command);
    return previewVoterChange(sids, after, roster.occupiedSeats());
  }

  #changeVoters(command: MembershipCommand): Promise<Refusal | null> {
    const { current } = this.#world.roster.voters;
    const voters = votersAfter(this.#servers, current.voters, command);
    const observers = current.voters.filter((sid) => !voters.includes(sid));
    const before = { voters: current.voters, observers: [] };
    return this.reconfigure(
      toReconfigRequest(before, { voters, observers }, formatSeatLine, membershipVersion(current)),
    );
  }

  async reconfigure(request: ReconfigRequest): Promise<Refusal | null> {
    if (this.#key === null) return NO_RIGHT_REFUSAL;
    // The leader checks this too, unless it is the older build itself.
    const refusal = findOlderBuild(this.#world.roster.occupiedSeats());
    if (refusal !== null) return refusal;
    const leader = this.#world.leader();
    const tab = leader === null ? undefined : this.#tabs().get(leader);
    if (tab === undefined) return NO_LEADER;
    const reconfig = { ...request, curConfigId: String(request.curConfigId) };
    const order = { line: 'reconfig', by: this.#world.sid, durationMs: 0, servers: [], reconfig };
    return this.#order(`Server ${leader}`, tab, order);
  }

  async #carryOut(order: UnsignedOrder): Promise<Refusal | null> {
    const { reconfig } = order;
    if (reconfig === undefined) return toRefusal(await this.#world.carryOut(order));
    const request = { ...reconfig, curConfigId: BigInt(reconfig.curConfigId) };
    return this.#world.reconfigure?.(request) ?? NO_LEADER;
  }

  /** A server without data cannot vote, so the room is lost permanently unless a quorum keeps its data. */
  #checkWipe(servers: readonly number[]): void {
    const wiped = this.faults.flatMap(({ server, state }) => (state === 'empty' ? [server] : []));
    const lost = new Set([...servers, ...wiped, ...this.#world.withoutData()]);
    const membership = new Membership(this.#world.roster.voters.sids);
    const withData = membership.voters.filter((server) => !lost.has(server));
    if (membership.isQuorum(withData)) return;
    throw new FaultError(
      'More than half of the voting servers must keep their data, or the room could never elect a leader again.',
    );
  }

  endOwnFaults(): void {
    this.#world.endOwnFaults();
  }

  sessionsAt(server: number): Promise<readonly string[]> {
    return this.#world.sessionsAt(server);
  }

  /** Sends this server's current faults to the other tabs. */
  ownFaultsChanged(): void {
    for (const { tab } of this.#world.roster.members.values()) this.#sendFaults(tab);
    this.#world.changed();
  }

  /** Maps the sid of each server that is present to its tab, or to null for this tab. */
  #tabs(): ReadonlyMap<number, TabId | null> {
    const tabs = new Map<number, TabId | null>([[this.#world.sid, null]]);
    for (const { tab, state } of this.#world.roster.members.values()) {
      const sid = seatSid(state.seat);
      if (sid !== null && !tabs.has(sid)) tabs.set(sid, tab);
    }
    return tabs;
  }

  /** Resolves with null on success, or with the tab's refusal. `who` names the recipient in messages. */
  #order(who: string, to: TabId | null, order: UnsignedOrder): Promise<Refusal | null> {
    if (to === null || this.#key === null) return this.#carryOut(order);
    const nonce = newId(this.#world.random);
    const signed = this.#key.sign(JSON.stringify({ ...order, to, nonce } satisfies Order));
    this.#send(to, { kind: 'order', signed });
    if (order.reconfig === undefined) {
      return this.#answerTo(nonce, ANSWER_TIMEOUT_MS, { text: `${who} does not answer.` });
    }
    this.#reconfigRecipients.set(nonce, to);
    return this.#answerTo(nonce, RECONFIG_TIMEOUT_MS, UNKNOWN_OUTCOME);
  }

  async setDoor(isClosed: boolean): Promise<void> {
    if (this.#key === null) throw new Error(NO_RIGHT);
    const last = this.#world.memory.record.door?.number ?? 0;
    const number = Math.max(last + 1, this.#world.clock.wallTime());
    await this.#receiveAdmission(this.#key.sign(JSON.stringify({ isClosed, number })));
  }

  received(from: RosterEntry, text: string): void {
    const message = readOrNull(messageField, tryParseJson(text));
    if (message === null) return;
    if (message.kind === 'order') this.#receiveOrder(from.tab, message.signed);
    else if (message.kind === 'door') void this.#receiveAdmission(message.signed);
    else if (message.kind === 'hello') this.#sendState(from.tab);
    else if (message.kind === 'faults') this.#receiveFaults(from.tab, message.faults);
    else if (message.kind === 'bridge') this.#receiveBridge(from.tab, message.host);
    else this.#waiting.get(message.nonce)?.(toRefusal(message.refusal, message.code));
  }

  /** Exchanges control state with newly seen tabs. */
  membersChanged(): void {
    const tabs = [...this.#world.roster.members.values()].map(({ tab }) => tab);
    const fresh = tabs.filter((tab) => !this.#greeted.has(tab));
    this.#greeted = new Set(tabs);
    for (const reports of [this.#faults, this.#bridges]) {
      for (const tab of reports.keys()) if (!this.#greeted.has(tab)) reports.delete(tab);
    }
    for (const [nonce, tab] of this.#reconfigRecipients) {
      if (!this.#greeted.has(tab)) this.#waiting.get(nonce)?.(UNKNOWN_OUTCOME);
    }
    for (const tab of fresh) {
      this.#sendState(tab);
      this.#send(tab, { kind: 'hello' });
    }
  }

  #sendState(tab: TabId): void {
    const { bridgeHost: host, memory } = this.#world;
    const { door } = memory.record;
    if (door !== undefined) this.#sendAdmission(tab, door);
    if (host !== undefined) this.#send(tab, { kind: 'bridge', host });
    this.#sendFaults(tab);
  }

  #receiveBridge(tab: TabId, host: string): void {
    this.#bridges.set(tab, host);
    this.#world.changed();
  }

  #sendFaults(tab: TabId): void {
    const nowMs = this.#world.clock.wallTime();
    const faults = this.#world.ownFaults();
    const reported = faults.map((fault) => ({ ...fault, leftMs: fault.endsAtMs - nowMs }));
    this.#send(tab, { kind: 'faults', faults: reported });
  }

  #receiveFaults(tab: TabId, faults: readonly ReportedFault[]): void {
    const nowMs = this.#world.clock.wallTime();
    this.#faults.set(
      tab,
      faults.map(({ leftMs, ...fault }) => ({ ...fault, endsAtMs: nowMs + leftMs })),
    );
    this.#world.changed();
  }

  #receiveOrder(from: TabId, signed: SignedText): void {
    const order = readOrNull(orderField, tryParseJson(signed.text));
    if (order === null || order.to !== this.#world.tab || this.#executedNonces.has(order.nonce))
      return;
    const { nonce } = order;
    if (!isSignedFor(this.#room, signed)) {
      this.#answer(from, nonce, NO_RIGHT_REFUSAL);
      return;
    }
    this.#executedNonces.add(nonce);
    void this.#carryOut(order).then((refusal) => this.#answer(from, nonce, refusal));
  }

  #answer(to: TabId, nonce: string, refusal: Refusal | null): void {
    this.#send(to, { kind: 'answer', nonce, refusal: textOf(refusal), code: refusal?.code });
  }

  #answerTo(nonce: string, timeoutMs: number, onTimeout: Refusal): Promise<Refusal | null> {
    return new Promise((resolve) => {
      const finish = (refusal: Refusal | null): void => {
        timer.cancel();
        this.#waiting.delete(nonce);
        this.#reconfigRecipients.delete(nonce);
        resolve(refusal);
      };
      const timer = this.#world.clock.after(timeoutMs, () => finish(onTimeout));
      this.#waiting.set(nonce, finish);
    });
  }

  /** Stores and forwards a signed admission setting, unless it is outdated or its signature is invalid. */
  async #receiveAdmission(signed: SignedText): Promise<void> {
    const message = readOrNull(admissionField, tryParseJson(signed.text));
    const isNewer = (door: AdmissionSetting | undefined): boolean =>
      message !== null && message.number > (door?.number ?? 0);
    if (message === null || !isNewer(this.#world.memory.record.door)) return;
    if (!isSignedFor(this.#room, signed)) return;
    const door: AdmissionSetting = { ...message, signed: JSON.stringify(signed) };
    await this.#world.memory.update((record) =>
      isNewer(record.door) ? { ...record, door } : record,
    );
    for (const { tab } of this.#world.roster.members.values()) this.#sendAdmission(tab, door);
    this.#world.changed();
  }

  #sendAdmission(tab: TabId, { signed }: AdmissionSetting): void {
    this.#world.roster.sendControl(tab, `{"kind":"door","signed":${signed}}`);
  }

  #send(tab: TabId, message: ControlMessage): void {
    this.#world.roster.sendControl(tab, JSON.stringify(message));
  }
}

/**
 * Returns the servers that must receive the order. For a client fault, the leader comes first, since it knows all
 * sessions.
 */
function recipientsOf(
  fault: Fault,
  servers: readonly number[],
  leader: number | null,
): readonly number[] {
  if ('servers' in fault) return [...new Set(fault.servers)];
  if ('server' in fault) return [fault.server];
  if ('between' in fault) return fault.between;
  if ('way' in fault) return fault.way.both ? [fault.way.from, fault.way.to] : [fault.way.to];
  if (!('client' in fault)) return servers;
  if (leader === null) {
    throw new FaultError(
      'There is no leader at the moment, and only the leader knows all sessions.',
    );
  }
  return fault.verb === 'expire' ? [leader] : [...new Set([leader, ...servers])];
}

const textOf = (refusal: Refusal | null): string | null => refusal?.text ?? null;

const toRefusal = (text: string | null, code?: number): Refusal | null =>
  text === null ? null : { text, code };

const firstRefusal = (answers: readonly (string | null)[]): string | null =>
  answers.find((refusal) => refusal !== null) ?? null;

/** The order that disconnects a bridge. */
export const DISCONNECT_BRIDGE_ORDER = 'leave';

const NO_RIGHT = 'This tab’s link does not let it control the room.';
const NO_RIGHT_REFUSAL: Refusal = { code: ErrorCode.NoAuth, text: NO_RIGHT };

const signedField = shape<SignedText>({ text: anyText, key: anyText, signature: anyText });

/** Text that is only displayed, so it is truncated instead of rejected. */
const displayText: Field<string> = {
  write: anyText.write,
  read: (json) => anyText.read(json).slice(0, MAX_TEXT_LENGTH),
};

const FAULT_PART = /^(life|sleep|disk|clock|(from|link) \d{1,3}|session 0x[\da-f]{1,16})$/;

const faultField = shape<ReportedFault>({
  part: primitive(
    'a fault part',
    (json): json is FaultPart => typeof json === 'string' && FAULT_PART.test(json),
  ),
  state: oneOf('slow', 'full', 'empty', 'held', 'broken'),
  text: displayText,
  by: number,
  endsAtMs: number,
  leftMs: number,
});

const messageField = variants<'kind', ControlMessage>('kind', {
  order: { signed: signedField },
  answer: { nonce: anyText, refusal: nullable(anyText), code: maybe(number) },
  door: { signed: signedField },
  faults: { faults: listOf(faultField, MAX_FAULT_COUNT) },
  bridge: { host: displayText },
  hello: {},
});

const orderField = shape<Order>({
  to: anyText,
  nonce: anyText,
  by: number,
  line: anyText,
  durationMs: number,
  servers: listOf(number, Infinity),
  reconfig: maybe(
    shape<EncodedReconfig>({
      joiningServers: nullable(anyText),
      leavingServers: nullable(anyText),
      newMembers: nullable(anyText),
      curConfigId: matching(/^-?\d{1,20}$/),
    }),
  ),
});

const admissionField = shape<Pick<AdmissionSetting, 'isClosed' | 'number'>>({
  isClosed: flag,
  number: whole,
});
