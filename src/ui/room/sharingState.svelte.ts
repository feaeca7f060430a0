/** Where guests can reach the room server. A page on the server's own machine can also change that. */

import { errorMessage } from '../../core/base/errors.ts';
import { readOrNull, tryParseJson } from '../../core/wire/fieldCodec.ts';
import { CryptoRandom } from '../../platform/browser/worker/workerWorld.ts';
import { parseRoomLink } from '../../room/membership/invites/roomLink.ts';
import { Sealer } from '../../room/membership/signalling/sealing.ts';
import {
  SHARING_PATH,
  type SharingCommand,
  sharingInfoField,
  sharingMessageField,
  type SharingStatus,
} from '../../room/membership/signalling/sharingMessages.ts';

const NO_CONTROL = 'This page cannot reach the room server’s control port.';

export class SharingState {
  isLoading = $state(true);
  /** Null unless this page may change sharing. */
  status: SharingStatus | null = $state.raw(null);
  /** Why the last change failed. */
  problem: string | null = $state(null);
  /** The result of checking the public address. Null until it is known. */
  check: { readonly problem: string | null } | null = $state.raw(null);
  /** The app's address for guests, or null if it is the page's own. */
  guestUrl: string | null = $state(null);
  #socket: WebSocket | null = null;
  readonly #awaitingResult: ((problem: string | null) => void)[] = [];

  /** Returns a function that disconnects. */
  connect(roomUrl: string): () => void {
    const connection = new AbortController();
    this.#load(roomUrl, connection.signal).catch((error: unknown) => {
      if (connection.signal.aborted) return;
      this.#ended(`The room server did not report its address (${errorMessage(error)}).`);
    });
    return () => connection.abort();
  }

  /** Resolves with whether it succeeded. */
  async change(command: SharingCommand): Promise<boolean> {
    this.problem = await this.#send(command);
    return this.problem === null;
  }

  async checkPublicUrl(): Promise<void> {
    const { guestUrl } = this;
    this.check = null;
    const problem = await this.#send({ kind: 'checkPublicUrl' });
    if (guestUrl === this.guestUrl) this.check = { problem };
  }

  async #load(roomUrl: string, signal: AbortSignal): Promise<void> {
    const parsed = parseRoomLink(roomUrl);
    if (import.meta.env.MODE === 'site' || parsed.kind !== 'room') return this.#ended(null);
    const response = await fetch(SHARING_PATH, { signal });
    // Any other web server answers with something else.
    const info = readOrNull(sharingInfoField, tryParseJson(await response.text()));
    this.guestUrl = info?.publicUrl ?? null;
    // Behind a proxy that adds no headers, the server takes a guest for a local page.
    const isLocal = ['127.0.0.1', 'localhost'].includes(location.hostname);
    if (!isLocal || info === null || info.controlUrl === null) return this.#ended(null);
    const { relayName } = new Sealer(parsed.link.room, parsed.link.key, new CryptoRandom());
    const socket = new WebSocket(info.controlUrl + relayName);
    socket.addEventListener('message', ({ data }) => this.#received(String(data)), { signal });
    // It never opens if only the app's port is forwarded, as with `ssh -L`. The dialog then explains `--public-url`.
    socket.addEventListener('close', () => this.#ended(this.status === null ? null : NO_CONTROL), {
      signal,
    });
    signal.addEventListener('abort', () => {
      socket.close();
      this.#ended(null);
    });
    this.#socket = socket;
    this.problem = null;
  }

  #send(command: SharingCommand): Promise<string | null> {
    if (this.#socket?.readyState !== WebSocket.OPEN) return Promise.resolve(NO_CONTROL);
    this.#socket.send(JSON.stringify(command));
    return new Promise((resolve) => this.#awaitingResult.push(resolve));
  }

  #received(text: string): void {
    const message = readOrNull(sharingMessageField, tryParseJson(text));
    if (message === null) return this.#ended('The room server has changed. Reload this page.');
    if (message.kind === 'result') return this.#awaitingResult.shift()?.(message.problem);
    const { publicUrl, lanUrl } = message.status;
    const needsCheck = publicUrl !== null && publicUrl !== this.status?.publicUrl;
    this.status = message.status;
    this.guestUrl = publicUrl ?? lanUrl;
    this.isLoading = false;
    if (needsCheck) void this.checkPublicUrl();
  }

  #ended(problem: string | null): void {
    this.status = null;
    this.isLoading = false;
    this.problem = problem;
    for (const resolve of this.#awaitingResult.splice(0)) resolve(NO_CONTROL);
  }
}
