/** Where guests reach the room server: a listener on the LAN that opens and closes at run time, or a public address. */

import { errorMessage } from '../core/base/errors.ts';
import { toPublicUrl } from '../room/membership/invites/folderUrl.ts';
import type {
  Isolation,
  LanAddress,
  SharingCommand,
  SharingStatus,
} from '../room/membership/signalling/sharingMessages.ts';
import type { Listener } from './listener.ts';

export interface SharingWorld {
  readonly scheme: 'http' | 'https';
  /** The port of the main listener. */
  readonly port: number;
  /** Whether the main listener accepts connections on every interface. */
  readonly isAlwaysOnLan: boolean;
  readonly listAddresses: () => readonly LanAddress[];
  readonly isolation?: Isolation | undefined;
  readonly listen: (address: string) => Promise<Listener>;
  readonly check: (publicUrl: string) => Promise<string | null>;
  /** Prints a line in the terminal. */
  readonly report: (line: string) => void;
}

export class Sharing {
  readonly #world: SharingWorld;
  #publicUrl: string | null;
  /** The address that the user has chosen. It needs no listener of its own if the server is always on the LAN. */
  #lan: { readonly address: string; readonly listener: Listener | null } | null = null;
  #isSetByPage = false;
  #isClosed = false;
  /** Changes run one at a time, so that two tabs cannot open two listeners. */
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(world: SharingWorld, publicUrl: string | null) {
    this.#world = world;
    this.#publicUrl = publicUrl;
  }

  get publicUrl(): string | null {
    return this.#publicUrl;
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
      publicUrl: this.#publicUrl,
      isAlwaysOnLan,
      isSetByPage: this.#isSetByPage,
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
        return this.#publicUrl === null ? null : this.#world.check(this.#publicUrl);
      case 'stop':
        return this.#enqueue(() => this.#stop());
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lastChange;
    await this.#lan?.listener?.close();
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
    const previous = this.#lan;
    this.#lan = { address, listener };
    this.#isSetByPage = true;
    await previous?.listener?.close();
    report(`Sharing on this network at ${this.status().lanUrl}`);
  }

  #setPublicUrl(text: string): void {
    const url = toPublicUrl(text);
    if (url === null) throw new Error('Enter an address such as https://rooms.example.org.');
    this.#publicUrl = url;
    this.#isSetByPage = true;
    this.#world.report(`Invite links now use the public address ${url}`);
  }

  async #stop(): Promise<void> {
    const { report } = this.#world;
    const [listener, publicUrl] = [this.#lan?.listener ?? null, this.#publicUrl];
    this.#lan = null;
    this.#publicUrl = null;
    this.#isSetByPage = false;
    if (publicUrl !== null) report(`Invite links no longer use ${publicUrl}`);
    if (listener === null) return;
    await listener.close();
    report('Stopped sharing on this network.');
  }
}
