/**
 * The `Network` port of a page that is a client of a tab's server. Each connection posts a connect request with its own
 * message port to the tab's window. It cannot listen.
 */

import type { Clock, Timer } from '../../../core/ports/clock.ts';
import type {
  Address,
  Connection,
  ConnectionHandler,
  Listener,
  Network,
} from '../../../core/ports/network.ts';
import { ByteSocket, RESET } from '../../../room/transport/byteSocket.ts';
import {
  HANDSHAKE_BUSY,
  HANDSHAKE_CONFIRM,
  GUEST_VERSION,
  HANDSHAKE_ACK,
  type GuestConnectRequest,
  HANDSHAKE_REFUSE,
  HANDSHAKE_ACCEPT,
} from './handshake.ts';
import {
  copyIfPartialView,
  type Pipe,
  type PipeHandler,
  type PipeMessage,
} from '../../../room/transport/pipe.ts';

/** Interval between connect requests. They are repeated, because a tab that is still loading misses them. */
const RETRY_INTERVAL_MS = 250;

/** The tab's window: an iframe's `contentWindow`, the result of `window.open`, `window.opener` or `window.parent`. */
export type TabWindow = Pick<Window, 'postMessage'>;

/** The last answer that the tab has given to any connect request. */
type TabAnswer =
  | { readonly kind: 'none' | 'asking' | 'accepted' }
  | { readonly kind: 'busy' | 'refused'; readonly reason: string };

export class TabNetwork implements Network {
  readonly #tab: TabWindow;
  readonly #origin: string;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #refused: () => void;
  #answer: TabAnswer = { kind: 'none' };
  #nextConnection = 1;

  /** Only a page of `origin` receives the connect requests. `refused` is called if the tab refuses permanently. */
  constructor(tab: TabWindow, origin: string, clock: Pick<Clock, 'after'>, refused: () => void) {
    this.#tab = tab;
    this.#origin = origin;
    this.#clock = clock;
    this.#refused = refused;
  }

  /** Why the tab refused permanently, or null. */
  get refusal(): string | null {
    return this.#answer.kind === 'refused' ? this.#answer.reason : null;
  }

  /** What a client without a session is waiting for, and what to check. */
  describeWait(): string {
    switch (this.#answer.kind) {
      case 'none':
        return "the tab did not answer. Check that it has loaded a room's link, that origin is the tab's origin, and that its room server allows this page (--embed, or tabkeeperEmbedders in Playwright)";
      case 'asking':
        return 'the tab asked its user to allow this page, and got no answer. In a test, click the button with the test id guest-allow';
      case 'accepted':
        return 'the tab accepted this page, but its server did not open a session. Check that the server is running and the room has a quorum';
      case 'busy':
      case 'refused':
        return this.#answer.reason;
    }
  }

  listen(
    port: string,
    _address: Address,
    _accept: unknown,
    failed: (reason: string) => void,
  ): Listener {
    queueMicrotask(() => failed(`a page has no ${port} port`));
    return { close: () => {} };
  }

  connect(address: Address, _port: string, handler: ConnectionHandler): Connection {
    const socket = new ByteSocket(this.#nextConnection++, address, handler);
    const postRequest = (port: MessagePort): void => {
      const message: GuestConnectRequest = { tabkeeper: 'connect', version: GUEST_VERSION };
      this.#tab.postMessage(message, this.#origin, [port]);
    };
    const report = (answer: TabAnswer): void => {
      if (this.refusal !== null) return;
      // Every retry is acknowledged first, but a tab that has accepted this page does not ask its user again.
      if (answer.kind === 'asking' && this.#answer.kind === 'accepted') return;
      this.#answer = answer;
      if (answer.kind === 'refused') this.#refused();
    };
    socket.attach(new Dial(socket.pipeHandler, this.#clock, postRequest, report));
    return socket;
  }
}

class Dial implements Pipe {
  readonly #handler: PipeHandler;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #postRequest: (port: MessagePort) => void;
  readonly #report: (answer: TabAnswer) => void;
  #stage: 'requesting' | 'heard' | 'open' | 'ended' = 'requesting';
  #port: MessagePort | null = null;
  #timer: Timer | null = null;
  /** Messages sent before the handshake completes. The socket's flow-control window limits their size. */
  #early: PipeMessage[] = [];

  constructor(
    handler: PipeHandler,
    clock: Pick<Clock, 'after'>,
    postRequest: (port: MessagePort) => void,
    report: (answer: TabAnswer) => void,
  ) {
    this.#handler = handler;
    this.#clock = clock;
    this.#postRequest = postRequest;
    this.#report = report;
    this.#sendRequest();
  }

  send(message: PipeMessage): void {
    if (this.#stage === 'open') this.#port?.postMessage(copyIfPartialView(message));
    else this.#early.push(message);
  }

  close(): void {
    // The tab has acknowledged this port and would otherwise keep a slot for it.
    if (this.#stage === 'heard') this.#port?.postMessage(RESET);
    this.#end();
  }

  #sendRequest(): void {
    this.#port?.close();
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    port1.onmessage = ({ data }: MessageEvent<unknown>) => this.#received(data);
    port1.addEventListener('close', () => {
      if (this.#port === port1) this.#lost('the tab is gone');
    });
    this.#postRequest(port2);
    this.#timer = this.#clock.after(RETRY_INTERVAL_MS, () => this.#sendRequest());
  }

  #received(message: unknown): void {
    if (typeof message !== 'string' && !(message instanceof Uint8Array)) return;
    if (this.#stage === 'open') this.#handler.message(message);
    else if (typeof message === 'string') this.#answered(message.charAt(0), message.slice(1));
  }

  /** Handles the tab's handshake messages. */
  #answered(word: string, reason: string): void {
    switch (word) {
      case HANDSHAKE_ACK:
        this.#timer?.cancel();
        this.#stage = 'heard';
        this.#report({ kind: 'asking' });
        this.#port?.postMessage(HANDSHAKE_CONFIRM);
        return;
      case HANDSHAKE_ACCEPT:
        this.#stage = 'open';
        this.#report({ kind: 'accepted' });
        for (const message of this.#early.splice(0)) this.send(message);
        return;
      case HANDSHAKE_REFUSE:
        this.#lost(reason);
        this.#report({ kind: 'refused', reason });
        return;
      case HANDSHAKE_BUSY:
        this.#report({ kind: 'busy', reason });
        this.#lost(reason);
        return;
      default:
        this.#lost('the tab ended the connection');
    }
  }

  #lost(reason: string): void {
    if (this.#stage === 'ended') return;
    this.#end();
    this.#handler.closed(reason);
  }

  #end(): void {
    this.#stage = 'ended';
    this.#timer?.cancel();
    this.#early = [];
    const port = this.#port;
    this.#port = null;
    port?.close();
  }
}
