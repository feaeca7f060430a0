/**
 * Chooses the sid for a tab that becomes a server. It tries the candidates in order of preference until no tab in the
 * room objects to one and, if the browser has Web Locks, it holds the lock on that sid. Uses no DOM APIs.
 */

import type { Binding, RoomRecord } from './bindings.ts';
import { bindDisk, setHeldDisk } from './bindings.ts';
import type { Claim, DenyReason, DiskId, TabId } from './messages.ts';
import type { RoomMemory } from './memory.ts';
import { refusalText } from './refusals.ts';
import type { RosterEntry, Roster, Verdict } from './roster.ts';
import { allSids, observerSids } from './seats.ts';

/** The seat that this tab's invite link requests, and the seat that the tab had before a reload. */
export interface SeatRequest {
  readonly sid: number | null;
  readonly observer: boolean;
  /** This tab's sid before a reload. */
  readonly lastSid: number | null;
}

/** The browser's lock on one sid of the room. */
export interface SeatLock {
  /** False if the browser has no Web Locks. Only the other tabs' verdicts then protect the sid. */
  readonly real: boolean;
  release(): void;
}

export interface SeatWorld {
  /**
   * Locks the sid. Returns null if another tab of this browser holds the lock. With `shouldWait`, it waits briefly for
   * an unloading page to release it.
   */
  lock(sid: number, shouldWait: boolean): Promise<SeatLock | null>;
  /** The disk that this browser has for the sid, or null. */
  existingDisk(sid: number): Promise<DiskId | null>;
  newDisk(): DiskId;
}

export interface ClaimedSeat {
  readonly sid: number;
  readonly diskId: DiskId;
  readonly generation: number;
  /** The disk is empty. */
  readonly fresh: boolean;
  /**
   * The disk is empty and the sid was never used, so the server may vote immediately. Any other empty disk must be
   * synchronized first.
   */
  readonly isNewServer: boolean;
  readonly lock: SeatLock;
}

export type ClaimResult =
  | { readonly kind: 'seated'; readonly seat: ClaimedSeat }
  /** `reason` tells the user what went wrong and what to do. */
  | { readonly kind: 'refused'; readonly reason: string };

/**
 * Time for the other tabs to object. Frozen tabs never answer, so silence counts as agreement.
 */
const VERDICT_TIMEOUT_MS = 700;
/**
 * How long a tab without a disk waits for objections. Other tabs may be loading too and about to claim the same seat,
 * and a seat taken by two browsers can become unusable for both.
 */
export const NEWCOMER_WAIT_MS = 4_000;
/** Maximum passes over the candidates. Contested seats may become free as rival tabs settle on others. */
const MAX_ROUND_COUNT = 5;
const ROUND_PAUSE_MS = 150;

export async function claimSeat(
  roster: Roster,
  memory: RoomMemory,
  servers: number,
  request: SeatRequest,
  world: SeatWorld,
): Promise<ClaimResult> {
  const claimer = new Claimer(roster, memory, servers, request, world);
  for (let round = 0; round < MAX_ROUND_COUNT; round++) {
    const outcome = await claimer.tryAll();
    if (outcome.seat !== null) return { kind: 'seated', seat: outcome.seat };
    if (!outcome.contested) break;
    await roster.when(() => false, ROUND_PAUSE_MS);
  }
  return { kind: 'refused', reason: refusalText(claimer.lastDenial, request, servers) };
}

/**
 * Returns the sids to try, in order. If the invite link names a sid, that is the only one. Otherwise the tab's previous
 * seat comes first, then seats with data in this browser, then the rest.
 */
function candidates(
  request: SeatRequest,
  memory: RoomMemory,
  servers: number,
  voters: readonly number[],
): number[] {
  if (request.sid !== null) return [request.sid];
  const held = Object.keys(memory.record.held).map(Number);
  const observers = observerSids(servers).filter((sid) => !voters.includes(sid));
  const all = request.observer ? observers : allSids(servers);
  const known = all.filter((sid) => held.includes(sid));
  // A free voter's seat comes before an observer's seat for which this browser has data.
  const order = [
    ...(request.lastSid === null ? [] : [request.lastSid]),
    ...known.filter((sid) => voters.includes(sid)),
    ...(request.observer ? [] : voters),
    ...known,
    ...observers,
  ];
  return [...new Set(order)].filter((sid) => all.includes(sid));
}

/** Denials that apply to every seat. */
const FINAL_DENIALS: ReadonlySet<DenyReason> = new Set(['servers', 'rights', 'closed']);

class Claimer {
  readonly #roster: Roster;
  readonly #memory: RoomMemory;
  readonly #servers: number;
  readonly #request: SeatRequest;
  readonly #world: SeatWorld;
  #number = 0;
  lastDenial: DenyReason = 'held';

  constructor(
    roster: Roster,
    memory: RoomMemory,
    servers: number,
    request: SeatRequest,
    world: SeatWorld,
  ) {
    this.#roster = roster;
    this.#memory = memory;
    this.#servers = servers;
    this.#request = request;
    this.#world = world;
  }

