/** Finds the evidence for each event that a page can explain: how much it matters, and the messages that caused it. Pure. */

import type { ProbeRecord, RoomEvent, SessionEvent } from '../../../core/ports/probe.ts';
import type { Membership } from '../../recording/membership.ts';
import { type Sid, sidOfSession } from '../../../core/wire/ids.ts';
import { FIRST_INHERITED_ID, type Inheritance } from './inheritance.ts';
import { classifyMessageEvent } from './messages.ts';
import type { NamedRecord } from '../../recording/film/clientNames.ts';
import { weigh, type Weight } from './weights.ts';

/** Presence reports to remember per server. This is more than an inherited past contains for one server. */
const MAX_PRESENCE_COUNT = 100;

/** The evidence for an event. `wordExplanation` in the narration turns it into text. */
export interface Explanation {
  readonly id: number;
  /** The server that reported the event. */
  readonly sid: number;
  readonly weight: Weight;
  /** The messages that caused the event, as this server received them, oldest first. */
  readonly messages: readonly ProbeRecord[];
  /** True if packets caused the event but none of them was recorded. */
  readonly lacksPackets: boolean;
  /** The expiries that share this explanation, starting with `record`. Only set if there are several. */
  readonly expiries?: readonly NamedRecord[];
  readonly record: NamedRecord;
  /** The membership that the reporting server knew before the event. */
  readonly membership: Membership;
}

type Presence = Extract<RoomEvent, { type: 'presence' }>;

export class Explainer {
  /** The last vote and the last packet that each server received from each other one. */
  #lastReceived = new Map<string, ProbeRecord>();
  /**
   * Each server's latest arrivals and departures. Every tab reports the same changes, so only the first report is
   * explained.
   */
  #presence = new Map<Sid, readonly Presence[]>();
  /** The `viewer peer` pairs that have lost contact. Both the loss and the recovery get a sentence. */
  #lostPeers = new Set<string>();
  #expiries = new Expiries();
  readonly #inheritance: Inheritance | null;
  #count: number;

  constructor(inheritance: Inheritance | null = null) {
    this.#inheritance = inheritance;
    this.#count = inheritance === null ? 0 : FIRST_INHERITED_ID;
  }

  copy(): Explainer {
    const copy = new Explainer(this.#inheritance);
    copy.#lastReceived = new Map(this.#lastReceived);
    copy.#presence = new Map(this.#presence);
    copy.#lostPeers = new Set(this.#lostPeers);
    copy.#expiries = this.#expiries.copy();
    copy.#count = this.#count;
    return copy;
  }

  /**
   * Returns the event's explanation. Returns null for individual messages and requests, and for presence changes that
   * another server has already reported. An explanation that reuses an earlier id replaces the earlier one.
   */
  read(record: ProbeRecord, membership: Membership): Explanation | null {
    const end = classifyMessageEvent(record);
    if (end !== null) {
      const isSasl = record.event.topic === 'packet' && record.event.onElectionPort === true;
      if (end.end === 'received' && !isSasl) {
        this.#lastReceived.set(receivedKey(record.event.topic, end.to, end.from), record);
      }
      return null;
    }
    const { event } = record;
    if (event.type === 'presence' && this.#isKnown(event, record.sid)) return null;
    const weight = weigh(record, membership);
    if (weight === null) return null;
    const senders = listSenders(record);
    const sid = Number(record.sid);
    // Election decisions are caused by notifications; Zab and transaction events are caused by quorum packets.
    const messageTopic = event.topic === 'zab' || event.topic === 'txn' ? 'packet' : 'election';
    const messages = senders.flatMap(
      (from) => this.#lastReceived.get(receivedKey(messageTopic, sid, Number(from))) ?? [],
    );
    const lacksPackets = messageTopic === 'packet' && senders.length > 0 && messages.length === 0;
    const id = this.#inheritance?.takeFormerId(record) ?? ++this.#count;
    const all = { id, sid, weight, messages, lacksPackets, record, membership };
    const isExpiry = event.type === 'expired' && event.isForced !== true;
    return isExpiry ? this.#expiries.join(all, event) : all;
  }

  #isKnown(event: Presence, viewer: Sid): boolean {
    const { peer, state, tab } = event;
    const pair = `${viewer} ${peer}`;
    if (state === 'silent' || state === 'cutOff') {
      this.#lostPeers.add(pair);
      return false;
    }
    const wasLost = this.#lostPeers.delete(pair);
    const known = this.#presence.get(peer) ?? [];
    const last = known.at(-1);
    // Compare with every known report, not only the last. A reopened tab reads the whole history of
    // one tab and then of the next, so duplicates can be far apart. Older recordings have no tab
    // ids, so for them only the last state is compared.
    const isKnown =
      tab === undefined || last?.tab === undefined
        ? last?.state === state
        : known.some((one) => one.tab === tab && (one.state === 'here') === (state === 'here'));
    if (!isKnown) this.#presence.set(peer, [...known, event].slice(-MAX_PRESENCE_COUNT));
    return isKnown && !(wasLost && (state === 'here' || tab === undefined));
  }
}

const receivedKey = (topic: string, to: number, from: number): string => `${topic} ${to}<${from}`;

/** The servers whose last messages led to the event. */
function listSenders({ event, sid }: ProbeRecord): readonly Sid[] {
  if (event.type === 'voteChanged') return [event.from];
  if (event.type === 'syncChosen') return [event.learner];
  const facts = event.type === 'state' ? event.cause : event;
  if (!('supporters' in facts) || event.type === 'newLeaderAcked') return [];
  return 'vote' in facts ? facts.supporters.filter((other) => other !== sid) : facts.supporters;
}

type Expired = Extract<SessionEvent, { type: 'expired' }>;

/**
 * Merges the explanations of sessions that expire together. Each tab has two sessions, one for the page's views and one
 * for its user, and both expire after the tab is closed.
 */
class Expiries {
  /** The latest group of expiries, keyed by the server that opened the sessions. */
  #last = new Map<Sid, Explanation>();

  copy(): Expiries {
    const copy = new Expiries();
    copy.#last = new Map(this.#last);
    return copy;
  }

  /** Returns `explanation` unchanged, or the group's first explanation (same id) extended by this session. */
  join(explanation: Explanation, { sessionId, timeoutMs }: Expired): Explanation {
    const origin = sidOfSession(sessionId);
    const last = this.#last.get(origin);
    const joined =
      last !== undefined && isSoonAfter(last, explanation, timeoutMs)
        ? { ...last, expiries: [...(last.expiries ?? [last.record]), explanation.record] }
        : explanation;
    this.#last.set(origin, joined);
    return joined;
  }
}

/**
 * Whether two expiries belong together. Sessions whose clients left together expire within one
 * timeout of each other.
 */
const isSoonAfter = (first: Explanation, next: Explanation, timeoutMs: number): boolean =>
  first.sid === next.sid && next.record.timeMs - first.record.timeMs < timeoutMs;
