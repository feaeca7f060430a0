/** ZooKeeper's connections between servers, from the events of the server that opened each, and from reports. Pure. */

import type { ProbeRecord } from '../../../core/ports/probe.ts';
import type { OpenConnection, ServerOutline } from '../../../core/ports/serverOutline.ts';

export type ConnectionState = 'open' | 'closed';

interface LastEvent {
  readonly id: number;
  readonly opener: number;
  readonly state: ConnectionState;
  readonly timeMs: number;
}

/** The latest event by port, opener and acceptor. Never modified, so that copies of a picture can share it. */
export type PeerConnections = ReadonlyMap<string, LastEvent>;

const keyOf = ({ port, opener, acceptor }: OpenConnection): string =>
  `${port} ${opener}>${acceptor}`;

export function connectionsAfter(
  known: PeerConnections,
  { sid, event, timeMs }: ProbeRecord,
): PeerConnections {
  if (event.topic !== 'connection' || event.port === 'client' || event.peer === undefined)
    return known;
  const [opener, id] = [Number(sid), event.connection];
  const key = keyOf({ port: event.port, opener, acceptor: Number(event.peer) });
  const isOpened = event.type === 'opened' && event.direction === 'dialled';
  const isClosed = event.type === 'closed' && known.get(key)?.id === id;
  if (!isOpened && !isClosed) return known;
  return new Map(known).set(key, { id, opener, state: isOpened ? 'open' : 'closed', timeMs });
}

export const withoutOpener = (known: PeerConnections, sid: number): PeerConnections =>
  new Map([...known].filter(([, { opener }]) => opener !== sid));

/**
 * Returns the connection's state from the opener's event or from `report`, whichever is newer. Returns null if the
 * connection is unknown.
 */
export function findConnectionState(
  known: PeerConnections,
  connection: OpenConnection,
  report: Pick<ServerOutline, 'connections' | 'connectionsAtMs'> | undefined,
): ConnectionState | null {
  const key = keyOf(connection);
  const event = known.get(key);
  if (report === undefined) return event?.state ?? null;
  if (event !== undefined && event.timeMs > report.connectionsAtMs) return event.state;
  if (report.connections.some((each) => keyOf(each) === key)) return 'open';
  return event === undefined ? null : 'closed';
}
