export interface Frame {
  readonly width: number;
  readonly height: number;
  /** In microseconds, or null for a still picture. */
  readonly duration: number | null;
  readonly data: Uint8ClampedArray;
}

export function lookAlike(pictures: readonly [readonly Frame[], readonly Frame[]]): boolean;
