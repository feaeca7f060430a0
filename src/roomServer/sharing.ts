/** Where guests reach the room server: a listener on the LAN that opens and closes at run time, a public address, or its own tunnel. */

import { errorMessage } from '../core/base/errors.ts';
import { toPublicUrl } from '../room/membership/invites/folderUrl.ts';
import type {
  Isolation,
  LanAddress,
  SharingCommand,
  SharingStatus,
  TunnelStatus,
} from '../room/membership/signalling/sharingMessages.ts';
import type { Listener } from './listener.ts';
import { PublicAddress } from './publicAddress.ts';
import type { CheckAddress } from './publicUrlCheck.ts';
import { QuickTunnel } from './quickTunnel.ts';
import { TunnelAddress } from './tunnelAddress.ts';

export interface SharingWorld {
  readonly scheme: 'http' | 'https';
  /** The port of the main listener. */
  readonly port: number;
  /** Whether the main listener accepts connections on every interface. */
  readonly isAlwaysOnLan: boolean;
  readonly listAddresses: () => readonly LanAddress[];
  readonly isolation?: Isolation | undefined;
  readonly listen: (address: string) => Promise<Listener>;
  readonly check: CheckAddress;
  /** Whether a page of this origin is connected. */
  readonly hasPageFrom: (origin: string) => boolean;
  /** The environment in which `cloudflared` is looked up and run (default: no tunnel can start). */
  readonly tunnelEnv?: NodeJS.ProcessEnv;
  /** Prints a line in the terminal. */
  readonly report: (line: string) => void;
}

export class Sharing {
  readonly #world: SharingWorld;
  #public: PublicAddress | TunnelAddress | null;
  #tunnel: QuickTunnel | null = null;
  /** The address that the user has chosen. It needs no listener of its own if the server is always on the LAN. */
  #lan: { readonly address: string; readonly listener: Listener | null } | null = null;
  #isClosed = false;
  /** Changes run one at a time, so that two tabs cannot open two listeners. */
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(world: SharingWorld, publicUrl: string | null) {
    this.#world = world;
    this.#public = publicUrl === null ? null : new PublicAddress(publicUrl, world.check);
  }

  get publicUrl(): string | null {
    return this.#public?.url ?? null;
  }

  get hasTunnel(): boolean {
    return this.#tunnel !== null;
  }

  /** Called regularly while a page is there to show the result. */
  checkIfDue(): void {
    this.#public?.checkIfDue();
  }

  status(): Omit<SharingStatus, 'deviceCount'> {
    const { scheme, isAlwaysOnLan, listAddresses } = this.#world;
    const addresses = listAddresses();
    const address = this.#lan?.address ?? (isAlwaysOnLan ? addresses[0]?.address : undefined);
    const port = this.#lan?.listener?.port ?? this.#world.port;
    return {
      addresses,
      isolation: this.#world.isolation,
      lanUrl: address === undefined ? null : `${scheme}://${address}:${port}/`,
      publicUrl: this.publicUrl,
      check: this.#public?.result,
      tunnel: this.#tunnelStatus(),
      isAlwaysOnLan,
    };
  }

