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
  /** A message from the page itself, a step of a replay, or a description of the demo. */
  | 'page'
  | 'unknown'
  | 'stopped'
  | 'noQuorum'
  /** This tab has a problem that an election will not fix, such as a server it cannot reach. */
  | 'blocked'
  /**
   * In this topic and the next two, a leader serves. The headline names the missing servers
   * (`missing`), the latest change (`news`), or only the leader (`leading`).
   */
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

/**
 * The parts of a settled room's headline that describe the latest change, such as a write or an
 * election.
 */
export type Outcome = Partial<Omit<Caption, 'topic'>>;

export const reasonsOf = (servers: readonly SnapshotServer[]): readonly Explanation[] =>
  servers
    .flatMap(({ facts }) => facts.reason ?? [])
    .sort((a, b) => a.record.timeMs - b.record.timeMs);
