/** The marks on a `Slider`, and the placement of their captions. Pure. */

/** A tick, or a span if it has `until`. Positions are in the slider's own units. */
export interface SliderMark {
  readonly at: number;
  readonly until?: number | undefined;
  /** A CSS colour. */
  readonly color: string;
  readonly caption?: string | undefined;
  /** Where the caption points, if not at the mark's start. */
  readonly captionAt?: number | undefined;
  /** Gives the caption the mark's colour. */
  readonly isAlert?: boolean | undefined;
  /** A span in which the recording is incomplete. It is drawn faintly, and its `title` appears on hover. */
  readonly isGap?: boolean | undefined;
  /** Makes the caption a button. */
  readonly onclick?: (() => void) | undefined;
  readonly title?: string | undefined;
  readonly testid?: string | undefined;
}

export interface PlacedCaption {
  readonly mark: SliderMark;
  readonly left: number;
  readonly width: number;
}

/**
 * Places as many captions as fit without overlapping, and returns them from left to right. Earlier marks in the list
 * have priority. A caption starts at its mark, or ends there if that space is taken. All lengths are in pixels.
 */
export function placeCaptions(
  marks: readonly SliderMark[],
  trackWidth: number,
  xOf: (at: number) => number,
  measure: (caption: string) => number,
): readonly PlacedCaption[] {
  const placed: PlacedCaption[] = [];
  for (const mark of marks) {
    if (mark.caption === undefined) continue;
    const width = measure(mark.caption);
    if (width > trackWidth) continue;
    const left = [xOf(mark.captionAt ?? mark.at), xOf(mark.until ?? mark.at) - width]
      .map((x) => Math.max(0, Math.min(x, trackWidth - width)))
      .find((x) =>
        placed.every((other) => x + width <= other.left || x >= other.left + other.width),
      );
    if (left !== undefined) placed.push({ mark, left, width });
  }
  return placed.sort((one, other) => one.left - other.left);
}
