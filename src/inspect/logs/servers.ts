/** Summarizes the servers of an incident, and decides which server each file belongs to. Pure. */

import type { IncidentServer, ServerClock, Span } from './incident.ts';
import type { ServerLane, LogPart } from './lanes.ts';

const UNKNOWN_CLOCK: ServerClock = { offsetMs: 0, uncertaintyMs: null, source: 'assumed' };

export function summarizeServerLane(
  lane: ServerLane,
  clocks: ReadonlyMap<number, ServerClock>,
): IncidentServer {
  const clock = clocks.get(lane.server) ?? UNKNOWN_CLOCK;
  const hosts = new Set<string>();
  let version: string | null = null;
  for (const { event } of lane.facts) {
    if (event.type === 'host') hosts.add(event.host);
    else if (event.type === 'version') version = event.version;
  }
  return {
    server: lane.server,
    myid: lane.myid,
    ...(lane.largeMyid !== undefined && { largeMyid: String(lane.largeMyid) }),
    name: lane.name,
    addresses: [...hosts],
    version,
    clock,
    covered: lane.parts.map(({ source }) => ({
      fromMs: source.firstMs + clock.offsetMs,
      toMs: source.lastMs + clock.offsetMs,
    })),
  };
}

/** Returns the smallest span that covers all of `spans`, or null if there are none. */
export function mergeSpans(spans: readonly Span[]): Span | null {
  if (spans.length === 0) return null;
  return spans.reduce((one, other) => ({
    fromMs: Math.min(one.fromMs, other.fromMs),
    toMs: Math.max(one.toMs, other.toMs),
  }));
}

export interface Owner {
  readonly server: number | null;
  readonly reason: string;
}

export function findLogOwner(part: LogPart, lanes: readonly ServerLane[]): Owner {
  const lane = lanes.find(({ parts }) => parts.some(({ file }) => file === part.file));
  if (lane === undefined) return { server: null, reason: 'it only repeats another file' };
  const { chosenMyid, source } = part;
  if (chosenMyid !== null) return { server: lane.server, reason: 'you said so' };
  if (source.myid !== null)
    return { server: lane.server, reason: `its lines name myid ${lane.largeMyid ?? source.myid}` };
  const reason =
    lane.myid === null ? 'its lines name no server' : 'another part of this log names it';
  return { server: lane.server, reason };
}

/**
 * Assigns a file such as `server.1.cfg` to the server whose log has the same name or folder. A
 * `chosenMyid` from the user takes precedence.
 */
export function findSupportFileOwner(
  path: string,
  chosenMyid: number | null,
  lanes: readonly ServerLane[],
): Owner {
  if (chosenMyid !== null) {
    const chosen = lanes.find(({ myid }) => myid === chosenMyid);
    return { server: chosen?.server ?? null, reason: 'you said so' };
  }
  const named = lanes.filter(({ parts }) => parts.some((part) => stem(part.path) === stem(path)));
  const [one] = named;
  if (one !== undefined && named.length === 1) {
    return { server: one.server, reason: 'it has the name of this server’s log' };
  }
  const beside = lanes.filter(({ parts }) =>
    parts.some((part) => folder(part.path) === folder(path)),
  );
  const [only] = beside;
  if (only !== undefined && beside.length === 1) {
    return { server: only.server, reason: 'it is in the folder of this server’s log' };
  }
  return { server: null, reason: 'nothing shows which server it belongs to' };
}

const folder = (path: string): string => path.slice(0, path.lastIndexOf('/') + 1);
/**
 * Strips suffixes: `server.1.log`, `server.1.gc.log` and `server.1-mntr.txt` all become `server.1`.
 */
const stem = (path: string): string =>
  path
    .replace(/\.(?:log|cfg|conf|txt|gz)(?:\.\d+)?$/i, '')
    .replace(/[._-](?:gc|mntr|stat|srvr|cons)$/i, '');
