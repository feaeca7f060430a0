/**
 * Relays one client connection to a server. Each run's fault targets one request. If that request
 * arrives on this connection, the relay injects the fault.
 */

import type { Socket } from 'node:net';
import { readConnectRequest, readConnectResponse } from '../../../../core/wire/connectRecords.ts';
import { JuteError, JuteReader } from '../../../../core/wire/jute.ts';
import { Xid } from '../../../../core/wire/opCodes.ts';
import type { Call } from '../../trace.ts';
import { Conversation } from './conversation.ts';
import { dial, FrameSocket } from './frameSocket.ts';
import type { RunLog } from './runLog.ts';
import { rewriteConfig } from './wireCalls.ts';
import type { GatedRelay, WriteGate } from './writeGate.ts';

/** A client with a watch counts as waiting once it has made no call for this long, or another session writes. */
const WAITING_AFTER_MS = 100;

export interface RelayHost {
  readonly log: RunLog;
  readonly gate: WriteGate;
  readonly isAdmin: boolean;
  /** The address that this client should use in place of a server's own. */
  publicAddress(address: string): string;
  /** Calls `onCrashed` with the server's id once it is down. */
  crashLeader(onCrashed: (server: number) => void): void;
  fail(error: unknown): void;
}

export class ClientRelay implements GatedRelay {
  readonly #host: RelayHost;
  readonly #client: FrameSocket;
  #server: FrameSocket | null = null;
  #conversation: Conversation | null = null;
  /** Requests that wait for the handshake, or for a server. */
  readonly #held: Uint8Array[] = [];
  /**
   * The unanswered requests with which the relay moves the session to another server. Their replies are not passed to
   * the client.
   */
  #reconnecting: Uint8Array[] = [];
  readonly #waitTimer = setTimeout(() => this.offerWaits(), WAITING_AFTER_MS).unref();
  #unansweredCount = 0;
  #onIdle: (() => void) | null = null;
  /** In the state `losing`, new requests are dropped. In `silent`, replies are dropped too. */
  #state: 'holding' | 'forwarding' | 'losing' | 'silent' | 'closed' = 'holding';

