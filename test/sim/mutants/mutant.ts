/** A mutant is a bug that is patched into the source to check that the simulator detects it. */

/** A text replacement in one source file. */
export interface Edit {
  /** Relative to `src/`. */
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

export interface Mutant extends Edit {
  readonly name: string;
  /** Further edits, for when a second safeguard would mask the first one. */
  readonly also?: readonly Edit[];
  /** The bug only causes a delay, is masked by a safeguard or needs rare timing, so it takes a scenario to detect it, not a seed. */
  readonly isSafe?: true;
  /** Only seeds with dynamic reconfiguration can detect it. */
  readonly needsReconfig?: true;
  /** Apache ZooKeeper issues that describe this bug. */
  readonly issues?: readonly string[];
}
