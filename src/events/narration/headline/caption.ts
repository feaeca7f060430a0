/** The headline for one moment: its text, the facts that the text asserts, and what "Why?" says about it. */

import type { Comparison } from '../../model/elections/candidates.ts';
import type { Explanation } from '../../model/timeline/explainer.ts';
import type { Phase } from '../../model/snapshot/phase.ts';
import type { SnapshotServer } from '../../model/snapshot/servers.ts';

/** The text that a page can show in place of the description of the cluster. */
export interface HeadlineMessage {
  /** The first sentence, in bold. */
  readonly title: string;
  readonly detail?: string | undefined;
  /** `danger` is only for a fault or a loss. */
  readonly tone?: 'danger' | undefined;
}

/** What a headline is about. The page publishes it as `data-topic`. */
export type Topic =
  | Exclude<Phase['kind'], 'settled'>
  /** A page's own message, a replay's step or the demo's story. */
  | 'page'
  | 'unknown'
  | 'stopped'
  | 'noQuorum'
  /** An election alone will not let this server in. */
  | 'blocked'
  /** A leader serves, and the headline names the servers that it lacks, the latest news, or neither. */
  | 'missing'
  | 'news'
  | 'leading';

export interface Caption extends HeadlineMessage {
  readonly topic: Topic;
  /** The server that the caption names as the leader, or as the winner of an election. */
  readonly leader?: number;
  /** The other servers that the caption is about. */
  readonly sids?: readonly number[];
  /** A sentence that changes too often for a screen reader to announce it. */
  readonly progress?: string;
  /** The explanation in plain words. Absent if there is nothing to explain. */
  readonly why?: string | undefined;
  /** The candidates of the election that is running, or that chose the leader. */
  readonly comparison?: Comparison | null;
  /** The events behind the state, in chronological order. */
  readonly reasons?: readonly Explanation[];
}

/** What the latest news changes in the headline of a settled room. */
export type Outcome = Partial<Omit<Caption, 'topic'>>;

export const reasonsOf = (servers: readonly SnapshotServer[]): readonly Explanation[] =>
  servers
    .flatMap(({ facts }) => facts.reason ?? [])
    .sort((a, b) => a.record.timeMs - b.record.timeMs);
