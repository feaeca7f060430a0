/** Collects the server events and the client state that a scene's conditions and snapshots are based on. */

import type { ProbeEvent, ProbeRecord } from '../../../core/ports/probe.ts';
import type { SessionId, Sid, Zxid } from '../../../core/wire/ids.ts';
import { PacketType } from '../../../core/wire/quorumPackets.ts';
import type { LabClientEvent, LabClientRequest, RequestResult } from '../labClient.ts';
import type { LabListener } from '../labWorld.ts';
import type { ChangeStatus } from '../membership/changeStatus.ts';
import type { Resource } from './resource.ts';

export interface ObservedClient {
  /** The server that the client is connected to, or null while it is disconnected. */
  readonly server: number | null;
  readonly sessionId: SessionId | null;
  readonly hasCrashed: boolean;
  readonly pendingCount: number;
  readonly request: LabClientRequest | null;
  /** The latest result, or null if none has arrived since the last request was sent. */
  readonly outcome: RequestResult | null;
  readonly watches: readonly string[];
  /** Paths whose watches have fired in this scene. */
  readonly firedWatches: readonly string[];
  /** The path of a watch that has fired since the client's latest request, or null. */
  readonly notifiedPath: string | null;
  /** The ephemeral znode that the client believes it owns. */
  readonly ownedPath: string | null;
  /** The zxid that created the client's latest ephemeral znode. */
  readonly token: Zxid | null;
}

const NEW_CLIENT: ObservedClient = {
  server: null,
  sessionId: null,
  hasCrashed: false,
  pendingCount: 0,
  request: null,
  outcome: null,
  watches: [],
  firedWatches: [],
  notifiedPath: null,
  ownedPath: null,
  token: null,
};

export class SceneObserver implements LabListener {
  readonly clients = new Map<string, ObservedClient>();
  readonly closedSessions = new Set<SessionId>();
  resource: Resource | null = null;
  /** The status of the latest membership command. */
  change: ChangeStatus | null = null;
  /** The zxid of the latest proposal. */
  newestZxid: Zxid | null = null;
  /** Counts all events except heartbeats. */
  activityCount = 0;
  /** Counts the events that may have changed a disk. */
  diskChangeCount = 0;
  readonly #eventsInState = new Map<Sid, ProbeEvent[]>();
  #records: ProbeRecord[] = [];

  /** The events of this scene. */
  get records(): readonly ProbeRecord[] {
    return this.#records;
  }

  beginScene(): void {
    this.#records = [];
    for (const [name, client] of this.clients) {
      this.clients.set(name, { ...client, firedWatches: [] });
    }
  }

  getClient(name: string): ObservedClient {
    return this.clients.get(name) ?? NEW_CLIENT;
  }

  /** The server's events, starting with its latest change of state. */
  getEventsInState(sid: Sid): readonly ProbeEvent[] {
    return this.#eventsInState.get(sid) ?? [];
  }

  /**
   * Whether the server has reported LOOKING. A server leaves its previous role slightly before it reports that, but
   * the page shows only the reported state.
   */
  isElecting(sid: Sid): boolean {
    const [event] = this.getEventsInState(sid);
    return event?.type === 'state' && event.state === 'LOOKING';
  }

  record(record: ProbeRecord): void {
    const { sid, event } = record;
    if (isHeartbeat(event)) return;
    this.#records.push(record);
    this.activityCount++;
    if (event.topic === 'storage' || event.topic === 'room' || event.type === 'flushed') {
      this.diskChangeCount++;
    }
    if (event.type === 'state') this.#eventsInState.set(sid, []);
    this.#eventsInState.get(sid)?.push(event);
    if (event.type === 'deed' && event.parsed?.verb === 'leave') {
      const { client: name } = event.parsed;
      this.clients.set(name, { ...this.getClient(name), ownedPath: null, hasCrashed: true });
    }
    if (event.type === 'proposed') this.newestZxid = event.zxid;
    if (event.topic === 'session' && event.type === 'closed') {
      this.closedSessions.add(event.sessionId);
    }
  }

  membership(status: ChangeStatus): void {
    this.change = status;
  }

  client(name: string, event: LabClientEvent): void {
    this.activityCount++;
    this.clients.set(name, applyClientEvent(this.getClient(name), event));
  }
}

function isHeartbeat(event: ProbeEvent): boolean {
  if (event.topic === 'packet') return event.packetType === PacketType.PING;
  // Client pings have a negative xid.
  return event.type === 'pingCheck' || ('xid' in event && event.xid < 0);
}

function applyClientEvent(client: ObservedClient, event: LabClientEvent): ObservedClient {
  switch (event.type) {
    case 'connected': {
      // A session id of 0 means that the client has no session yet, because it has connected only
      // to a read-only server.
      const sessionId = event.sessionId === 0n ? null : event.sessionId;
      return { ...client, server: event.server, sessionId, hasCrashed: false };
    }
    case 'lost':
      // Unlike the real client, the lab's client does not restore its watches.
      return {
        ...client,
        server: null,
        watches: [],
        ownedPath: event.expired ? null : client.ownedPath,
      };
    case 'asked':
      return {
        ...client,
        pendingCount: client.pendingCount + 1,
        request: event.request,
        outcome: null,
        notifiedPath: null,
      };
    case 'answered':
      return {
        ...applyReply(client, event.request, event.outcome),
        pendingCount: client.pendingCount - 1,
        request: event.request,
        outcome: event.outcome,
      };
    case 'watchFired':
      return {
        ...client,
        watches: client.watches.filter((path) => path !== event.path),
        firedWatches: [...client.firedWatches, event.path],
        notifiedPath: event.path,
      };
  }
}

function applyReply(
  client: ObservedClient,
  request: LabClientRequest,
  outcome: RequestResult,
): ObservedClient {
  if (outcome.kind !== 'done') return client;
  const { op, path } = request;
  if (op === 'read' && request.watch) return { ...client, watches: [...client.watches, path] };
  if (op === 'delete' && path === client.ownedPath) return { ...client, ownedPath: null };
  const isEphemeral = op === 'create' && request.kind === 'ephemeral';
  return isEphemeral ? { ...client, ownedPath: path, token: outcome.zxid } : client;
}
