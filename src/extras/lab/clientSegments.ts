/**
 * Tracks the segments in flight between clients and servers on the simulated network, so that the page can draw them. A
 * segment waits at its destination if that server is frozen or has no power.
 */

import { ByteQueue } from '../../core/base/byteQueue.ts';
import { LENGTH_BYTES } from '../../client/frameReader.ts';
import type { InFlightSegment } from '../../platform/sim/simConnection.ts';
import type { SegmentObserver } from '../../platform/sim/simNetwork.ts';
import { readReplyHeader, readRequestHeader } from '../../core/wire/connectRecords.ts';
import { errorName } from '../../core/wire/errorCodes.ts';
import { JuteReader } from '../../core/wire/jute.ts';
import { OpCode, opName, Xid } from '../../core/wire/opCodes.ts';

interface SegmentSent {
  readonly type: 'left';
  readonly id: number;
  readonly client: string;
  readonly server: number;
  /** True if the segment goes to the server, false if it goes to the client. */
  readonly toServer: boolean;
  /** The expected arrival time. A network fault can delay the segment further. */
  readonly dueMs: number;
}

/** The segment was read, or lost with its connection. */
interface SegmentGone {
  readonly type: 'gone';
  readonly id: number;
}

export type RawSegmentEvent =
  | (SegmentSent & {
      /** The frames that this segment completes, not yet decoded. */
      readonly frames: readonly JuteReader[];
      /** The first frame in each direction is the session handshake, which has no header. */
      readonly isFirst: boolean;
    })
  | SegmentGone;

/** A decoded segment event. `words` summarises the content, for example `create /hello`. */
export type SegmentEvent =
  | (SegmentSent & { readonly isPing: boolean; readonly words: string })
  | SegmentGone;

/** Decodes the segment. This is a separate step so that silent replays can skip it. */
export function decodeSegment(event: RawSegmentEvent): SegmentEvent {
  if (event.type === 'gone') return event;
  const { type, id, client, server, toServer, dueMs, frames, isFirst } = event;
  const describe = toServer ? describeRequest : describeReply;
  const summaries = frames.map((frame, at) => (isFirst && at === 0 ? 'session' : describe(frame)));
  const isPing = summaries.length > 0 && summaries.every((words) => words === PING);
  const words = summaries.length === 0 ? 'a part of something long' : summaries.join(', ');
  return { type, id, client, server, toServer, dueMs, isPing, words };
}

export class ClientSegments implements SegmentObserver {
  readonly port = 'client';
  /** Server numbers by machine name. */
  readonly #servers: ReadonlyMap<string, number>;
  readonly #clients = new Map<string, string>();
  readonly #emit: (event: RawSegmentEvent) => void;
  readonly #inFlight = new Map<Uint8Array, { readonly id: number; readonly client: string }>();
  /** Partially sent frames, by sender, receiver and connection. */
  readonly #unfinished = new Map<string, ByteQueue>();
  #count = 0;

  constructor(servers: ReadonlyMap<string, number>, emit: (event: RawSegmentEvent) => void) {
    this.#servers = servers;
    this.#emit = emit;
  }

  add(client: string, host: string): void {
    this.#clients.set(host, client);
  }

  left(segment: InFlightSegment, bytes: Uint8Array): void {
    const { from, to, dueMs } = segment;
    const toServer = this.#servers.has(to);
    const client = this.#clients.get(toServer ? from : to);
    const server = this.#servers.get(toServer ? to : from);
    if (client === undefined || server === undefined) return;
    const id = ++this.#count;
    this.#inFlight.set(bytes, { id, client });
    const isFirst = segment.offsetBytes === 0;
    const frames = this.#framesIn(segment, bytes);
    this.#emit({ type: 'left', id, client, server, toServer, dueMs, frames, isFirst });
  }

  gone(bytes: Uint8Array): void {
    const segment = this.#inFlight.get(bytes);
    if (segment === undefined) return;
    this.#inFlight.delete(bytes);
    this.#emit({ type: 'gone', id: segment.id });
  }

  /** Drops the client's segments in flight when it loses its connection. */
  lost(client: string): void {
    for (const [bytes, segment] of this.#inFlight) if (segment.client === client) this.gone(bytes);
  }

  #framesIn({ from, to, connection }: InFlightSegment, bytes: Uint8Array): readonly JuteReader[] {
    const key = `${from}>${to} ${connection}`;
    const input = this.#unfinished.get(key) ?? new ByteQueue();
    input.push(bytes);
    const frames: JuteReader[] = [];
    while (input.length >= LENGTH_BYTES && input.length >= LENGTH_BYTES + input.peekInt()) {
      const length = input.peekInt();
      input.take(LENGTH_BYTES);
      frames.push(new JuteReader(input.take(length)));
    }
    if (input.length === 0) this.#unfinished.delete(key);
    else this.#unfinished.set(key, input);
    return frames;
  }
}

const PING = 'ping';
/** The lab's verbs, where they differ from ZooKeeper's operation names. */
const VERBS: ReadonlyMap<number, string> = new Map([
  [OpCode.getData, 'read'],
  [OpCode.setData, 'set'],
]);

function describeRequest(reader: JuteReader): string {
  const { type } = readRequestHeader(reader);
  if (type === OpCode.ping) return PING;
  return `${VERBS.get(type) ?? opName(type)} ${reader.string() ?? ''}`;
}

function describeReply(reader: JuteReader): string {
  const { xid, err } = readReplyHeader(reader);
  if (xid === Xid.PING) return PING;
  if (xid === Xid.NOTIFICATION) return 'a node has changed';
  return err === 0 ? 'answer' : `refused: ${errorName(err)}`;
}
