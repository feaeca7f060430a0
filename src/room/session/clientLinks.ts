/**
 * A server's peer links to members without a seat, which may use only its client port. The link is the only state kept
 * for a client; after losing it, the client requests a new one from any server.
 *
 * Setting up WebRTC is expensive, so a client starts on the room server's relay. Phones then move to WebRTC one at a
 * time, after which they no longer depend on the room server. Older clients, and those without a room server, start on
 * WebRTC: they wait in a queue, and only a few offers await an answer at a time.
 */

import type { Clock } from '../../core/ports/clock.ts';
import type { LinkSignal, ServerReport, TabId } from '../membership/signalling/messages.ts';
import { clientProof } from '../membership/invites/clientProof.ts';
import type { RoomSecret } from '../membership/invites/roomLink.ts';
import type { ChannelKind } from '../membership/signalling/signalling.ts';
import { StallDetector } from '../transport/stallDetector.ts';
import { LinkPair, type LinkPairWorld } from '../transport/linkPair.ts';
import { GOODBYE, SHUT_OUT } from '../transport/peerLink.ts';
import type { Pipe, PipeHandler } from '../transport/pipe.ts';
import { SEATLESS, TRUSTED_SEATLESS } from '../transport/pipeMux.ts';
import type { ClientHub } from './clientHub.ts';
import { MIN_PHONE_TIMEOUT_MS, TO_PHONE_GAP_MS } from './phoneKeepAlives.ts';
import { MAX_CLIENT_COUNT } from './serverSearch.ts';

/** Maximum concurrent link setups. */
const MAX_OPENING_COUNT = 24;
/**
 * Maximum number of WebRTC offers that await an answer. On a busy machine, more offers would delay
 * each other. Every link setup would then try the relay as well, and finally time out.
 */
export const MAX_UNANSWERED_COUNT = 4;
/** An offer that is unanswered for this long no longer holds up the queue. */
const ANSWER_TIMEOUT_MS = 1_000;
/** Minimum interval between keep-alives, unless the server has started or stopped serving. */
const MIN_KEEP_ALIVE_GAP_MS = 250;
/** A client that sends no signal for this long during link setup is dropped. */
const OPENING_SILENCE_MS = 10_000;
/** Minimum interval between two phones' moves to WebRTC. At a faster pace they delay the other phones' requests. */
const UPGRADE_GAP_MS = 2_500;

type Ask = Extract<LinkSignal, { kind: 'ask' }>;

export interface ClientLinksWorld {
  readonly clock: Clock;
  readonly makeLink: LinkPairWorld['makeLink'];
  readonly hub: ClientHub;
  readonly secret: RoomSecret | null;
  newLinkId(): string;
  signal(tab: TabId, signal: LinkSignal, via?: ChannelKind): void;
  /** Called when a client connects to our server's client port. */
  incoming(pipe: Pipe, from: typeof SEATLESS | typeof TRUSTED_SEATLESS): PipeHandler;
  /** The number of clients has changed. */
  changed(): void;
}

interface Client {
  readonly pair: LinkPair;
  /** The client has proven that it holds the `vote` secret. */
  readonly isTrusted: boolean;
  readonly isRelayShared: boolean;
  readonly generation: number;
  keptAliveAtMs: number;
  /** The progress of the client's first link. The stage stays `up` afterwards. */
  stage: 'queued' | 'offered' | 'answered' | 'relaying' | 'up';
  offeredAtMs: number;
  signalledAtMs: number;
  /** The client is in this browser. */
  isNearby: boolean;
}

export class ClientLinks {
  readonly #world: ClientLinksWorld;
  readonly #clients = new Map<TabId, Client>();
  readonly #stalls = new StallDetector();
  #lastKeepAlive = { atMs: -Infinity, isServing: false };
  #upgradedAtMs = -Infinity;
  #shutsOutViewers = false;

  constructor(world: ClientLinksWorld) {
    this.#world = world;
  }

  get count(): number {
    return this.#clients.size;
  }

