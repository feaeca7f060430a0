/**
 * The connection to one other tab: opens sockets on the current link, sends keep-alives and detects a silent peer.
 * `connector.ts` establishes and re-establishes the links.
 */

import type { Port } from '../../core/ports/network.ts';
import { BROADCAST_OFFERS_MS, Connector, type ConnectorWorld } from './connector.ts';
import type { LinkSignal } from '../membership/signalling/messages.ts';
import {
  GOODBYE,
  type LinkKind,
  type PeerLink,
  type PeerLinkHandler,
  type RefusedLink,
} from './peerLink.ts';
import type { AdaptiveTimeout, KeepAliveGapTracker } from './adaptiveTimeout.ts';
import { PendingPipe } from './pendingPipe.ts';
import type { Pipe, PipeHandler } from './pipe.ts';
import { type NamedLink, ReplacedLinks } from './replacedLinks.ts';
import { WaitingDials } from './waitingDials.ts';

/** How long a dial waits for a link. */
const DIAL_TIMEOUT_MS = 3_000;
/** A link that is silent for this long is dead. Keep-alives are sent four times as often. */
const SILENT_AFTER_MS = 2_000;
/**
 * Timeout for the first message on an accepted BroadcastChannel. The other tab may learn of the acceptance only with
 * its last offer.
 */
const FIRST_MESSAGE_TIMEOUT_MS = BROADCAST_OFFERS_MS;

export type LinkState = 'connecting' | 'up' | 'silent' | 'down';

export interface LinkPairWorld extends ConnectorWorld {
  /**
   * Creates our end of a link. `opens` is true if our end makes the offer. The handler is never called synchronously.
   */
  makeLink(
    kind: LinkKind,
    id: string,
    opens: boolean,
    handler: PeerLinkHandler,
  ): PeerLink | RefusedLink;
  incoming(port: Port, pipe: Pipe): PipeHandler;
  control(text: string): void;
  /** A message on the other tab's event stream. */
  events(text: string): void;
  changed(state: LinkState, via: LinkKind | null, reason: string): void;
}

/** The link on which sockets are opened. */
interface ActiveLink extends NamedLink {
  lastHeardMs: number;
  /** Whether the other end is known to use this link too. */
  answered: boolean;
  silent: boolean;
  /**
   * The link that this one replaced. The other end may still abandon this one, so both are kept alive until a message
   * arrives here.
   */
  fallback: ActiveLink | null;
}

export class LinkPair {
  readonly #world: LinkPairWorld;
  /** True if this tab initiates the link, as the higher sid does. */
  readonly #opens: boolean;
  readonly #waiting: WaitingDials;
  readonly #replaced = new ReplacedLinks();
  readonly #connector: Connector;
  readonly #timeout: AdaptiveTimeout | null;
  readonly #lateness: KeepAliveGapTracker | null;
  #active: ActiveLink | null = null;

