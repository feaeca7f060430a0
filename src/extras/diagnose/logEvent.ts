/** Types for the events parsed from a server's log entries. */

import type { VoteView } from '../../core/ports/probe.ts';
import type { FailureId } from './failures.ts';
import type { SessionId, Sid, Zxid } from '../../core/wire/ids.ts';
import type { ServerState } from '../../core/wire/serverStates.ts';

export type LogEvent =
  | StartEvent
  | ElectionEvent
  | LinkEvent
  | SyncEvent
  | RoleEndEvent
  | ReconfigEvent
  | MachineEvent
  | SnapshotEvent
  | ClientEvent
  /** The entry matches a row of the failure table. */
  | {
      readonly type: 'failure';
      readonly id: FailureId;
      readonly reason: string;
      readonly isFatal: boolean;
    }
  /** A warning that healthy servers log too, or that only accompanies another entry. */
  | { readonly type: 'routine' }
  /** A warning or error that no pattern matches. */
  | { readonly type: 'unrecognized' };

export type LogEventType = LogEvent['type'];
export type SyncKind = 'DIFF' | 'TRUNC' | 'SNAP';
export type MemberRole = 'voter' | 'observer' | 'none';
export const SETTINGS = ['tickTime', 'initLimit', 'syncLimit'] as const;
export type Setting = (typeof SETTINGS)[number];

type StartEvent =
  /**
   * `logsShutdown`: the server is Tabkeeper, whose log ends with `shutDown` unless the server is
   * still running or was killed.
   */
  | { readonly type: 'started'; readonly isStandalone?: true; readonly logsShutdown?: true }
  | { readonly type: 'version'; readonly version: string }
  | { readonly type: 'host'; readonly host: string }
  | { readonly type: 'clientPortBound'; readonly address: string }
  /** The server bound its election address. */
  | { readonly type: 'listening'; readonly address: string }
  | { readonly type: 'setting'; readonly name: Setting; readonly value: number }
  /** A standalone server or a leader has finished starting. */
  | { readonly type: 'serving' }
  /**
   * Only Tabkeeper logs `servingEnded` and `shutDown`. `zxid` is the last zxid that clients could
   * see.
   */
  | { readonly type: 'servingEnded'; readonly zxid: Zxid }
  | { readonly type: 'shutDown' }
  /** The process exits by itself. */
  | { readonly type: 'stopped'; readonly reason: string };

type ElectionEvent =
  /**
   * `leader` is set if the line names the leader. If `isElected` is absent, that leader was chosen
   * by a reconfiguration and not by an election.
   */
  | {
      readonly type: 'state';
      readonly state: ServerState;
      readonly leader?: Sid;
      readonly isElected?: true;
    }
  | { readonly type: 'electionStarted'; readonly zxid: Zxid }
  /** A received vote. A server also receives its own. */
  | {
      readonly type: 'vote';
      readonly peer: Sid;
      readonly state: ServerState;
      readonly vote: VoteView;
      readonly round: bigint;
    }
  | { readonly type: 'nobodyAnswered'; readonly waitMs: number };

/** Events on election connections. */
type LinkEvent =
  | {
      readonly type: 'notReached';
      readonly peer: Sid;
      readonly address: string;
      readonly reason: string;
    }
  | { readonly type: 'linkBroken'; readonly peer: Sid; readonly reason: string }
  /** The server dropped its connection to a peer with a higher id, which has to connect back. */
  | { readonly type: 'awaitsCallback'; readonly peer: Sid }
  /** Another server claims this server's id. */
  | { readonly type: 'sameId' }
  /** A vote came from a server that is not in the member list. */
  | { readonly type: 'unknownPeer'; readonly peer: Sid };

