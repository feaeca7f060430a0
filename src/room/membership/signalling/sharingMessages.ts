/** The messages with which the Invite dialog learns and changes where the room server can be reached. Pure. */

import {
  anyText,
  flag,
  listOf,
  maybe,
  nonNegative,
  nullable,
  oneOf,
  shape,
  variants,
} from '../../../core/wire/fieldCodec.ts';

/** Relative to the app's folder. */
export const SHARING_PATH = 'sharing';

/** The answer to `GET sharing`. */
export interface SharingInfo {
  readonly publicUrl: string | null;
  /** The WebSocket URL of the control port, to which the room's relay name is appended. Null if the page is evidently remote. */
  readonly controlUrl: string | null;
  /** Set from the moment that a tunnel is requested, before it has an address. */
  readonly hasTunnel?: boolean | undefined;
}

export interface LanAddress {
  readonly address: string;
  /** The network interface, such as `en0`. */
  readonly name: string;
}

/** What hides the room server's addresses from other devices. */
export type Isolation = 'wsl' | 'container';

/** The tunnel that the room server runs itself. It first requests an address, and then connects. */
export type TunnelStatus =
  | { readonly state: 'requesting' }
  | { readonly state: 'connecting' }
  | {
      readonly state: 'connected';
      readonly url: string;
      readonly isReconnecting?: boolean | undefined;
    }
  | {
      readonly state: 'failed';
      readonly problem: string;
      /** Set if the program is missing. */
      readonly installCommand?: string | undefined;
    };

export interface AddressCheck {
  /** Null if the address reaches this server. */
  readonly problem: string | null;
  /**
   * Whether a check of this address has ever succeeded. A failure alone proves little: inside a
   * container, for example, the server may be unable to reach an address that works for guests.
   */
  readonly hasWorked: boolean;
  /** The problem may affect only this computer. */
  readonly isUncertain?: boolean | undefined;
}

/** The control port sends this whenever it changes. */
export interface SharingStatus {
  /** This machine's addresses. The one that guests are most likely to reach comes first. */
  readonly addresses: readonly LanAddress[];
  readonly isolation?: Isolation | undefined;
  readonly lanUrl: string | null;
  readonly publicUrl: string | null;
  /** The latest check of `publicUrl`. */
  readonly check?: AddressCheck | undefined;
  readonly tunnel?: TunnelStatus | undefined;
  /** With `--host`, the server listens on the network for as long as it runs. */
  readonly isAlwaysOnLan: boolean;
  /** The other devices that are connected to this room. */
  readonly deviceCount: number;
}

export type SharingCommand =
  /**
   * With a null address, the room server picks the address that guests are most likely to reach.
   */
  | { readonly kind: 'shareOnLan'; readonly address: string | null }
  | { readonly kind: 'setPublicUrl'; readonly url: string }
  | { readonly kind: 'checkPublicUrl' }
  /**
   * The command is answered immediately, and the status then shows the progress. A running tunnel
   * is replaced only if it has a problem.
   */
  | { readonly kind: 'startTunnel' }
  | { readonly kind: 'stopTunnel' }
  | { readonly kind: 'stop' };

export type SharingMessage =
  | { readonly kind: 'status'; readonly status: SharingStatus }
  /** Answers a command. `problem` is a message for the user. */
  | { readonly kind: 'result'; readonly problem: string | null };

export const sharingInfoField = shape<SharingInfo>({
  publicUrl: nullable(anyText),
  controlUrl: nullable(anyText),
  hasTunnel: maybe(flag),
});

export const sharingCommandField = variants<'kind', SharingCommand>('kind', {
  shareOnLan: { address: nullable(anyText) },
  setPublicUrl: { url: anyText },
  checkPublicUrl: {},
  startTunnel: {},
  stopTunnel: {},
  stop: {},
});

export const sharingMessageField = variants<'kind', SharingMessage>('kind', {
  status: {
    status: shape<SharingStatus>({
      addresses: listOf(shape<LanAddress>({ address: anyText, name: anyText }), Infinity),
      isolation: maybe(oneOf('wsl', 'container')),
      lanUrl: nullable(anyText),
      publicUrl: nullable(anyText),
      check: maybe(
        shape<AddressCheck>({
          problem: nullable(anyText),
          hasWorked: flag,
          isUncertain: maybe(flag),
        }),
      ),
      tunnel: maybe(
        variants<'state', TunnelStatus>('state', {
          requesting: {},
          connecting: {},
          connected: { url: anyText, isReconnecting: maybe(flag) },
          failed: { problem: anyText, installCommand: maybe(anyText) },
        }),
      ),
      isAlwaysOnLan: flag,
      deviceCount: nonNegative,
    }),
  },
  result: { problem: nullable(anyText) },
});
