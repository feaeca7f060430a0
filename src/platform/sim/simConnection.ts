/**
 * One end of a simulated socket. Like TCP, it is an ordered byte stream with arbitrary segment boundaries, a window
 * and back-pressure, and it either closes cleanly or breaks.
 */

import { assert } from '../../core/base/assert.ts';
import type { ListEntry } from '../../core/base/linkedList.ts';
import { allocateBytes } from '../../core/base/slab.ts';
import type { Timer } from '../../core/ports/clock.ts';
import type {
  Address,
  CloseReason,
  Connection,
  ConnectionHandler,
  Port,
} from '../../core/ports/network.ts';
import type { Accept, SimHost, SimRoute } from './simNetwork.ts';

/** The connect timeout (`cnxTimeout` of ZooKeeper's QuorumCnxManager). */
export const DIAL_TIMEOUT_MS = 5_000;
/** `write` returns false while more than this is queued. */
const HIGH_WATER_BYTES = 64 * 1024;
/** The limit on bytes in flight or unread at the other end. The rest stays queued at the writer. */
const WINDOW_BYTES = 256 * 1024;
/** The connection breaks if its writer ignores back-pressure and queues more than this. */
const MAX_BUFFERED_BYTES = 256 * 1024 * 1024;

/** How long a proxy takes to find that its server refuses. */
const PROXY_DIAL_MS = [0.05, 2] as const;

/** The window size for a slow reader. */
const SLOW_READ_BYTES = 256;
/**
 * Each byte queued for a slow reader counts this many times, so that small simulated loads reach the writers' limits.
 */
const SLOW_BYTE_WEIGHT = 32_768;

type Segment =
  | { readonly kind: 'accepted' }
  | { readonly kind: 'bytes'; readonly bytes: Uint8Array }
  | { readonly kind: 'end' }
  | { readonly kind: 'reset'; readonly message: string };

/** A segment in flight. */
interface InFlight {
  readonly segment: Segment;
  /** Its offset in the sender's stream. */
  readonly offsetBytes: number;
  readonly leftMs: number;
  readonly dueMs: number;
}

/** A segment in flight, as shown to observers. */
export interface InFlightSegment {
  readonly from: string;
  readonly to: string;
  readonly port: Port;
  /** The sender's `Connection.id`. */
  readonly connection: number;
  /** The range in the sender's stream; `endBytes` is exclusive. */
  readonly offsetBytes: number;
  readonly endBytes: number;
  readonly leftMs: number;
  /** When it arrives, unless it is held. */
  readonly dueMs: number;
  /** True if a partition or a power loss at the receiver keeps the segment from arriving. */
  readonly held: boolean;
}

/** Only the states in which the handler may still be called have a `handler`. */
type State =
  | { readonly kind: 'dialling'; readonly handler: ConnectionHandler }
  | { readonly kind: 'open'; readonly handler: ConnectionHandler }
  /** Closed by this end. Queued data is still sent once the connection is `up`. */
  | { readonly kind: 'ending'; readonly up: boolean }
  | { readonly kind: 'closed' };

/** One end of a connection. It also holds the segments in flight to the other end, called its wire. */
export class SimConnection implements Connection {
  readonly id: number;
  readonly remoteAddress: Address;
  readonly remoteHost: string;
  readonly #host: SimHost;
  readonly #port: Port;
  readonly #route: SimRoute;
  #other: SimConnection | null = null;
  #state: State = { kind: 'closed' };

  /** Data that has been written but not yet sent. */
  #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  #wantsDrained = false;
  #transmitScheduled = false;

  /** Segments in flight, in order. The first has a timer unless it is held. */
  #wire: InFlight[] = [];
  #wireTimer: Timer | null = null;
  /** Its place among the network's connections with segments in flight. */
  #carrying: ListEntry | null = null;
  /** Bytes that have been sent but not yet read by the other end. */
  #outstandingBytes = 0;
  /** The total number of bytes sent. */
  #sentBytes = 0;

  /** Segments that have arrived but not been read. */
  #unread: Segment[] = [];
  #paused = false;
  /** For a slow reader, the delay per segment; otherwise null. */
  #readEveryMs: number | null = null;
  #readScheduled = false;
  /** Whether the other end is a slow reader. */
  #readSlowly = false;