  /**
   * `timeout` extends the silence limit for a peer whose keep-alives have been late; without it the limit is fixed.
   * `lateness` is shared by all of a tab's links, and applies only to peers in the same browser.
   */
  constructor(
    opens: boolean,
    world: LinkPairWorld,
    timeout: AdaptiveTimeout | null = null,
    lateness: KeepAliveGapTracker | null = null,
  ) {
    this.#timeout = timeout;
    this.#lateness = lateness;
    this.#opens = opens;
    this.#world = world;
    this.#waiting = new WaitingDials(world.clock, DIAL_TIMEOUT_MS);
    this.#connector = new Connector(opens, world, {
      active: () => this.#active,
      isHeard: () => this.#silentMs(world.clock.now()) < SILENT_AFTER_MS / 2,
      isBusy: () => this.#sharedLateness()?.isBusy(world.clock.now()) ?? false,
      make: (kind, id) => this.#make(kind, id),
      use: (link, relay) => this.#use(link, relay),
      lose: (reason) => this.#lose(reason),
      ended: (reason) => this.#ended(reason),
      keep: (reason) => world.changed(this.state, this.via, reason),
    });
  }

  get via(): LinkKind | null {
    return this.#active?.link.kind ?? null;
  }

  get state(): LinkState {
    if (this.#active !== null) return this.#active.silent ? 'silent' : 'up';
    return this.#connector.isConnecting ? 'connecting' : 'down';
  }

  /** Opens the link without waiting for a dial. */
  connect(): void {
    this.#connector.start();
  }

  dial(port: Port, handler: PipeHandler): Pipe {
    const pipe = new PendingPipe(handler);
    if (this.#active !== null) {
      this.#openOn(this.#active.link, port, pipe);
      return pipe;
    }
    this.#waiting.add(port, pipe);
    this.connect();
    return pipe;
  }

  /** Handles a signal from the other tab. */
  signalled(signal: LinkSignal): void {
    this.#connector.signalled(signal);
  }

  /** Called by the Worker's timer. Sends a keep-alive unless `text` is null, and checks for silence at the other end. */
  tick(text: string | null, nowMs: number): void {
    const active = this.#active;
    if (active === null) return;
    if (this.#timeout?.forgives(nowMs, this.#sharedLateness()) === true) active.lastHeardMs = nowMs;
    if (active.fallback === null) this.#replaced.closeUnusedAndDead();
    this.#moveSockets(active);
    if (text !== null) {
      active.link.sendControl(text);
      this.#replaced.sendControl(text);
    }
    const silentMs = this.#silentMs(nowMs);
    const deadAfterMs = active.answered ? SILENT_AFTER_MS : FIRST_MESSAGE_TIMEOUT_MS;
    if (silentMs >= deadAfterMs) {
      // `silentMs` leaves out the time that the adaptive timeout has forgiven.
      const unheardMs = Math.max(silentMs, nowMs - this.heardMs);
      this.#world.signal({ kind: 'end', link: active.id });
      this.#lose(`nothing was heard for ${(unheardMs / 1000).toFixed(1)} s`);
    } else if (silentMs >= deadAfterMs / 2 && !active.silent) {
      active.silent = true;
      this.#changed('silent', active.link.kind, 'its keep-alives are overdue');
    }
  }

  /** When the link breaks if nothing more arrives, to within one keep-alive interval. Null without a link. */
  forecastTimeout(nowMs: number): { readonly leftMs: number; readonly timeoutMs: number } | null {
    if (this.#active === null) return null;
    const timeoutMs = this.#timeout?.limitMs(this.#sharedLateness()) ?? SILENT_AFTER_MS;
    const heardMs = this.#timeout?.heardMs ?? this.#active.lastHeardMs;
    return { timeoutMs, leftMs: Math.max(0, heardMs + timeoutMs - nowMs) };
  }

  /** When the other tab was last heard, however much silence has been forgiven since. */
  get heardMs(): number {
    return this.#timeout?.heardMs ?? this.#active?.lastHeardMs ?? -Infinity;
  }

  /** Restarts the silence timeout after this page itself was stalled. */
  forgiveSilence(nowMs: number): void {
    if (this.#active !== null) this.#active.lastHeardMs = nowMs;
  }

  /** Call when the network changes, since a better link may now be possible. */
  networkChanged(): void {
    this.#connector.networkChanged();
  }

  sendEvents(text: string): boolean {
    return this.#active?.link.sendEvents(text) ?? false;
  }

  closeEvents(): void {
    this.#active?.link.closeEvents();
  }

  sayGoodbye(): void {
    this.#active?.link.sendControl(GOODBYE);
    this.#active?.fallback?.link.sendControl(GOODBYE);
  }

  /** Like {@link end}, for a tab that has left the room. */
  peerGone(reason: string): void {
    this.#active?.link.peerGone?.();
    this.end(reason);
  }

  /** Closes the link and all its sockets with `reason`. Call when either tab has left or changed its seat. */
  end(reason: string): void {
    if (this.#connector.hasEnded) return;
    const active = this.#active;
    const wasOpen = active !== null || this.#connector.isTrying;
    this.#active = null;
    if (active !== null) this.#connector.drop(active);
    this.#connector.end();
    this.#replaced.close();
    for (const { pipe } of this.#waiting.take()) pipe.fail(reason);
    if (wasOpen) this.#changed('down', null, reason);
  }

  /** Time since the last message on the link in use. */
  #silentMs(nowMs: number): number {
    return this.#active === null ? Infinity : nowMs - this.#active.lastHeardMs;
  }

  #make(kind: LinkKind, id: string): NamedLink | RefusedLink {
    const handler: PeerLinkHandler = {
      up: () => this.#connector.connected(made),
      incoming: (port, pipe) => this.#world.incoming(port, pipe),
      moving: (name, pipe) =>
        this.#replaced.socketMoved(name, pipe, [this.#active, this.#connector.relay]),
      control: (text) => this.#heard(made, text),
      events: (text) => {
        if (this.#isActive(made)) this.#world.events(text);
      },
      signal: (data) => this.#world.signal({ kind: 'webrtc', link: id, data }),
      hopeless: (why) => this.#connector.hopeless(made, why),
      closed: (why) => {
        if (this.#active?.fallback?.link === made.link) this.#active.fallback = null;
        if (this.#isActive(made)) this.#ended(why);
        else this.#connector.closed(made, why);
      },
    };
    const link = this.#world.makeLink(kind, id, this.#opens, handler);
    if ('refused' in link) return link;
    const made: NamedLink = { id, link };
    return made;
  }

  #isActive({ link }: NamedLink): boolean {
    return this.#active?.link === link;
  }

  #use({ id, link }: NamedLink, relay: NamedLink | null): void {
    for (const old of [this.#active, relay]) if (old !== null) this.#replaced.add(old);
    const active: ActiveLink = {
      id,
      link,
      lastHeardMs: this.#world.clock.now(),
      answered: this.#opens || link.kind !== 'broadcast',
      silent: false,
      fallback: this.#active,
    };
    this.#active = active;
    this.#changed('up', link.kind, 'connected');
    for (const { port, pipe } of this.#waiting.take()) this.#openOn(link, port, pipe);
    this.#moveSockets(active);
  }

  /**
   * Handles the closing of the link in use. If the other end never used it, both ends fall back to the previous link.
   */
  #ended(reason: string): void {
    const active = this.#active;
    if (active === null || active.fallback === null) return this.#lose(reason);
    const { fallback, lastHeardMs, silent } = active;
    this.#replaced.delete(fallback);
    this.#active = { ...fallback, lastHeardMs, silent };
    active.link.close();
    this.#connector.upgradeLater(fallback);
    this.#changed(this.state, fallback.link.kind, reason);
  }

  /** Closes the link in use, if any, and the links it replaced. */
  #lose(reason: string): void {
    const active = this.#active;
    if (active === null) return;
    this.#active = null;
    active.link.close();
    this.#replaced.close();
    this.#connector.lost(active.link.kind, reason);
  }

  /** The initiator migrates the sockets of replaced links to WebRTC. */
  #moveSockets(active: ActiveLink): void {
    if (this.#opens && active.link.kind === 'webrtc') this.#replaced.moveSocketsTo(active);
  }

  #openOn(link: PeerLink, port: Port, pipe: PendingPipe): void {
    if (!pipe.closed) pipe.attach(link.open(port, pipe.linkHandler));
  }

  #heard(on: NamedLink, text: string): void {
    const active = this.#active;
    if (active === null) return;
    this.#replaced.heard(on.link);
    if (active.link === on.link) active.fallback = null;
    else if (active.fallback?.link !== on.link) return;
    active.answered = true;
    active.lastHeardMs = this.#world.clock.now();
    if (active.silent) {
      active.silent = false;
      this.#changed('up', active.link.kind, 'it is heard again');
    }
    this.#timeout?.heard(active.lastHeardMs, this.#sharedLateness());
    this.#world.control(text);
  }

  #changed(state: LinkState, via: LinkKind | null, reason: string): void {
    // The first keep-alive on a new link may be as late as any other.
    if (state === 'up') this.#timeout?.heard(this.#world.clock.now(), this.#sharedLateness());
    this.#world.changed(state, via, reason);
  }

  #sharedLateness(): KeepAliveGapTracker | null {
    return this.#world.sameBrowser() ? this.#lateness : null;
  }
}
