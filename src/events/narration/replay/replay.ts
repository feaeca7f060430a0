/** A narrated replay: a few steps, each with its text and everything that is drawn beside it. Types only. */

import type { ProbeRecord, VoteView } from '../../../core/ports/probe.ts';
import type { Zxid } from '../../../core/wire/ids.ts';
import type { ServerState } from '../../../core/wire/serverStates.ts';
import type { OpenConnection } from '../../../core/ports/serverOutline.ts';
import type { MessageRow } from '../../model/timeline/rows.ts';
import type { TxnLogs } from '../../model/writes/txnLogs.ts';
import type { Absence } from '../../model/servers/outages.ts';

/** What to explain. Times may be slightly off, because late reports move the events. */
export type ReplaySubject =
  | { readonly kind: 'election'; readonly fromMs: number }
  | { readonly kind: 'join'; readonly sid: number; readonly fromMs: number }
  /** Refers to the last transaction with this zxid that was proposed at or before `atMs`. */
  | { readonly kind: 'write'; readonly zxid: Zxid; readonly atMs: number };

export interface Replay {
  /** `How server 3 became the leader` */
  readonly title: string;
  /** `174 ms until a leader was serving` */
  readonly summary: string;
  readonly voters: readonly number[];
  /** A replay has at least one step. */
  readonly steps: readonly ReplayStep[];
  /** What the recording lacks, and anything else that limits the replay. */
  readonly caveats: readonly string[];
  /**
   * Server events that identify this replay, because no other replay of its kind has them. The most
   * distinctive event comes first. Empty if the replay's events were not recorded.
   */
  readonly identity: readonly ProbeRecord[];
}

/** A step of a replay, named so that another tab can find it among its own events. */
export interface ReplayReference {
  readonly kind: ReplaySubject['kind'];
  /** One of the events in the replay's `identity`. The time is on the clock of the server that reported the event. */
  readonly event: { readonly sid: number; readonly sequence: number; readonly timeMs: number };
  /** The steps up to and including the referenced step. Another tab's replay may have fewer or more steps. */
  readonly steps: readonly { readonly kind: string; readonly sids: readonly number[] }[];
}

export type StepKind =
  | 'missed'
  | 'fault'
  | 'wait'
  | 'lost'
  | 'load'
  | 'vote'
  | 'dropped'
  | 'kept'
  | 'round'
  | 'switch'
  | 'noQuorum'
  | 'won'
  | 'found'
  | 'epoch'
  | 'sync'
  | 'serving'
  | 'joined'
  | 'request'
  | 'forward'
  | 'propose'
  | 'ack'
  | 'commit'
  | 'apply'
  | 'reply'
  | 'gap';

export interface StepText {
  /** What happens, without a full stop. */
  readonly title: string;
  /** Why, in one sentence. */
  readonly detail: string;
  /** The servers that act. */
  readonly sids: readonly number[];
  readonly evidence: Evidence;
  /** Where Apache ZooKeeper does this, such as `Leader.lead`. A fault has no method. */
  readonly method?: string | undefined;
  /** The election connections that the step is about. A connection from a lower id to a higher id is dropped. */
  readonly dials?: readonly { readonly from: number; readonly to: number }[];
}

export interface ReplayStep extends StepText {
  readonly kind: StepKind;
  /** The time of the step's first event on the timeline. */
  readonly atMs: number;
  /** The same servers in every step, in order of id. */
  readonly servers: readonly ReplayServer[];
  readonly messages: readonly ReplayMessage[];
  /** Pairs of servers between which messages are known to be held, lower id first. */
  readonly cutLinks: readonly (readonly [number, number])[];
  /**
   * The open connections of each pair of servers, keyed by `low,high`. A pair is missing if its connections are
   * unknown.
   */
  readonly connections: ReadonlyMap<string, readonly OpenConnection[]>;
  readonly logs: TxnLogs;
  /** The client that asked for the write, if it is known. */
  readonly client?: {
    readonly server: number;
    readonly hasReply: boolean;
    readonly isReplyLost?: true;
  };
  /** In a `wait` step: how long each server kept its role after the fault. */
  readonly waitsMs?: ReadonlyMap<number, number>;
}

export type VoteField = 'peerEpoch' | 'zxid' | 'sid';

/** What is shown below the servers. */
export type Evidence =
  | { readonly kind: 'note'; readonly heading: string; readonly text: string }
  | {
      readonly kind: 'logs';
      readonly sids: readonly number[];
      readonly zxids: readonly Zxid[];
      /** Why the leader chose this way to synchronize. */
      readonly reason?: { readonly heading: string; readonly text: string };
    }
  | {
      readonly kind: 'facts';
      readonly heading: string;
      /** `isResult` marks a column whose values the following steps use. */
      readonly columns: readonly { readonly name: string; readonly isResult?: boolean }[];
      readonly rows: readonly (readonly string[])[];
      readonly text: string;
    }
  | {
      readonly kind: 'votes';
      readonly heading: string;
      readonly rows: readonly { readonly label: string; readonly vote: VoteView }[];
      /** The field in which the last row beats the others. Null if the votes are only listed. */
      readonly decidedBy: VoteField | null;
    };

export interface ReplayServer {
  readonly sid: number;
  /** The last known state, also while the server is absent. */
  readonly state: ServerState | null;
  readonly absence: Absence | null;
  readonly isServing: boolean;
  readonly leader: number | null;
  /** The server's `currentEpoch`, if the recording shows it. */
  readonly epoch: bigint | null;
  /** The server's election round (`logicalclock`), while it is looking for a leader. */
  readonly round: bigint | null;
  /**
   * The candidates that the server voted for in its last election, ending with its current vote. Empty if it has no
   * vote.
   */
  readonly votes: readonly number[];
  /**
   * The server's ballot box, which maps each voter to its candidate. Null unless the server is in
   * an election or has just ended one.
   */
  readonly ballots: ReadonlyMap<number, number> | null;
}

export interface ReplayMessage {
  readonly row: MessageRow;
  readonly isDelivered: boolean;
}