  constructor(host: SimHost, id: number, port: Port, remoteHost: string, remoteAddress: Address) {
    this.#host = host;
    this.id = id;
    this.#port = port;
    this.#route = host.network.route(host.name, remoteHost);
    this.remoteHost = remoteHost;
    this.remoteAddress = remoteAddress;
  }

  get localHost(): string {
    return this.#host.name;
  }

  get bufferedBytes(): number {
    return this.#queuedBytes * (this.#readSlowly ? SLOW_BYTE_WEIGHT : 1);
  }

  get open(): boolean {
    return this.#state.kind === 'open';
  }

  /** Makes the other end read only a few bytes every `everyMs`. Null restores normal reading. */
  slowReader(everyMs: number | null): void {
    this.#readSlowly = everyMs !== null;
    if (this.#other !== null) this.#other.#readEvery(everyMs);
    this.#scheduleTransmit();
  }

  #readEvery(everyMs: number | null): void {
    this.#readEveryMs = everyMs;
    if (this.#unread.length > 0) this.#host.clock.soon(() => this.#readQueued());
  }

  write(bytes: Uint8Array): boolean {
    const { network, clock } = this.#host;
    const delayMs = this.#port === 'election' ? (network.electionDelayMs?.(bytes) ?? 0) : 0;
    if (delayMs === 0) return this.#write(bytes);
    clock.after(delayMs, () => this.#write(bytes));
    return true;
  }

  #write(bytes: Uint8Array): boolean {
    if (this.#state.kind === 'ending' || this.#state.kind === 'closed') return true;
    if (bytes.length > 0) {
      this.#queue.push(bytes);
      this.#queuedBytes += bytes.length;
      this.#scheduleTransmit();
    }
    if (this.bufferedBytes > MAX_BUFFERED_BYTES) {
      this.breakOff(`more than ${MAX_BUFFERED_BYTES} bytes queued`);
      return false;
    }
    if (this.bufferedBytes <= HIGH_WATER_BYTES) return true;
    if (!this.#wantsDrained && this.#readSlowly) this.#host.network.congested?.('waits');
    this.#wantsDrained = true;
    return false;
  }

  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    if (!this.#paused) return;
    this.#paused = false;
    if (this.#unread.length > 0) this.#host.clock.soon(() => this.#readQueued());
  }

  close(): void {
    if (this.#state.kind !== 'dialling' && this.#state.kind !== 'open') return;
    this.#state = { kind: 'ending', up: this.#state.kind === 'open' };
    this.#dropUnread();
    this.#scheduleTransmit();
  }

  destroy(): void {
    if (this.#state.kind === 'closed') return;
    this.#dropQueue();
    this.#dropUnread();
    this.#send({ kind: 'reset', message: 'connection reset by peer' });
    this.#finish();
  }

  /** Segments in flight from this end, in order. */
  onTheWay(): readonly InFlightSegment[] {
    const held = this.#held;
    return this.#wire.map((inFlight) => this.#describe(inFlight, held));
  }

  #describe({ segment, offsetBytes, leftMs, dueMs }: InFlight, held: boolean): InFlightSegment {
    return {
      from: this.localHost,
      to: this.remoteHost,
      port: this.#port,
      connection: this.id,
      offsetBytes,
      endBytes: offsetBytes + (segment.kind === 'bytes' ? segment.bytes.length : 0),
      leftMs,
      dueMs,
      held,
    };
  }

  dial(handler: ConnectionHandler): void {
    this.#state = { kind: 'dialling', handler };
    this.#host.connections.add(this);
    const { network, clock } = this.#host;
    if (!this.#route.isBlocked) {
      network.time.schedule(network.drawLatencyMs(this.#route), () => this.#requestArrives());
    }
    clock.after(DIAL_TIMEOUT_MS, () => {
      if (this.#unanswered) this.#refuse(`no answer within ${DIAL_TIMEOUT_MS} ms`);
    });
  }

  /** Breaks the connection now and notifies both ends. */
  breakOff(message: string): void {
    const other = this.#other;
    this.#reportBroken(message);
    if (other !== null) other.#reportBroken(message);
  }

  /** Called when the process at this end dies. */
  lose(how: 'reset' | 'silent'): void {
    if (this.#state.kind === 'closed') return;
    this.#dropQueue();
    this.#dropUnread();
    if (how === 'silent') {
      this.#cutWire(0);
    } else {
      // Only a random prefix of the data in flight arrives.
      this.#cutWire(this.#host.network.random.integer(0, this.#wire.length));
      this.#send({ kind: 'reset', message: 'connection reset by peer' });
    }
    this.#finish();
  }

  /** Drops all segments in flight but the first `keptCount`. */
  #cutWire(keptCount: number): void {
    for (const { segment } of this.#wire.slice(keptCount)) this.#gone(segment);
    this.#wire = this.#wire.slice(0, keptCount);
  }

  #gone(segment: Segment): void {
    const { segmentObserver: courier } = this.#host.network;
    if (segment.kind === 'bytes' && courier?.port === this.#port) courier.gone(segment.bytes);
  }

  /** Resumes delivery after a block ends. */
  resumeWire(): void {
    this.#scheduleWire();
  }

  /** Caps the latency of segments in flight. Call {@link resumeWire} afterwards. */
  limitLatency(maxMs: number): void {
    const head = this.#wire[0];
    if (head !== undefined && head.dueMs > head.leftMs + maxMs) {
      this.#wireTimer?.cancel();
      this.#wireTimer = null;
    }
    this.#wire = this.#wire.map((each) => ({
      ...each,
      dueMs: Math.min(each.dueMs, each.leftMs + maxMs),
    }));
  }

  #requestArrives(): void {
    const { network, name } = this.#host;
    if (!this.#unanswered) return;
    const { target, isRefused } = this.#route;
    if (!network.answers(this.remoteHost)) return;
    const reachable = target?.up === true && !isRefused;
    const accept = reachable ? target.listenerFor(this.#port, this.remoteAddress) : undefined;
    if (target === null || accept === undefined) {
      const back = network.route(this.remoteHost, name);
      if (back.isBlocked) return;
      if (!isRefused && network.hasProxy(this.remoteHost)) return this.#acceptAndClose(back);
      network.time.schedule(network.drawLatencyMs(back), () => {
        if (this.#unanswered) {
          this.#refuse(
            `connection refused: nobody listens at ${this.remoteAddress} (${this.#port})`,
          );
        }
      });
      return;
    }
    target.clock.run(() => {
      if (!this.#unanswered) return;
      this.#establish(target, accept);
    });
  }

  /** Acts as a proxy whose server refuses. A proxy that closes with unread data resets the connection. */
  #acceptAndClose(back: SimRoute): void {
    const { network, clock } = this.#host;
    const deliver = (delayMs: number, segment: Segment): unknown =>
      network.time.schedule(delayMs, () => clock.run(() => this.#arrive(segment)));
    const acceptedMs = network.drawLatencyMs(back);
    deliver(acceptedMs, { kind: 'accepted' });
    deliver(
      acceptedMs + network.random.between(...PROXY_DIAL_MS),
      network.random.chance(0.5)
        ? { kind: 'end' }
        : { kind: 'reset', message: 'connection reset by peer' },
    );
  }

  #establish(target: SimHost, accept: Accept): void {
    const id = target.nextConnectionId();
    const remoteAddress = `${this.#host.name}:${EPHEMERAL_PORT_BASE + this.id}`;
    const accepted = new SimConnection(target, id, this.#port, this.#host.name, remoteAddress);
    accepted.#other = this;
    this.#other = accepted;
    target.connections.add(accepted);
    accepted.#send({ kind: 'accepted' });
    // `accept` may write, close or destroy before it returns the handler.
    const early: State = { kind: 'open', handler: NO_HANDLER };
    accepted.#state = early;
    const handler = accept(accepted);
    if (accepted.#state === early) accepted.#state = { kind: 'open', handler };
  }

  get #unanswered(): boolean {
    return this.#state.kind === 'dialling' || (this.#state.kind === 'ending' && !this.#state.up);
  }

  #refuse(message: string): void {
    this.#reportClosed((handler) => handler.closed({ kind: 'refused', message }));
  }

  #reportBroken(message: string): void {
    this.#dropQueue();
    this.#dropUnread();
    this.#cutWire(0);
    this.#host.network.time.schedule(0, () =>
      this.#reportClosed((handler) => handler.closed({ kind: 'broken', message })),
    );
  }

  /** Closes this end and makes the final call to its handler. */
  #reportClosed(closing: (handler: ConnectionHandler) => void): void {
    this.#host.clock.run(() => {
      const state = this.#state;
      if (state.kind === 'closed') return;
      this.#finish();
      if (state.kind !== 'ending') closing(state.handler);
    });
  }

  #finish(): void {
    this.#state = { kind: 'closed' };
    this.#dropQueue();
    this.#host.connections.delete(this);
  }

  #dropQueue(): void {
    this.#queue = [];
    this.#queuedBytes = 0;
    this.#wantsDrained = false;
  }

