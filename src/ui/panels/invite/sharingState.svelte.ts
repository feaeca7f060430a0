/** Where guests can reach the room server. A page on the server's own machine can also change that. */

import { errorMessage } from '../../../core/base/errors.ts';
import { readOrNull } from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';
import { CryptoRandom } from '../../../platform/browser/worker/workerWorld.ts';
import { parseRoomLink } from '../../../room/membership/invites/roomLink.ts';
import { Sealer } from '../../../room/membership/signalling/sealing.ts';
import {
  SHARING_PATH,
  type SharingCommand,
  sharingInfoField,
  sharingMessageField,
  type SharingStatus,
} from '../../../room/membership/signalling/sharingMessages.ts';

const NO_CONTROL = 'This page cannot reach the room server’s control port.';

export class SharingState {
  isLoading = $state(true);
  /** Null unless this page may change sharing. */
  status: SharingStatus | null = $state.raw(null);
  /** Why the last change failed. */
  problem: string | null = $state(null);
  #isChecking = $state(false);
  /** The result of checking the public address. Null until it is known. */
  readonly check = $derived.by(() => (this.#isChecking ? null : (this.status?.check ?? null)));
  /** A tunnel is still opening, so there is no link to hand out yet. */
  readonly isOpeningTunnel = $derived.by(() => {
    const state = this.status?.tunnel?.state;
    return state === 'requesting' || state === 'connecting';
  });
  /**
   * Whether the room server is shared in a way that Stop sharing can end. Sharing through `--host`
   * cannot be stopped.
   */
  readonly isStoppable = $derived.by(() => {
    const { status } = this;
    return (
      status !== null &&
      (status.publicUrl !== null || (!status.isAlwaysOnLan && status.lanUrl !== null))
    );
  });
  publicUrl: string | null = $state(null);
  hasTunnel = $state(false);
  /** The app's address for guests, or null if it is the page's own. */
  guestUrl: string | null = $state(null);
  #socket: WebSocket | null = null;
  readonly #awaitingResult: ((problem: string | null) => void)[] = [];

  /** Returns a function that disconnects. With `onlyIfPublic`, `status` stays null unless there is a public address or a tunnel. */
  connect(roomUrl: string, { onlyIfPublic = false } = {}): () => void {
    const connection = new AbortController();
    this.#load(roomUrl, onlyIfPublic, connection.signal).catch((error: unknown) => {
      if (connection.signal.aborted) return;
      this.#ended(`The room server did not report its address (${errorMessage(error)}).`);
    });
    return () => connection.abort();
  }

  /** Resolves with whether the command succeeded. */
  async change(command: SharingCommand): Promise<boolean> {
    this.problem = await this.#send(command);
    return this.problem === null;
  }

  async checkPublicUrl(): Promise<void> {
    this.#isChecking = true;
    // The reply can be ignored. The room server also puts the result into its sharing status, where
    // `check` reads it.
    await this.#send({ kind: 'checkPublicUrl' });
    this.#isChecking = false;
  }

  async #load(roomUrl: string, onlyIfPublic: boolean, signal: AbortSignal): Promise<void> {
    const parsed = parseRoomLink(roomUrl);
    if (import.meta.env.MODE === 'site' || parsed.kind !== 'room') return this.#ended(null);
    const response = await fetch(SHARING_PATH, { signal });
    // `info` is null if the page was served by an ordinary web server, which answers this path with
    // something else.
    const info = readOrNull(sharingInfoField, tryParseJson(await response.text()));
    this.guestUrl = this.publicUrl = info?.publicUrl ?? null;
    this.hasTunnel = info?.hasTunnel === true;
    if (onlyIfPublic && this.publicUrl === null && !this.hasTunnel) return this.#ended(null);
    // Check the hostname too: behind a proxy that adds no headers, the server mistakes a guest for
    // a local page.
    const isLocal = ['127.0.0.1', 'localhost'].includes(location.hostname);
    if (!isLocal || info === null || info.controlUrl === null) return this.#ended(null);
    const { relayName } = new Sealer(parsed.link.room, parsed.link.key, new CryptoRandom());
    const socket = new WebSocket(info.controlUrl + relayName);
    socket.addEventListener('message', ({ data }) => this.#received(String(data)), { signal });
    // The socket never opens if only the app's port is forwarded, as with `ssh -L`. The dialog then
    // explains `--public-url`.
    const ended = (): void => this.#ended(this.status === null ? null : NO_CONTROL);
    socket.addEventListener('close', ended, { signal });
    // Also listen for `error`. On an HTTPS page, Safari blocks the socket and sends no `close`
    // event.
    socket.addEventListener('error', () => this.status === null && ended(), { signal });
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
    const { publicUrl, lanUrl, tunnel } = message.status;
    this.publicUrl = publicUrl;
    this.hasTunnel = tunnel !== undefined;
    this.status = message.status;
    this.guestUrl = publicUrl ?? lanUrl;
    this.isLoading = false;
  }

  #ended(problem: string | null): void {
    this.status = null;
    this.isLoading = false;
    this.problem = problem;
    for (const resolve of this.#awaitingResult.splice(0)) resolve(NO_CONTROL);
  }
}
