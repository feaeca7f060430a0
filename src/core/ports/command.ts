/**
 * Commands as typed values: the faults that work everywhere, and the lab's own commands. Types only, so that events can
 * carry them. `src/faults` parses and interprets them.
 */

/** A link between two servers. `both`: also from `to` to `from`. */
export interface DirectedLink {
  readonly from: number;
  readonly to: number;
  readonly both: boolean;
}

export type DiskCondition = 'slow' | 'full' | 'normal';

export type ProcessVerb = 'start' | 'stop' | 'crash' | 'powerOff' | 'freeze' | 'thaw' | 'wipe';

/** Changes the process of each of these servers. */
export interface ProcessFault {
  readonly verb: ProcessVerb;
  readonly servers: readonly number[];
}

/** `client` is a client's name in the lab, and its session id elsewhere. */
export interface ClientFault {
  readonly verb: 'expire' | 'cut';
  readonly client: string;
}

/** Delays one client's traffic, or ends that. Written `hold 0x...`, `slow 0x... 50` and `release 0x...`. The lab has none. */
export type ClientDelayFault =
  | { readonly verb: 'holdClient' | 'releaseClient'; readonly client: string }
  | { readonly verb: 'slowClient'; readonly client: string; readonly latencyMs: number };

export type Fault =
  | ProcessFault
  | ClientFault
  | ClientDelayFault
  | { readonly verb: 'disk'; readonly server: number; readonly state: DiskCondition }
  /** Moves the wall clock forwards or back. Timeouts do not depend on it. */
  | { readonly verb: 'clock'; readonly server: number; readonly jumpMs: number }
  | { readonly verb: 'hold' | 'release'; readonly way: DirectedLink }
  | { readonly verb: 'slow'; readonly way: DirectedLink; readonly latencyMs: number }
  | { readonly verb: 'break'; readonly between: readonly [number, number] }
  /** The groups as written. Unlisted servers form one more group. */
  | { readonly verb: 'partition'; readonly groups: readonly (readonly number[])[] }
  | { readonly verb: 'heal' };

export type MembershipVerb = 'add' | 'remove' | 'promote' | 'demote' | 'replace';

/** Changes the ensemble's members with one `reconfig` request. For `replace`, the old server comes first. */
export interface MembershipCommand {
  readonly verb: MembershipVerb;
  readonly members: readonly number[];
}

/**
 * The lab's commands about members. `join` starts new servers as non-voting followers. `recover` restarts servers with
 * a configuration that was edited by hand to list only them.
 */
export type MembersCommand =
  | MembershipCommand
  | { readonly verb: 'join' | 'recover'; readonly members: readonly number[] };

export type NodeKind = 'persistent' | 'ephemeral' | 'sequential';

interface OnPath {
  readonly client: string;
  readonly path: string;
}

export type LabCommand =
  | { readonly verb: 'reroll'; readonly salt: string }
  /** Adds a client, or moves it to another server. */
  | { readonly verb: 'client'; readonly client: string; readonly server: number }
  /** `freezeClient` and `thawClient` are written `freeze Alice` and `thaw Alice`. */
  | { readonly verb: 'leave' | 'rest' | 'freezeClient' | 'thawClient'; readonly client: string }
  | (OnPath & { readonly verb: 'load'; readonly everyMs: number })
  | (OnPath & { readonly verb: 'create'; readonly data: string; readonly kind: NodeKind })
  | (OnPath & { readonly verb: 'set'; readonly data: string })
  | (OnPath & { readonly verb: 'delete' | 'read' | 'watch' | 'sync' });

export type EnsembleCommand = Fault | MembersCommand | LabCommand;

export type ProcessState = 'running' | 'frozen' | 'stopped' | 'crashed' | 'poweredOff' | 'wiped';

/** An active fault on one server. A link fault is stored with the receiving server. */
export type ActiveFault = { readonly server: number } & (
  | { readonly kind: 'process'; readonly state: Exclude<ProcessState, 'running'> }
  | { readonly kind: 'disk'; readonly state: Exclude<DiskCondition, 'normal'> }
  | { readonly kind: 'clock'; readonly offsetMs: number }
  /** A delay of `Infinity` holds messages. */
  | { readonly kind: 'delay'; readonly from: number; readonly delayMs: number }
  | { readonly kind: 'partition'; readonly from: number }
  | { readonly kind: 'cutOff'; readonly client: string }
  | { readonly kind: 'clientDelay'; readonly client: string; readonly delayMs: number }
);