  #dropUnread(): void {
    const unread = this.#unread;
    this.#unread = [];
    for (const segment of unread) this.#consumed(segment);
  }

  #scheduleTransmit(): void {
    if (this.#transmitScheduled || this.#unanswered || this.#state.kind === 'closed') return;
    this.#transmitScheduled = true;
    this.#host.clock.soon(this.#transmitDue);
  }

  /** This and `#segmentDue` run for nearly every message, so each closure is created only once. */
  readonly #transmitDue = (): void => {
    this.#transmitScheduled = false;
    this.#transmit();
  };

  /** Puts as much on the wire as the window allows. */
  #transmit(): void {
    if (this.#unanswered || this.#state.kind === 'closed') return;
    const windowBytes = this.#readSlowly ? SLOW_READ_BYTES : WINDOW_BYTES;
    const room = windowBytes - this.#outstandingBytes;
    if (this.#queuedBytes > 0 && room > 0) {
      const { network, name } = this.#host;
      network.sending?.('before', name);
      if (this.#isClosed) return;
      this.#sendBytes(this.#takeQueued(room));
      network.sending?.('after', name);
      if (this.#isClosed) return;
    }
    if (this.#queuedBytes > 0) return;
    if (this.#state.kind === 'ending') {
      this.#send({ kind: 'end' });
      this.#finish();
      return;
    }
    if (!this.#wantsDrained || this.#state.kind !== 'open') return;
    this.#wantsDrained = false;
    if (this.#readSlowly) this.#host.network.congested?.('goes on');
    this.#state.handler.drained();
  }

  get #isClosed(): boolean {
    return this.#state.kind === 'closed';
  }

  #takeQueued(limitBytes: number): Uint8Array {
    const bytes = allocateBytes(Math.min(limitBytes, this.#queuedBytes));
    let filled = 0;
    let taken = 0;
    for (const chunk of this.#queue) {
      const room = bytes.length - filled;
      if (chunk.length > room) {
        bytes.set(chunk.subarray(0, room), filled);
        filled += room;
        this.#queue[taken] = chunk.subarray(room);
        break;
      }
      bytes.set(chunk, filled);
      filled += chunk.length;
      taken++;
    }
    // Unlike `splice` or a new array, `pop` keeps the array's storage for the next write.
    if (taken === this.#queue.length) while (taken-- > 0) this.#queue.pop();
    else this.#queue.splice(0, taken);
    this.#queuedBytes -= filled;
    return bytes;
  }

  #sendBytes(bytes: Uint8Array): void {
    this.#outstandingBytes += bytes.length;
    const { network } = this.#host;
    let rest = bytes;
    while (network.cutSegments && rest.length > 1 && network.random.chance(0.5)) {
      const cut = network.random.integer(1, Math.min(rest.length - 1, 64));
      this.#send({ kind: 'bytes', bytes: rest.subarray(0, cut) });
      rest = rest.subarray(cut);
    }
    this.#send({ kind: 'bytes', bytes: rest });
  }

  #send(segment: Segment): void {
    if (this.#other === null) return;
    const { network } = this.#host;
    const last = this.#wire.at(-1);
    const leftMs = network.time.nowMs;
    const dueMs = leftMs + network.drawLatencyMs(this.#route);
    const inFlight = {
      segment,
      offsetBytes: this.#sentBytes,
      leftMs,
      dueMs: last === undefined ? dueMs : Math.max(dueMs, last.dueMs),
    };
    this.#wire.push(inFlight);
    if (segment.kind === 'bytes') {
      this.#sentBytes += segment.bytes.length;
      const { segmentObserver: courier } = network;
      if (courier?.port === this.#port)
        courier.left(this.#describe(inFlight, this.#held), segment.bytes);
    }
    this.#carrying ??= network.carrying.append(this);
    this.#scheduleWire();
  }

  /** Whether a blocked link or a power loss stops delivery. `resumeWire` is called when either ends. */
  get #held(): boolean {
    return this.#route.isBlocked || this.#route.target?.answers === false;
  }

  #scheduleWire(): void {
    const head = this.#wire[0];
    const { network } = this.#host;
    if (head === undefined) {
      this.#carrying?.remove();
      this.#carrying = null;
      return;
    }
    if (this.#wireTimer !== null || this.#held) return;
    const delayMs = Math.max(0, head.dueMs - network.time.nowMs);
    this.#wireTimer = network.time.schedule(delayMs, this.#segmentDue);
  }

  readonly #segmentDue = (): void => {
    this.#wireTimer = null;
    if (this.#held) return;
    const arrived = this.#wire.shift();
    if (arrived !== undefined) this.#arriveThere(arrived.segment);
    this.#scheduleWire();
  };

  #arriveThere(segment: Segment): void {
    const other = this.#other;
    assert(other !== null, 'a wire leads somewhere');
    if (other.#host.clock.alive) {
      other.#host.clock.run(() => other.#arrive(segment));
      return;
    }
    this.#gone(segment);
    if (this.#state.kind !== 'closed') this.#reportBroken('connection reset by peer');
  }

  #arrive(segment: Segment): void {
    if (segment.kind === 'reset') {
      if (this.#state.kind === 'closed') return;
      this.#dropQueue();
      this.#dropUnread();
      return this.#reportClosed((handler) =>
        handler.closed({ kind: 'broken', message: segment.message }),
      );
    }
    // Queue behind unread data, which `resume` delivers in a later task.
    const isBusy = this.#paused || this.#unread.length > 0 || this.#readEveryMs !== null;
    if (isBusy && this.#state.kind === 'open') {
      this.#unread.push(segment);
      this.#readLater();
      return;
    }
    this.#read(segment);
  }

  #readQueued(): void {
    while (!this.#paused) {
      const segment = this.#unread.shift();
      if (segment === undefined) return;
      this.#read(segment);
      if (this.#readEveryMs !== null) return this.#readLater();
    }
  }

  /** Schedules a slow reader's next read. */
  #readLater(): void {
    if (this.#readEveryMs === null || this.#readScheduled || this.#unread.length === 0) return;
    this.#readScheduled = true;
    this.#host.clock.after(this.#readEveryMs, () => {
      this.#readScheduled = false;
      this.#readQueued();
    });
  }

  #read(segment: Segment): void {
    this.#consumed(segment);
    const state = this.#state;
    if (state.kind === 'ending' && segment.kind === 'accepted') {
      this.#state = { kind: 'ending', up: true };
      return this.#scheduleTransmit();
    }
    if (state.kind === 'closed' || state.kind === 'ending') return;
    switch (segment.kind) {
      case 'accepted':
        this.#state = { kind: 'open', handler: state.handler };
        this.#scheduleTransmit();
        return state.handler.opened();
      case 'bytes':
        return state.handler.received(segment.bytes);
      case 'end':
        return this.#reportClosed((handler) => handler.closed({ kind: 'ended' }));
      case 'reset':
        return;
    }
  }

  /** Makes room in the sender's window. */
  #consumed(segment: Segment): void {
    this.#gone(segment);
    const other = this.#other;
    if (segment.kind !== 'bytes' || other === null) return;
    other.#outstandingBytes -= segment.bytes.length;
    if (other.#queuedBytes > 0) other.#scheduleTransmit();
  }
}

const EPHEMERAL_PORT_BASE = 40_000;

/** A placeholder until `accept` returns the real handler. Nothing arrives before that. */
const NO_HANDLER: ConnectionHandler = {
  opened: () => {},
  received: () => {},
  drained: () => {},
  closed: (_reason: CloseReason) => {},
};
