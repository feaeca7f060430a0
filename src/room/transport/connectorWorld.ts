/** What a `Connector` and its attempts need from the tab, and from the user of the link. */

import type { Clock } from '../../core/ports/clock.ts';
import type { LinkLossCause } from '../../core/ports/probe.ts';
import type { LinkSignal } from '../membership/signalling/messages.ts';
import type { LinkKind, RefusedLink } from './peerLink.ts';
import type { NamedLink } from './replacedLinks.ts';

export interface ConnectorWorld {
  readonly clock: Clock;
  newLinkId(): string;
  signal(signal: LinkSignal): void;
  /** The other tab is in this browser, so a BroadcastChannel can reach it. */
  sameBrowser(): boolean;
  /** Whether the first link to a tab of this browser is a BroadcastChannel. */
  readonly startsOnBroadcast?: boolean;
  /** Whether the first link is relayed. */
  readonly startsOnRelay?: boolean;
  /**
   * Whether the last link to the other tab was relayed. If so, the relay is tried at once, without
   * first waiting for WebRTC.
   */
  wasRelayed?(): boolean;
  /** Returns whether an upgrade to WebRTC may start now. By default it may. */
  takeUpgradeTurn?(): boolean;
  changed(
    state: 'connecting' | 'down',
    via: LinkKind | null,
    reason: string,
    cause?: LinkLossCause,
  ): void;
}

/** Creates the links that the connector tries, and uses those that connect. */
export interface LinkUser {
  /** The link in use. */
  active(): NamedLink | null;
  /** Whether a message arrived recently on the link in use. */
  isHeard(): boolean;
  /** Whether both tabs share a machine that is so busy that a WebRTC attempt would fail and delay their servers. */
  isBusy(): boolean;
  /** Creates our end of a link, which reports to `connected`, `hopeless` and `closed`. */
  make(kind: LinkKind, id: string): NamedLink | RefusedLink;
  /** Switches to this link. The other end may use `relay` until it has switched too. */
  use(link: NamedLink, relay: NamedLink | null): void;
  /** Closes the link in use, if any, and calls `lost`. */
  lose(reason: string): void;
  /**
   * The other end closed the link in use. Falls back to the previous link and calls `upgradeLater`, or else behaves
   * like `lose`.
   */
  ended(reason: string): void;
  /** The first WebRTC attempt has failed, so the link in use stays. */
  keep(reason: string): void;
}
