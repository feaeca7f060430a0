/** What happened in a run, as the search and the account need it. */

import type { ClientState } from '../../client/zooKeeper.ts';
import type {
  ClientStatus,
  FailureKind,
  InjectedFault,
  OutputLine,
  ScheduledFault,
} from './results.ts';

/** `order` sorts the entries of a run, including those of the same instant. */
export interface Moment {
  readonly timeMs: number;
  readonly order: number;
}

/** One session of a client. */
export interface TracedSession {
  readonly client: string;
  /** Counts this client's sessions, from 1. */
  readonly number: number;
  readonly order: number;
  /** The call site that opened the session. Set only in a recorded run. */
  readonly site: Error | null;
  /** The session's state as its client sees it, which can lag behind the servers. */
  state: ClientState | 'killed';
}

/** A call of a method of `zk`, of `sleep`, or of a remote service. */
export interface Call {
  /** Null for the program itself. */
  readonly client: string | null;
  /** `local` is a method of `zk` that is not an ordinary request, such as `connected`. */
  readonly kind: 'request' | 'local' | 'remote' | 'sleep';
  /** A method of `zk`, `sleep` or `remote`. */
  readonly method: string;
  /** Counts this client's calls of the method, from 1. */
  readonly count: number;
  /** The path, or the name of the remote method. */
  readonly subject: string | null;
  readonly fromMs: number;
  readonly order: number;
  /** Only in a recorded run: the arguments as text, and an error that holds the stack trace. */
  readonly args: readonly string[];
  readonly site: Error | null;
  /** For a client's request: its session, and the server that replied. */
  session: TracedSession | null;
  server: number | null;
  setsWatch: boolean;
  end: (Moment & Outcome) | null;
  /** What the server answered, if the reply was lost. `path` is the znode that it created. */
  lostReply: { readonly ok: boolean; readonly path: string | null } | null;
}

/** `result` is set only in a recorded run. */
type Outcome =
  | { readonly ok: true; readonly result: string | null }
  | { readonly ok: false; readonly error: unknown };

/** A watch that a client has set. */
export interface SetWatch {
  readonly call: Call;
  readonly fromMs: number;
  toMs: number | null;
}

export interface TracedFault {
  readonly scheduled: ScheduledFault;
  readonly injected: InjectedFault;
  readonly order: number;
  /** The call that triggered the fault. */
  readonly call: Call | null;
}

/** A client's session ended, or the client's function was called again. */
export type SessionChange = Moment & { readonly client: string } & (
    | {
        readonly type: 'expired' | 'closed';
        readonly ephemerals: readonly string[];
        readonly session: TracedSession;
        readonly state: TracedSession['state'];
      }
    | { readonly type: 'restarted' }
  );

/** A watch event reached a client. */
export interface Notification extends Moment {
  readonly client: string;
  readonly name: string;
  readonly path: string;
}

export interface LoggedLine extends OutputLine, Moment {
  readonly site: Error | null;
}

/** Why a run failed. */
export interface Verdict extends Moment {
  readonly kind: FailureKind;
  readonly message: string;
  /** The client whose code was running. */
  readonly client: string | null;
  /** What was thrown, or an error that holds the stack trace. */
  readonly error: unknown;
}

export class Trace {
  readonly calls: Call[] = [];
  readonly faults: TracedFault[] = [];
  /** The calls whose list of several znodes was not in ascending order. */
  readonly unsortedLists: Call[] = [];
  readonly watches: SetWatch[] = [];
  readonly notifications: Notification[] = [];
  /** Only in a recorded run. */
  readonly logs: LoggedLine[] = [];
  readonly opened: TracedSession[] = [];
  readonly sessions: SessionChange[] = [];
  readonly statuses: ClientStatus[] = [];
  /** The clients whose function has not returned. */
  readonly running = new Set<string>();
}

const WRITES = new Set(['create', 'create2', 'setData', 'delete', 'multi', 'setACL']);

export const isWrite = ({ method }: Call): boolean => WRITES.has(method);

export const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';

/** The number at the end of a sequential znode's name. */
export const SEQUENCE = /\d{10}$/;