/** Events from a learner's synchronization with its leader. */
type SyncEvent =
  | { readonly type: 'leaderReached'; readonly address: string }
  /** `role` is the learner's role in the leader's configuration, if the line gives it. */
  | { readonly type: 'learnerCame'; readonly learner: Sid; readonly role?: MemberRole }
  | {
      readonly type: 'syncPlanned';
      readonly learner: Sid;
      readonly minCommittedLog: Zxid;
      readonly maxCommittedLog: Zxid;
      readonly learnerZxid: Zxid;
    }
  | {
      readonly type: 'syncSent';
      readonly sync: SyncKind;
      /**
       * Null if the line omits the learner. The preceding `syncPlanned` event then identifies it.
       */
      readonly learner: Sid | null;
      readonly zxid: Zxid;
    }
  /** `logsChanges`: Tabkeeper logs another line when the synchronization changes its files. */
  | {
      readonly type: 'syncReceived';
      readonly sync: SyncKind;
      readonly zxid: Zxid | null;
      readonly logsChanges?: true;
    }
  | { readonly type: 'truncated' }
  | { readonly type: 'newLeader' }
  | { readonly type: 'upToDate' }
  | { readonly type: 'established'; readonly supporters: readonly Sid[]; readonly zxid: Zxid };

type RoleEndEvent =
  | { readonly type: 'leaderLost'; readonly reason: string }
  | { readonly type: 'leadershipEnded'; readonly reason: string }
  /** The leader waited for a learner's answer for longer than `syncLimit`. */
  | { readonly type: 'learnerLate' }
  | { readonly type: 'learnerLost'; readonly reason: string }
  /** Identifies the learner that a handler thread served. */
  | { readonly type: 'learnerClosed'; readonly learner: Sid };

type ReconfigEvent =
  /** The server activated a configuration with other members. ZooKeeper does not log which. */
  | { readonly type: 'reconfigured' }
  /** The server ends its role or its election because of a new configuration. */
  | { readonly type: 'reconfigRestart' }
  | { readonly type: 'roleChanged'; readonly role: MemberRole }
  | { readonly type: 'leaderSuggested'; readonly leader: Sid }
  /** Only Tabkeeper logs this. */
  | {
      readonly type: 'configuration';
      readonly isActive: boolean;
      readonly version: Zxid;
      readonly voters: readonly Sid[];
      readonly observers: readonly Sid[];
    };

type MachineEvent =
  | { readonly type: 'flushWasSlow'; readonly tookMs: number }
  /** A pause reported by ZooKeeper's pause monitor or by a GC log. */
  | { readonly type: 'pauseSeen'; readonly tookMs: number; readonly isCollector: boolean }
  | { readonly type: 'diskFailed'; readonly isFull: boolean; readonly message: string }
  | { readonly type: 'outOfMemory'; readonly message: string };

type SnapshotEvent =
  /**
   * `isNewDirectory`: the data directory had no snapshot. Every start writes one, so the directory
   * is new or has been emptied.
   */
  | { readonly type: 'loaded'; readonly zxid: Zxid; readonly isNewDirectory?: true }
  /** `zxid` is that of the file's first transaction. */
  | { readonly type: 'logCreated'; readonly zxid: Zxid }
  /** The AdminServer's `restore` command replaced the data. */
  | { readonly type: 'restored' }
  | { readonly type: 'snapshotStarted'; readonly zxid: Zxid }
  | { readonly type: 'snapshotTaken'; readonly tookMs: number; readonly zxid?: Zxid }
  /** Tabkeeper has kept the history up to `zxid` before a TRUNC or SNAP. Version 1.2.0 logs no zxid. */
  | { readonly type: 'historyKept'; readonly folders: string; readonly zxid: Zxid | null };

type ClientEvent =
  | {
      readonly type: 'sessionOpened';
      readonly sessionId: SessionId;
      readonly timeoutMs: number | null;
    }
  /** A client reconnected, perhaps from another server. */
  | { readonly type: 'sessionRenewed'; readonly sessionId: SessionId }
  /** The server is not serving, so it closed a client's connection. */
  | { readonly type: 'clientRefused' }
  /** A client reconnected after its session had expired. */
  | { readonly type: 'sessionGone'; readonly sessionId: SessionId; readonly client: string }
  | { readonly type: 'sessionExpired'; readonly sessionId: SessionId; readonly timeoutMs: number }
  | { readonly type: 'clientLost'; readonly sessionId: SessionId; readonly reason: string }
  | {
      readonly type: 'tooManyConnections';
      /** Null if the limit on all connections was reached. */
      readonly client: string | null;
      readonly limit: number;
    }
  /** A request is longer than `jute.maxbuffer`. */
  | { readonly type: 'tooLarge'; readonly sizeBytes: number; readonly client: string | null };