  /** Resolves with null on success, and otherwise with a message for the user. */
  async run(command: SharingCommand): Promise<string | null> {
    if (this.#isClosed) return 'The room server is shutting down.';
    switch (command.kind) {
      case 'shareOnLan':
        return this.#enqueue(() => this.#shareOnLan(command.address));
      case 'setPublicUrl':
        return this.#enqueue(() => this.#setPublicUrl(command.url));
      case 'checkPublicUrl':
        return this.#public?.check() ?? null;
      case 'startTunnel':
        return this.#enqueue(() => this.#startTunnel());
      case 'stopTunnel':
        return this.#enqueue(() => this.#stopTunnel());
      case 'stop':
        return this.#enqueue(() => this.#stop());
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lastChange;
    await this.#stopTunnel();
    await this.#lan?.listener?.close();
  }

  #tunnelStatus(): TunnelStatus | undefined {
    const status = this.#tunnel?.status;
    return status?.state === 'connected' && this.#public instanceof TunnelAddress
      ? { ...status, isReconnecting: this.#public.isReconnecting }
      : status;
  }

  #enqueue(change: () => Promise<void> | void): Promise<string | null> {
    const result = this.#lastChange.then(change).then(() => null, errorMessage);
    this.#lastChange = result;
    return result;
  }

  async #shareOnLan(requested: string | null): Promise<void> {
    const { isAlwaysOnLan, listAddresses, listen, report } = this.#world;
    const addresses = listAddresses().map(({ address }) => address);
    const address = requested ?? addresses[0];
    if (address === undefined) {
      throw new Error('This computer is not on a network. Connect to Wi-Fi, and try again.');
    }
    if (!addresses.includes(address)) throw new Error(`This computer has no address ${address}.`);
    if (address === this.#lan?.address) return;
    const listener = isAlwaysOnLan ? null : await listen(address);
    if (this.#tunnel?.isRunning === false) await this.#stopTunnel();
    const previous = this.#lan;
    this.#lan = { address, listener };
    await previous?.listener?.close();
    report(`Sharing on this network at ${this.status().lanUrl}`);
  }

  async #startTunnel(): Promise<void> {
    const { scheme, port, tunnelEnv, report } = this.#world;
    if (tunnelEnv === undefined) throw new Error('This room server cannot run a tunnel.');
    const hasProblem = (this.#public?.result?.problem ?? null) !== null;
    if (this.#tunnel?.isRunning === true && !hasProblem) return;
    await this.#stopTunnel();
    report(
      'Starting cloudflared. Anybody with its address will reach this room server through Cloudflare.',
    );
    this.#public = null;
    this.#tunnel = new QuickTunnel(`${scheme}://127.0.0.1:${port}`, tunnelEnv, (status) =>
      this.#tunnelChanged(status),
    );
  }

  #tunnelChanged(status: TunnelStatus): void {
    const { check, hasPageFrom, report } = this.#world;
    if (status.state === 'connected' && this.#public instanceof TunnelAddress) {
      this.#public.setConnected(status.isReconnecting !== true);
    } else if (status.state === 'connected') {
      const { origin } = new URL(status.url);
      this.#public = new TunnelAddress(status.url, check, () => hasPageFrom(origin));
      report(`Sharing on the internet at ${status.url} (Invite has the link to your room).`);
    } else if (status.state === 'failed') {
      this.#public = null;
      report(status.problem);
      const detail = status.installCommand ?? this.#tunnel?.lastError ?? null;
      if (detail !== null) report(`  ${detail}`);
    }
  }

  async #stopTunnel(): Promise<void> {
    if (this.#tunnel === null) return;
    const { isRunning } = this.#tunnel;
    await this.#tunnel.stop();
    this.#tunnel = this.#public = null;
    if (isRunning) this.#world.report('Stopped sharing on the internet.');
  }

  async #setPublicUrl(text: string): Promise<void> {
    const url = toPublicUrl(text);
    if (url === null) throw new Error('Enter an address such as https://rooms.example.org.');
    // Entering the tunnel's own address must not end it.
    if (url !== this.publicUrl) await this.#stopTunnel();
    if (this.#tunnel === null) this.#public = new PublicAddress(url, this.#world.check);
    this.#world.report(`Invite links now use the public address ${url}`);
  }

  async #stop(): Promise<void> {
    const { report } = this.#world;
    await this.#stopTunnel();
    const [listener, publicUrl] = [this.#lan?.listener ?? null, this.publicUrl];
    this.#lan = null;
    this.#public = null;
    if (publicUrl !== null) report(`Invite links no longer use ${publicUrl}`);
    if (listener === null) return;
    await listener.close();
    report('Stopped sharing on this network.');
  }
}
