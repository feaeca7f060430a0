/**
 * Fetches the room's earlier events (its _past_) once, from an older voter's tab. That tab is
 * called the _donor_.
 */

import { MAX_PART_COUNT, MAX_PAST_BYTES, VIEWER_ID } from '../../../events/recording/index.ts';
import { fromBase64Url } from '../../membership/invites/encoding.ts';
import type { TabId } from '../../membership/signalling/messages.ts';
import {
  type Offer,
  type PartReply,
  type PartRequest,
  type PastStore,
  type PastWorld,
  runSliced,
} from './pastProtocol.ts';

/** The wait for further offers, and the interval at which a transfer is checked. */
const CHECK_MS = 500;
const ASK_AGAIN_MS = 2_000;
const GIVE_UP_MS = 10_000;
/** The tabs of one machine share a clock, which they read with this precision. */
const CLOCK_PRECISION_MS = 1;

interface Candidate {
  readonly tab: TabId;
  readonly sid: number;
  /** When the candidate's tab opened, on this tab's clock. */
  readonly openedMs: number;
  commitCount: number;
  /**
   * How often this tab has failed to answer in time. It may only be frozen, so it is asked again
   * after the other candidates.
   */
  silenceCount: number;
  isInvalid: boolean;
}

interface Transfer {
  readonly donor: Candidate;
  readonly parts: Uint8Array[];
  writtenMs: number | null;
  askedMs: number;
  heardMs: number;
  /**
   * The lower and upper bound of the offset that converts the sending tab's times to this tab's
   * clock.
   */
  minShiftMs: number;
  maxShiftMs: number;
}

export class PastFetcher {
  readonly openedMs: number;
  readonly #world: PastWorld;
  readonly #candidates = new Map<TabId, Candidate>();
  /** The tabs that have said whether they can supply earlier events. */
  readonly #heard = new Set<TabId>();
  #isLoading: boolean;
  #store: PastStore | null = null;
  #stage: 'fetching' | 'merging' | 'done' = 'fetching';
  #transfer: Transfer | null = null;
  #isCheckDue = false;

  constructor(world: PastWorld) {
    this.#world = world;
    this.openedMs = world.nowMs();
    this.#isLoading = world.awaitsReplies() || world.listTabsWithPast().length > 0;
  }

  /**
   * True until this tab has the room's earlier events, or has stopped expecting them. It never
   * becomes true again, and is never true in a new room.
   */
  get isLoading(): boolean {
    return this.#isLoading;
  }

