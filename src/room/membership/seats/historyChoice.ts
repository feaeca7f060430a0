/** Decides which history this browser belongs to. It leaves one by itself only if none of its disks has data. */

import { majorityOf } from '../../../events/membership.ts';
import { heldSids, type RoomRecord } from './bindings.ts';
import { acceptDisk, type SeatWorld } from './claimSeat.ts';
import { compareHistories, historyIdOf, isBlank, LEGACY_HISTORY } from './history.ts';
import { listsOurDisks } from './foreignHistory.ts';
import { isSeated, type MemberState } from '../signalling/messages.ts';
import type { Roster, RosterEntry } from './roster.ts';
import type { StoredDisk } from './seatDisks.ts';

export class HistoryChoice {
  readonly #roster: Roster;
  readonly #world: SeatWorld;

  constructor(roster: Roster, world: SeatWorld) {
    this.#roster = roster;
    this.#world = world;
  }

  /** The servers of all histories whose links allow voting, those of the preferred history first. */
  get servers(): readonly RosterEntry[] {
    const { members, view } = this.#roster;
    return [...members.values()]
      .filter(({ state }) => isSeated(state.seat) && state.servers === view.servers)
      .filter((member) => this.#roster.mayVote(member))
      .sort((one, other) => compareHistories(one.state, other.state));
  }

  /** The state of a server of another history that may have data. */
  get other(): MemberState | null {
    return this.servers.find(({ isForeign, state }) => isForeign && !isBlank(state))?.state ?? null;
  }

  /** Loads the stored history, and migrates the record of an older build. */
  async load(): Promise<void> {
    const { ledger } = this.#roster;
    if (ledger.record.history !== undefined) return ledger.load();
    if (Object.keys(ledger.record.bindings).length === 0) return;
    const disks = await this.#readHeldDisks();
    await ledger.updateOnce((record) => migrate(record, disks));
  }

  /** Starts a history, unless another tab of this browser has just chosen one. */
  start(isOriginal: boolean): Promise<void> {
    const history = { id: this.#world.newId(), isFounder: true, isOriginal };
    return this.#roster.ledger.updateOnce((record) => ({ history, ...record }));
  }

  /** An old room that never had a quorum has no founder, so nobody could grant its seats. It becomes a new history. */
  async restartIfUnfounded(): Promise<void> {
    const { ledger, view } = this.#roster;
    if (ledger.history?.id !== LEGACY_HISTORY || !isBlank(view) || this.servers.length > 0) return;
    const history = { id: this.#world.newId(), isFounder: true };
    await ledger.updateOnce((record) => (isBlank(record) ? { ...record, history } : record));
  }

  /** Whether {@link review} has anything to do. */
  get needsReview(): boolean {
    return (this.#findOwnHistory() ?? this.#findBetterHistory()) !== undefined;
  }

  /** Moves this browser to the history of the other tabs, if it loses nothing by that. */
  async review(): Promise<void> {
    const { ledger } = this.#roster;
    const own = this.#findOwnHistory()?.history;
    if (own !== undefined && own !== null) {
      return ledger.updateOnce((record) => ({ ...record, history: { ...own, isFounder: false } }));
    }
    const better = this.#findBetterHistory();
    if (better === undefined) return;
    const { key } = ledger;
    const hasData = [...(await this.#readHeldDisks()).values()].some((disk) => disk.hasData);
    if (ledger.key !== key) return;
    await ledger.updateOnce((record) => {
      const { history } = record;
      if (hasData && history !== undefined) return { ...record, history: { ...history, hasData } };
      return isFree(record) ? moveTo(record, better) : record;
    });
  }

  /** Gives up this browser's copy for the {@link other} history. Only a user may ask for this. */
  async joinOther(): Promise<void> {
    const { other } = this;
    if (other === null) throw new Error('The servers with the other copy have left.');
    await this.#roster.ledger.updateOnce((record) => moveTo(record, other));
  }

  /** Finds the history that this browser has joined with an older build. */
  #findOwnHistory(): MemberState | undefined {
    const { ledger, view } = this.#roster;
    if (ledger.history?.id !== LEGACY_HISTORY) return undefined;
    return this.servers.find(
      ({ state }) =>
        historyIdOf(state) !== LEGACY_HISTORY &&
        listsOurDisks(view, heldSids(ledger.record), state),
    )?.state;
  }

  #findBetterHistory(): MemberState | undefined {
    const { ledger, view } = this.#roster;
    if (!isFree(ledger.record)) return undefined;
    const { servers } = this;
    const [best] = servers;
    if (ledger.history === null) return best?.state;
    if (best?.isForeign !== true) return undefined;
    const hasServers = servers.some(({ isForeign }) => !isForeign);
    // Nobody would come over to a history in which no server with a voting link runs.
    const isDeserted = !hasServers && !this.#roster.isBelieved;
    if (isBlank(view))
      return isDeserted || compareHistories(best.state, view) < 0 ? best.state : undefined;
    return hasServers || isBlank(best.state) ? undefined : best.state;
  }

  async #readHeldDisks(): Promise<ReadonlyMap<number, StoredDisk>> {
    const disks = new Map<number, StoredDisk>();
    for (const [sid, { diskId }] of Object.entries(this.#roster.ledger.record.held)) {
      const disk = await this.#world.disks.read(Number(sid));
      if (disk?.diskId === diskId) disks.set(Number(sid), disk);
    }
    return disks;
  }
}

/** Whether the browser has no transactions of its history. */
const isFree = (record: RoomRecord): boolean =>
  isBlank(record) || (Object.keys(record.held).length === 0 && record.history?.hasData !== true);

function moveTo({ membership: _left, ...record }: RoomRecord, target: MemberState): RoomRecord {
  const left = Object.values(record.held).map(({ diskId }) => diskId);
  return {
    ...record,
    history: { id: LEGACY_HISTORY, ...target.history, isFounder: false },
    discarded: [...(record.discarded ?? []), ...left],
    bindings: target.bindings ?? {},
    held: {},
  };
}

function migrate(record: RoomRecord, disks: ReadonlyMap<number, StoredDisk>): RoomRecord {
  if (record.history !== undefined) return record;
  const id =
    [...disks.values()].find(({ history }) => history !== undefined)?.history ?? LEGACY_HISTORY;
  const voters = [...disks].filter(
    ([sid, { diskId }]) => sid <= record.servers && record.bindings[sid]?.diskId === diskId,
  );
  // A browser with a majority of the disks was part of every quorum, so it knows which seats were used.
  const isFounder = id === LEGACY_HISTORY && voters.length >= majorityOf(record.servers);
  return [...disks].reduce<RoomRecord>((next, [sid, { diskId }]) => acceptDisk(next, sid, diskId), {
    ...record,
    history: { id, isFounder },
  });
}