  /** Holds the client's requests until {@link attach}. */
  constructor(socket: Socket, host: RelayHost) {
    this.#host = host;
    host.gate.relays.add(this);
    this.#client = new FrameSocket(socket, {
      received: (frame) => {
        this.#held.push(frame);
        this.#flush();
      },
      closed: () => this.close(),
      failed: host.fail,
    });
  }

  attach(address: string): void {
    if (this.#state === 'closed') return;
    const frames = this.#conversation === null ? [] : this.#conversation.reconnectFrames();
    if (frames === null) return this.close();
    this.#server = new FrameSocket(dial(address), {
      received: (frame) => this.#reply(frame),
      closed: () => this.close(),
      failed: this.#host.fail,
    });
    this.#reconnecting = frames;
    this.#continueReconnecting();
  }

  /**
   * Disconnects from the server once it has answered all requests. The client's connection stays open, and its new
   * requests are held.
   */
  async detach(): Promise<void> {
    if (this.#state === 'closed') return;
    this.#state = 'holding';
    await new Promise<void>((resolve) => this.#whenIdle(resolve));
    this.#server?.close();
  }

  close(): void {
    this.#state = 'closed';
    clearTimeout(this.#waitTimer);
    this.#host.gate.relays.delete(this);
    this.#conversation?.end();
    this.#client.close();
    this.#server?.close();
    this.#becameIdle();
  }

  offerWaits(): void {
    const { log, gate } = this.#host;
    const conversation = this.#conversation;
    if (conversation === null || !log.offerDisconnect(conversation.takeNewWaits(), 'after')) return;
    const call = log.targetCall;
    log.injected(`${call?.client}'s connection breaks while it watches \`${call?.subject}\`.`);
    gate.holdFor(conversation.session);
    this.close();
  }

  /**
   * If the run's fault targets the watch of this notification, breaks the connection instead of
   * delivering the notification. To the client, that looks as if the znode changed while it was
   * disconnected.
   */
  #dropsNotification(frame: Uint8Array, conversation: Conversation): boolean {
    const { log } = this.#host;
    if (!log.offerDisconnect(conversation.waitsEndedBy(frame), 'during')) return false;
    const call = log.targetCall;
    log.injected(
      `${call?.client}'s connection breaks just before the watch event for \`${call?.subject}\` arrives.`,
    );
    this.close();
    return true;
  }

  flush(): void {
    try {
      this.#flush();
    } catch (error) {
      this.close();
      if (!(error instanceof JuteError)) this.#host.fail(error);
    }
  }

  #continueReconnecting(): void {
    const [next] = this.#reconnecting;
    if (next !== undefined) return this.#server?.write(next, null);
    this.#state = 'forwarding';
    this.#flush();
  }

  #flush(): void {
    while (this.#state !== 'holding' && this.#state !== 'closed') {
      // Some clients send requests before the handshake's reply. Hold those requests, because only that reply says
      // which session they belong to.
      if (this.#conversation === null && this.#unansweredCount > 0) return;
      const [frame] = this.#held;
      if (frame === undefined) return;
      const session = this.#conversation?.session;
      if (session !== undefined && !this.#host.gate.admits(frame, session, this)) return;
      this.#held.shift();
      if (this.#conversation !== null) this.#request(frame, this.#conversation);
      else if (this.#isCutOff(readConnectRequest(new JuteReader(frame)).sessionId)) this.close();
      else this.#send(frame);
    }
  }

  #isCutOff(sessionId: bigint): boolean {
    const { sessions, trace } = this.#host.log;
    const session = sessions.get(sessionId);
    return (
      session?.state === 'open' &&
      trace.faults.some(
        ({ scheduled, call }) => scheduled.kind === 'expire' && call?.session === session.traced,
      )
    );
  }

  #request(frame: Uint8Array, conversation: Conversation): void {
    const { log } = this.#host;
    const call = conversation.request(frame);
    if (this.#state !== 'forwarding') return;
    if (call === null || !log.strikes(call)) return this.#send(frame);
    // This is the fault's target. Requests before it still get their replies, and requests after it
    // are dropped. The outcome then does not depend on how the client pipelines its requests.
    this.#state = 'losing';
    if (log.fault?.kind !== 'lostRequest') return this.#send(frame);
    this.#whenIdle(() => {
      log.injected(`${call.client}'s connection breaks, and the request is lost.`);
      this.close();
    });
  }

  #send(frame: Uint8Array): void {
    this.#unansweredCount += 1;
    this.#server?.write(frame, this.#client);
  }

  #reply(frame: Uint8Array): void {
    if (this.#state === 'silent') return;
    const conversation = this.#conversation;
    const isAnswer = new JuteReader(frame).int() !== Xid.NOTIFICATION;
    if (isAnswer && this.#reconnecting.shift() !== undefined) return this.#continueReconnecting();
    if (conversation === null) this.#handshakeReply(frame);
    else {
      if (!isAnswer && this.#dropsNotification(frame, conversation)) return;
      const call = conversation.reply(frame);
      if (call !== null) this.#waitTimer.refresh();
      if (call !== null && this.#host.log.strikes(call)) this.#inject(frame, call, conversation);
      else this.#deliver(frame, call);
    }
    if (isAnswer && --this.#unansweredCount === 0) this.#becameIdle();
    this.#flush();
  }

  #handshakeReply(frame: Uint8Array): void {
    const response = readConnectResponse(new JuteReader(frame));
    this.#deliver(frame, null);
    if (response.timeOut <= 0) return this.close();
    this.#conversation = new Conversation(this.#host.log, response, this.#host.isAdmin);
    this.#host.gate.connected(this.#conversation.session);
  }

  #deliver(frame: Uint8Array, call: Call | null): void {
    const hasConfig = call?.method === 'getConfig' || call?.method === 'reconfig';
    this.#client.write(
      hasConfig ? rewriteConfig(frame, this.#host.publicAddress) : frame,
      this.#server,
    );
  }

  #inject(reply: Uint8Array, call: Call, conversation: Conversation): void {
    const { log } = this.#host;
    this.#state = 'silent';
    if (log.fault?.kind === 'expire') {
      // Deliver the reply and then stay silent, so that the client has to notice the outage by its own timeout. The
      // server closes the connection when the session expires.
      this.#deliver(reply, call);
      conversation.detach();
      return log.injected(`${call.client} is cut off from every server.`);
    }
    conversation.lose(call);
    if (log.fault?.kind === 'lostReply') {
      log.injected(`${call.client}'s connection breaks before the reply arrives.`);
      return this.close();
    }
    this.#host.crashLeader((server) => {
      log.injected(
        `The leader, server ${server}, crashes before the reply arrives. Every client loses its connection.`,
      );
      this.close();
    });
  }

  #whenIdle(task: () => void): void {
    this.#onIdle = task;
    if (this.#unansweredCount === 0) this.#becameIdle();
  }

  #becameIdle(): void {
    const task = this.#onIdle;
    this.#onIdle = null;
    task?.();
  }
}
