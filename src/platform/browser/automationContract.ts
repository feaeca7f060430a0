/**
 * The type of `window.tabkeeper`, which browser tests can rely on. Results are plain numbers and strings, so that they
 * can be passed from the page to the test. This file contains only types, so tests need not load the app.
 */

import type { Op, ZooKeeper } from '../../client/zooKeeper.ts';
import type { ProbeTopic, ServerRecord } from '../../core/ports/probe.ts';
import type { ServerState } from '../../core/wire/serverStates.ts';

export interface AutomationStatus {
  /** 0 in a viewer's tab, which runs no server. */
  readonly sid: number;
  /** An alias of `sid`. Events and `tabkeeper/testing` use this name. */
  readonly server: number;
  /** In a viewer's tab, `leader`, `epoch` and `zxid` are those of the voter that it reads from. */
  readonly state: ServerState | 'VIEWER';
  /** The leader's sid; null while there is none. */
  readonly leader: number | null;
  readonly epoch: number;
  /** The last zxid in hexadecimal with a `0x` prefix, as ZooKeeper prints it. */
  readonly zxid: string;
  /** The voters' sids. */
  readonly servers: readonly number[];
  readonly serving: boolean;
  /** Whether the server is in read-only mode. `serving` is then false. */
  readonly readOnly: boolean;
  /** Why the server has stopped, or null if it is running. */
  readonly stopped: string | null;
  /** Only in a viewer's tab: the voter that it reads from, or null while none serves. */
  readonly readsFrom?: number | null;
}

export interface AutomationMember {
  readonly sid: number;
  /** The same number as `sid`. */
  readonly server: number;
  readonly presence: string;
  readonly state: ServerState | null;
  readonly link: {
    readonly state: string;
    readonly via: string | null;
    /** True for a link through the room server, whose `via` is null. */
    readonly relayed?: boolean;
  } | null;
}

export interface AutomationFault {
  readonly server: number;
  /** `life`, `sleep`, `disk`, `clock`, `from <sid>` or `session <id>`. */
  readonly part: string;
  /** `slow`, `full`, `empty`, `held` or `broken`. */
  readonly state: string;
  /** A description that follows the server's name, such as `is frozen`. */
  readonly text: string;
  readonly leftMs: number;
  /** Whether it was given a finite duration of its own. */
  readonly isTimed: boolean;
  /** The delay of a slow link. */
  readonly delayMs?: number;
}

export interface Automation {
  /** The invite link with this tab's rights. The page's address has no secret, so it only lets other browsers watch. */
  readonly link: string;
  status(): AutomationStatus;
  members(): readonly AutomationMember[];
  /** The ZooKeeper client of this tab's own server. It is replaced with a new client when its session ends. */
  readonly client: ZooKeeper;
  /** Builds operations for `client.multi`. */
  readonly Op: typeof Op;
  /** The latest events of this tab's server and room. */
  readonly events: readonly ServerRecord[];
  /**
   * Returns the latest events of all servers, including those that have left, as a recording that the inspector can play. It
   * contains no znode data unless the test set the `filmData` option of `tabkeeper/playwright`.
   */
  film(title?: string): Promise<string>;
  /** Subscribes to additional event topics. Like `stop` and `start`, it throws in a viewer's tab. */
  watch(topics: readonly ProbeTopic[]): void;
  stop(): void;
  start(): void;
  /**
   * Injects or heals a fault, given as a lab command such as `freeze 2`. It ends after `durationMs`, and by default
   * when it is healed, or after an hour. Rejects with the reason if it is refused. Also takes membership commands, such as `promote 4`.
   */
  fault(line: string, durationMs?: number): Promise<void>;
  /** The faults in force on all servers. */
  faults(): Promise<readonly AutomationFault[]>;
  /** Switches the room's slow motion on or off. Rejects unless the tab's link has full control. */
  setSlowMotion(isOn: boolean): Promise<void>;
  /** The room's setting, as this tab knows it. */
  slowMotion(): Promise<boolean>;
}

declare global {
  var tabkeeper: Automation | undefined;
  /** Set before the page loads to include the first bytes of znode data in its recordings. */
  var tabkeeperFilmData: boolean | undefined;
}
