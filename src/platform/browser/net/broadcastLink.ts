/**
 * A {@link PeerLink} between two tabs of one browser. It is the fallback when WebRTC cannot connect, for example
 * offline. It multiplexes the sockets over a BroadcastChannel whose name only these two tabs know.
 */

import { FramedLink } from '../../../room/transport/framedLink.ts';
import type { PeerLink, PeerLinkHandler } from '../../../room/transport/peerLink.ts';
import { Retransmitter } from '../../../room/transport/retransmitter.ts';

/** The part of a BroadcastChannel that a link uses. */
export interface LinkChannel {
  onmessage: ((event: MessageEvent<unknown>) => void) | null;
  postMessage(message: unknown): void;
  close(): void;
}

export class BroadcastLink extends FramedLink implements PeerLink {
  readonly kind = 'broadcast';
  readonly begun = true;
  readonly #channel: LinkChannel;
  readonly #stream = new Retransmitter(
    (message) => this.#post(message),
    (frames) => this.sockets.received(frames),
  );
  #ended = false;

  /** `name` is the link's random id. */
  constructor(
    name: string,
    opens: boolean,
    handler: PeerLinkHandler,
    openChannel = (channel: string): LinkChannel => new BroadcastChannel(channel),
  ) {
    super(opens, handler, (frames) => this.#stream.send(frames));
    this.#channel = openChannel(`tabkeeper/link/${name}`);
    this.#channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (typeof data === 'string') handler.control(data);
      else if (isEventMessage(data)) this.receivedEvents(data.story);
      else if (Array.isArray(data)) this.#stream.received(data);
    };
  }

  get hasUnacknowledged(): boolean {
    return this.#stream.hasUnacknowledged;
  }

  sendControl(text: string): void {
    this.#stream.sendHeartbeat();
    this.#post(text);
  }

  sendEvents(text: string): boolean {
    if (this.#ended || !this.isEventStreamOpen) return false;
    this.#channel.postMessage({ story: text });
    return true;
  }

  close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.sockets.end('the link was closed');
    this.#channel.close();
  }

  #post(message: unknown): void {
    if (!this.#ended) this.#channel.postMessage(message);
  }
}

/** `story` is the wire name of the event stream. */
const isEventMessage = (data: unknown): data is { readonly story: unknown } =>
  typeof data === 'object' && data !== null && 'story' in data;