  /** Whether this tab expects to receive the room's earlier events soon. */
  get isPending(): boolean {
    if (this.#stage !== 'fetching') return this.#stage === 'merging';
    return this.#chooseDonor()?.silenceCount === 0;
  }

  start(store: PastStore): void {
    this.#store = store;
    this.#checkSoon();
    this.#watchLoading();
  }

  offered(tab: TabId, sid: number, offer: Offer | null): void {
    this.#heard.add(tab);
    if (offer === null) return;
    const { openForMs, commitCount } = offer;
    const openedMs = this.#world.nowMs() - openForMs;
    const known = this.#candidates.get(tab);
    if (known !== undefined) known.commitCount = commitCount;
    else if (openedMs < this.openedMs) {
      const candidate = { tab, sid, openedMs, commitCount, silenceCount: 0, isInvalid: false };
      this.#candidates.set(tab, candidate);
    }
    this.#checkSoon();
  }

  tabGone(tab: TabId): void {
    this.#heard.delete(tab);
    this.#candidates.delete(tab);
    if (this.#transfer?.donor.tab === tab) this.#transfer = null;
  }

  /** Restarts the time after which that donor counts as silent. */
  keepWaiting(tab: TabId): void {
    if (this.#transfer?.donor.tab === tab) this.#transfer.heardMs = this.#world.nowMs();
  }

  received(tab: TabId, reply: PartReply): void {
    const transfer = this.#transfer;
    if (transfer?.donor.tab !== tab || reply.index !== transfer.parts.length) return;
    // The donor has discarded its copy, for example while the link was down, so the transfer starts again.
    if ((transfer.writtenMs ??= reply.writtenMs) !== reply.writtenMs) {
      this.#transfer = null;
      return;
    }
    const { parts, donor } = transfer;
    const part = fromBase64Url(reply.text);
    if (part !== null) parts.push(part);
    const sizeBytes = parts.reduce((sum, { length }) => sum + length, 0);
    if (part === null || reply.count > MAX_PART_COUNT || sizeBytes > MAX_PAST_BYTES)
      return this.#reject(donor);
    transfer.heardMs = this.#world.nowMs();
    // The donor read its clock between our request and the arrival of its reply.
    transfer.minShiftMs = Math.max(transfer.minShiftMs, reply.askedMs - reply.sentMs);
    transfer.maxShiftMs = Math.min(transfer.maxShiftMs, transfer.heardMs - reply.sentMs);
    if (parts.length >= reply.count) this.#merge(transfer);
    else if (!this.#world.isBusy()) this.#ask(transfer);
  }

  /**
   * Chooses the tab from which to fetch earlier events. Tabs that have timed out come last. Then
   * prefers a tab of this browser, because only such a tab includes znode values. Next prefers more
   * commits, because a tab that was frozen or offline has seen fewer. A follower wins a tie,
   * because a busy leader's page would delay the whole room.
   */
  #chooseDonor(): Candidate | undefined {
    const world = this.#world;
    const hidesNames = ({ sid }: Candidate): boolean =>
      world.sid === VIEWER_ID && !world.isServing(sid);
    return [...this.#candidates.values()]
      .filter(({ sid, isInvalid }) => !isInvalid && world.isVoter(sid))
      .sort(
        (one, other) =>
          one.silenceCount - other.silenceCount ||
          Number(hidesNames(one)) - Number(hidesNames(other)) ||
          Number(world.isSameBrowser(other.tab)) - Number(world.isSameBrowser(one.tab)) ||
          other.commitCount - one.commitCount ||
          Number(world.isLeader(one.sid)) - Number(world.isLeader(other.sid)) ||
          one.openedMs - other.openedMs,
      )[0];
  }

  #watchLoading(): void {
    if (!this.#isLoading) return;
    if (!this.isPending && !this.#awaitsOffers()) return this.#endLoading();
    this.#world.clock.after(CHECK_MS, () => this.#watchLoading());
  }

  #awaitsOffers(): boolean {
    const world = this.#world;
    if (world.nowMs() - this.openedMs > GIVE_UP_MS && !world.isBusy()) return false;
    return world.awaitsReplies() || world.listTabsWithPast().some((tab) => !this.#heard.has(tab));
  }

  #endLoading(): void {
    this.#isLoading = false;
    this.#world.changed();
  }

  #checkSoon(): void {
    if (this.#isCheckDue || this.#store === null || this.#chooseDonor() === undefined) return;
    this.#isCheckDue = true;
    this.#world.clock.after(CHECK_MS, () => {
      this.#isCheckDue = false;
      if (this.#stage !== 'fetching') return;
      this.#checkSoon();
      if (!this.#world.isBusy()) this.#check();
      else if (this.#transfer !== null) this.keepWaiting(this.#transfer.donor.tab);
    });
  }

  #check(): void {
    const nowMs = this.#world.nowMs();
    if (
      this.#transfer !== null &&
      nowMs - this.#transfer.heardMs > this.#findTimeoutMs(this.#transfer)
    ) {
      this.#transfer.donor.silenceCount++;
      this.#transfer = null;
    }
    const donor = this.#chooseDonor();
    if (donor === undefined) return;
    this.#transfer ??= {
      donor,
      parts: [],
      writtenMs: null,
      askedMs: -Infinity,
      heardMs: nowMs,
      minShiftMs: -Infinity,
      maxShiftMs: Infinity,
    };
    if (nowMs - this.#transfer.askedMs >= ASK_AGAIN_MS) this.#ask(this.#transfer);
  }

  /**
   * Returns the transfer's timeout. The timeout is short if the link to the chosen tab is down, and
   * there is another tab to ask that has not failed yet.
   */
  #findTimeoutMs({ donor, askedMs }: Transfer): number {
    const hasOther = [...this.#candidates.values()].some(
      (other) =>
        other !== donor &&
        other.silenceCount === 0 &&
        !other.isInvalid &&
        this.#world.isVoter(other.sid),
    );
    return askedMs === -Infinity && hasOther ? ASK_AGAIN_MS : GIVE_UP_MS;
  }

  #ask(transfer: Transfer): void {
    const past: PartRequest = { index: transfer.parts.length, askedMs: this.#world.nowMs() };
    const isSent = this.#world.send(transfer.donor.tab, JSON.stringify({ past }));
    transfer.askedMs = isSent ? past.askedMs : -Infinity;
  }

  #merge({ donor, parts, minShiftMs, maxShiftMs }: Transfer): void {
    if (this.#store === null) return;
    this.#transfer = null;
    this.#stage = 'merging';
    const isSameClock = minShiftMs <= CLOCK_PRECISION_MS && maxShiftMs >= -CLOCK_PRECISION_MS;
    const shiftMs = isSameClock ? 0 : (minShiftMs + maxShiftMs) / 2;
    const taking = this.#store.take(parts, { shiftMs, atMs: this.openedMs });
    const isPaused = (): boolean => this.#world.isBusy();
    runSliced(this.#world, taking, isPaused, (isValid) => {
      if (!isValid) return this.#reject(donor);
      this.#stage = 'done';
      this.#endLoading();
    });
  }

  #reject(donor: Candidate): void {
    donor.isInvalid = true;
    this.#transfer = null;
    this.#stage = 'fetching';
    this.#checkSoon();
  }
}
