/** Divides the height of the cluster's panel: the diagram first, and the logs from what is left. Lengths are in rem. Pure. */

export interface HeightInput {
  /** The height that is in view below the headline. */
  readonly height: number;
  readonly voterCount: number;
  /** The rows of the logs that should be in view below the diagram. */
  readonly logRowCount: number;
  readonly isNarrow: boolean;
  /** A wide side panel leaves the cluster so little width that its controls and the logs' heading can wrap. */
  readonly isSqueezed?: boolean;
  readonly isShort: boolean;
  /** The diagram does not share the window with a side panel or a lesson's text. */
  readonly hasWindow: boolean;
}

const CONTROLS = 2.5;
/** A notice, or the guide. */
const LINE = 2.625;
/** Below this height of the diagram, the logs become dense. */
const COMFORTABLE = 18;
/** A narrow diagram needs more height, because its messages have no room between cards that are side by side. */
const NARROW = { min: 15.5, minOfMany: 17, max: 22, share: 0.44 };

/** The height in which up to five voters keep their role, epoch and state line. */
function findMinHeight({ voterCount, isNarrow, hasWindow }: HeightInput): number {
  if (voterCount <= 3) return isNarrow && hasWindow ? 14 : 11;
  return hasWindow && !isNarrow ? 12.5 : 14;
}

/** Notices and faults are no input, so they cannot move the cards. */
export function divideHeight(input: HeightInput): {
  readonly min: number;
  readonly diagram: number;
  readonly areLogsDense: boolean;
} {
  const { height, logRowCount, isNarrow, isShort } = input;
  const min = findMinHeight(input);
  const free = height - CONTROLS;
  if (isNarrow) {
    const wanted = Math.min(
      Math.max(input.voterCount <= 3 ? NARROW.min : NARROW.minOfMany, NARROW.share * height),
      NARROW.max,
    );
    return { min, diagram: Math.max(min, Math.min(wanted, free)), areLogsDense: true };
  }
  if (logRowCount === 0) return { min, diagram: Math.max(min, free - LINE), areLogsDense: false };
  // The headings and the rows of TransactionLogs.svelte.
  const [full, dense] = [
    4.875 + 1.9375 * logRowCount,
    (isShort ? 0.5625 : 1.75) + 1.4375 * logRowCount,
  ];
  if (input.isSqueezed === true)
    return { min, diagram: Math.max(min, free - dense - LINE), areLogsDense: true };
  const areLogsDense = free - full < COMFORTABLE;
  return { min, diagram: Math.max(min, free - (areLogsDense ? dense : full)), areLogsDense };
}
