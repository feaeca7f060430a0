/** The text of the headline for one moment, and what "Why?" says about it. */

import type { Comparison } from './candidates.ts';
import type { Explanation } from './reasons.ts';

export interface CaptionText {
  /** The first sentence, shown in bold. */
  readonly title: string;
  /** The second sentence. May be empty. */
  readonly detail: string;
  /**
   * What the text asserts about the present. It stays true at a later moment whose caption makes all of these claims
   * too. A text about the past has none.
   */
  readonly claims: readonly string[];
}

export interface Caption extends CaptionText {
  /** For a state that may last only milliseconds: what just happened, in words that stay true afterwards. */
  readonly summary?: CaptionText | undefined;
  /** The result of what the user just did. It replaces whatever is on screen at once. */
  readonly isOutcome?: boolean;
  /** The explanation in plain words. Empty if there is nothing to explain. */
  readonly why: string;
  /** The candidates of the election that is running, or that chose the leader. */
  readonly comparison?: Comparison | null;
  /** The events behind the state, in chronological order. */
  readonly reasons: readonly Explanation[];
}

/** The claim that a server is in the LEADING state. */
export const leadsClaim = (sid: number): string => `Server ${sid} leads.`;

export const pastEvent = (title: string): CaptionText => ({ title, detail: '', claims: [] });