  signalled(tab: TabId, signal: LinkSignal, via: ChannelKind): void {
    // A phone that wakes up knows that its link is dead seconds before missing keep-alives would
    // reveal that here. So a request with a newer generation replaces the old link.
    const known = this.#clients.get(tab)?.generation ?? Infinity;
    if (signal.kind === 'ask' && (signal.generation ?? 0) > known)
      this.#drop(tab, 'that client has started over');
    const client =
      this.#clients.get(tab) ?? (signal.kind === 'ask' ? this.#admit(tab, signal, via) : null);
    if (client === null) return;
    if (via === 'broadcast') client.isNearby = true;
    client.signalledAtMs = this.#world.clock.now();
    if (client.stage === 'offered' && signal.kind !== 'ask') client.stage = 'answered';
    if (client.stage !== 'queued') client.pair.signalled(signal);
    this.#openQueued();
    if (client.stage === 'queued') this.#signal(tab, { kind: 'queued' });
  }

  tick(report: ServerReport | null): void {
    const nowMs = this.#world.clock.now();
    const isServing = report?.serving === true;
    const last = this.#lastKeepAlive;
    // An election changes the report several times, and a message to every client for each change would slow it down.
    if (isServing === last.isServing && nowMs - last.atMs < MIN_KEEP_ALIVE_GAP_MS) return;
    this.#lastKeepAlive = { atMs: nowMs, isServing };
    const wasStalled = this.#stalls.at(nowMs);
    const text = JSON.stringify(report);
    for (const [tab, client] of [...this.#clients]) {
      const { pair, stage, signalledAtMs, isRelayShared, keptAliveAtMs } = client;
      const isSilent = stage !== 'up' && nowMs - signalledAtMs >= OPENING_SILENCE_MS;
      if (isSilent) this.#drop(tab, 'no link came up');
      if (wasStalled) pair.forgiveSilence(nowMs);
      const isPaced = isRelayShared && pair.via === 'relay' && isServing === last.isServing;
      if (isPaced && nowMs - keptAliveAtMs < TO_PHONE_GAP_MS) continue;
      client.keptAliveAtMs = nowMs;
      pair.tick(text, nowMs);
    }
    this.#openQueued();
  }

  shutOutViewers(isOn: boolean): void {
    this.#shutsOutViewers = isOn;
    for (const [tab, { pair, isTrusted, isNearby }] of isOn ? [...this.#clients] : []) {
      if (isTrusted || isNearby) continue;
      // Notify the client over both signalling and the peer link, because the room server is about
      // to close, and a relayed link closes with it.
      this.#signal(tab, { kind: 'shutOut' });
      pair.sayGoodbye(SHUT_OUT);
      // This keeps a WebRTC connection open until the goodbye has left.
      pair.peerGone('sharing has ended');
      this.#drop(tab, 'sharing has ended');
    }
  }

  sayGoodbye(): void {
    for (const { pair } of this.#clients.values()) pair.sayGoodbye();
    for (const tab of [...this.#clients.keys()]) this.#drop(tab, 'this tab closed');
  }

  /** Adds a client to the queue. Returns null if the server is full or the client is shut out. */
  #admit(
    tab: TabId,
    { proof, relay: wanted, generation = 0 }: Ask,
    via: ChannelKind,
  ): Client | null {
    if (this.count >= MAX_CLIENT_COUNT) return null;
    const isTrusted = proof !== undefined && proof === clientProof(this.#world.secret, tab);
    if (this.#shutsOutViewers && !isTrusted && via !== 'broadcast') {
      this.#world.signal(tab, { kind: 'shutOut' }, via);
      return null;
    }
    const relay = wanted === 'shared' && !this.#world.hub.isPossible ? undefined : wanted;
    const client: Client = {
      pair: this.#pair(tab, isTrusted, relay),
      isTrusted,
      isRelayShared: relay === 'shared',
      generation,
      keptAliveAtMs: -Infinity,
      stage: relay === undefined ? 'queued' : 'relaying',
      offeredAtMs: -Infinity,
      signalledAtMs: this.#world.clock.now(),
      isNearby: false,
    };
    this.#clients.set(tab, client);
    this.#world.changed();
    return client;
  }

  /** Offers links to queued clients in order of arrival, as far as the limits allow. */
  #openQueued(): void {
    const nowMs = this.#world.clock.now();
    const clients = [...this.#clients.values()];
    const opening = clients.filter(({ stage }) => stage === 'offered' || stage === 'answered');
    const unanswered = opening.filter(
      ({ stage, offeredAtMs }) => stage === 'offered' && nowMs - offeredAtMs < ANSWER_TIMEOUT_MS,
    );
    const freeCount = Math.min(
      MAX_OPENING_COUNT - opening.length,
      MAX_UNANSWERED_COUNT - unanswered.length,
    );
    const queued = clients.filter(({ stage }) => stage === 'queued');
    for (const client of queued.slice(0, Math.max(0, freeCount))) {
      client.stage = 'offered';
      client.offeredAtMs = nowMs;
      client.pair.connect();
    }
  }

  #signal(tab: TabId, signal: LinkSignal): void {
    // A copy on the BroadcastChannel would wake every tab of this browser, and cannot reach a remote client.
    const isRemote = this.#clients.get(tab)?.isNearby === false;
    this.#world.signal(tab, signal, isRemote ? 'server' : undefined);
  }

  #pair(tab: TabId, isTrusted: boolean, relay: Ask['relay']): LinkPair {
    const from = isTrusted ? TRUSTED_SEATLESS : SEATLESS;
    const { clock, makeLink, hub } = this.#world;
    const isShared = relay === 'shared';
    const world: LinkPairWorld = {
      clock,
      makeLink: (kind, id, opens, handler) =>
        kind === 'relay' && isShared
          ? hub.makeLink(id, handler)
          : makeLink(kind, id, opens, handler),
      minTimeoutMs: () => MIN_PHONE_TIMEOUT_MS,
      startsOnRelay: relay !== undefined,
      // Only programs ask for a relay connection of their own. They have no WebRTC, so never
      // upgrade their links.
      takeUpgradeTurn: () => relay !== 'own' && this.#takeUpgradeTurn(),
      newLinkId: () => this.#world.newLinkId(),
      signal: (signal) =>
        this.#signal(tab, signal.kind === 'relay' ? { ...signal, isShared } : signal),
      sameBrowser: () => this.#clients.get(tab)?.isNearby ?? false,
      incoming: (port, pipe) =>
        port === 'client' ? this.#world.incoming(pipe, from) : refuse(pipe),
      control: (text) => {
        if (text === GOODBYE) this.#drop(tab, 'that client has left');
      },
      events: () => {},
      changed: (state, _via, reason) => {
        const client = this.#clients.get(tab);
        if (client === undefined) return;
        if (state === 'up' && client.stage !== 'up') {
          client.stage = 'up';
          clock.soon(() => this.#openQueued());
        }
        // WebRTC may have failed while the relay is still being tried.
        if (state !== 'down' || client.stage !== 'up') return;
        // Deferred, because the client may already be requesting a new link.
        clock.soon(() => this.#dropDead(tab, reason));
      },
    };
    return new LinkPair(true, world);
  }

  #takeUpgradeTurn(): boolean {
    const nowMs = this.#world.clock.now();
    if (nowMs - this.#upgradedAtMs < UPGRADE_GAP_MS) return false;
    this.#upgradedAtMs = nowMs;
    return true;
  }

  #dropDead(tab: TabId, reason: string): void {
    if (this.#clients.get(tab)?.pair.state === 'down') this.#drop(tab, reason);
  }

  #drop(tab: TabId, reason: string): void {
    const client = this.#clients.get(tab);
    if (client === undefined) return;
    this.#clients.delete(tab);
    client.pair.end(reason);
    if (this.count === 0) this.#world.hub.close();
    this.#world.changed();
  }
}

function refuse(pipe: Pipe): PipeHandler {
  pipe.close();
  return { message: () => {}, closed: () => {} };
}