  async tryAll(): Promise<{ seat: ClaimedSeat | null; contested: boolean }> {
    let contested = false;
    const { sids: voters } = this.#roster.voters;
    for (const sid of candidates(this.#request, this.#memory, this.#servers, voters)) {
      const result = await this.#try(sid);
      if (typeof result !== 'string') return { seat: result, contested };
      this.lastDenial = result;
      if (FINAL_DENIALS.has(result)) return { seat: null, contested: false };
      contested ||= result === 'claimed';
    }
    return { seat: null, contested };
  }

  async #try(sid: number): Promise<ClaimedSeat | DenyReason> {
    const existing = await this.#world.existingDisk(sid);
    const diskId = existing ?? this.#reservedDisk(sid) ?? this.#world.newDisk();
    const takeover = this.#request.sid === sid;
    const mayHave = ({ bindings }: RoomRecord): boolean =>
      takeover || (bindings[sid]?.diskId ?? diskId) === diskId;
    if (!mayHave(this.#memory.record)) return 'bound';
    const occupant = this.#roster.occupantOf(sid);
    if (occupant !== null && !mayTry(occupant, diskId, takeover)) {
      return occupant.state.seat.kind === 'holding' ? 'held' : 'claimed';
    }
    const lock = await this.#world.lock(sid, takeover || sid === this.#request.lastSid);
    if (lock === null) return 'held';

    const fresh = existing === null;
    this.#roster.setSeat({ kind: 'claiming', sid, diskId });
    const claim = { number: ++this.#number, sid, diskId, fresh, takeover, locked: lock.real };
    const { denied, bound } = await this.#collectVerdicts(claim);
    const generation = generationOf(diskId, bound);
    // A tab that did not receive our claim may have taken this seat in the meantime.
    const take = (record: RoomRecord): RoomRecord =>
      mayHave(record) ? withSeat(record, sid, { diskId, generation }) : record;
    if (denied !== null || !mayHave(await this.#memory.update(take))) {
      this.#roster.setSeat({ kind: 'none' });
      lock.release();
      return denied ?? 'held';
    }
    this.#roster.setSeat({ kind: 'holding', sid, diskId, generation });
    // Only a running server can be promoted, so its seat has had data.
    const wasPromoted = sid > this.#servers && this.#roster.voters.has(sid);
    // If the room already knows this empty disk, its id was reserved but the disk was never created.
    const isNewServer = fresh && !wasPromoted && (bound === null || bound.diskId === diskId);
    return { sid, diskId, generation, fresh, isNewServer, lock };
  }

  /**
   * If a page reloads before its server has created the disk, the seat is bound to a disk that does not exist. Unless
   * another server has linked to it, no data can be lost, so this tab reuses the reserved disk id.
   */
  #reservedDisk(sid: number): DiskId | null {
    const held = this.#memory.record.held[sid];
    return held === undefined || held.accepted ? null : held.diskId;
  }

  /** Sends the claim to all tabs. Returns the first denial, and the newest disk that any tab knows for the sid. */
  async #collectVerdicts(
    claim: Claim,
  ): Promise<{ denied: DenyReason | null; bound: Binding | null }> {
    const waiting = new Set<TabId>();
    let denied: DenyReason | null = null;
    let bound: Binding | null = this.#memory.record.bindings[claim.sid] ?? null;
    const asked = this.#roster.sendClaim(claim, (verdict: Verdict) => {
      if (verdict.number !== claim.number) return;
      waiting.delete(verdict.from);
      denied ??= verdict.denied;
      bound = newest(bound, verdict.bound);
    });
    for (const tab of asked) waiting.add(tab);
    const settled = () => {
      for (const tab of waiting) if (!this.#roster.members.has(tab)) waiting.delete(tab);
      return denied !== null || waiting.size === 0;
    };
    await this.#roster.when(settled, claim.fresh ? NEWCOMER_WAIT_MS : VERDICT_TIMEOUT_MS);
    this.#roster.endClaim();
    return { denied, bound };
  }
}

const withSeat = (record: RoomRecord, sid: number, disk: Binding): RoomRecord =>
  setHeldDisk(bindDisk(record, sid, disk), sid, {
    diskId: disk.diskId,
    accepted: record.held[sid]?.accepted ?? false,
  });

function newest(one: Binding | null, other: Binding | null): Binding | null {
  if (one === null || other === null) return one ?? other;
  return other.generation > one.generation ? other : one;
}

function generationOf(diskId: DiskId, bound: Binding | null): number {
  if (bound === null) return 1;
  return bound.diskId === diskId ? bound.generation : bound.generation + 1;
}

/** Whether a claim to an occupied seat can succeed at all. The verdicts decide whether it does. */
function mayTry(occupant: RosterEntry, diskId: DiskId, takeover: boolean): boolean {
  const { seat } = occupant.state;
  return seat.kind === 'holding' && (seat.diskId === diskId || takeover);
}
