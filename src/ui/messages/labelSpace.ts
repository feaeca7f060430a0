/** Finds space for labels on a drawing. A grid of small cells stores where marks, arrows and other labels are. Pure. */

export interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

const LINE = 1;
/** A mark or a label, which nothing may cover. */
const TAKEN = 2;
type Content = typeof LINE | typeof TAKEN;

/** Rows of cells above and below the visible part. They keep labels at the edges in place while the user scrolls. */
const EDGE_CELLS = 32;

export class LabelSpace {
  readonly #cell: number;
  readonly #columnCount: number;
  readonly #rowCount: number;
  /** The height above the visible part, chosen so that scrolling does not move the cells. */
  readonly #above: number;
  readonly #cells: Uint8Array;

  /** `top`: the scroll position. */
  constructor(width: number, top: number, height: number, cell: number) {
    this.#cell = cell;
    this.#columnCount = Math.ceil(width / cell) + 1;
    this.#rowCount = Math.ceil(height / cell) + 2 * EDGE_CELLS + 1;
    this.#above = EDGE_CELLS * cell + (top % cell);
    this.#cells = new Uint8Array(this.#columnCount * this.#rowCount);
  }

  take({ left, right, top, bottom }: Box): void {
    for (let column = this.#column(left); column <= this.#column(right); column++) {
      this.#fill(column, top, bottom, TAKEN);
    }
  }

  takeLine([x1, y1]: readonly [number, number], [x2, y2]: readonly [number, number]): void {
    if (x2 < x1) return this.takeLine([x2, y2], [x1, y1]);
    const slope = (y2 - y1) / Math.max(1, x2 - x1);
    let y = y1;
    for (let column = this.#column(x1); column <= this.#column(x2); column++) {
      const nextY = y1 + (Math.min(x2, (column + 1) * this.#cell) - x1) * slope;
      this.#fill(column, Math.min(y, nextY), Math.max(y, nextY), LINE);
      y = nextY;
    }
  }

  /** Whether a label fits here. Lines do not matter, since labels cover them. */
  isFree({ left, right, top, bottom }: Box): boolean {
    for (let column = this.#column(left); column <= this.#column(right); column++) {
      if (this.#contentOf(column, top, bottom) === TAKEN) return false;
    }
    return true;
  }

  /** The width of the empty space from `x` to the right (1) or to the left (-1), at most until `end`. */
  reach(x: number, direction: 1 | -1, end: number, top: number, bottom: number): number {
    const last = this.#column(end);
    for (let column = this.#column(x); column !== last; column += direction) {
      if (this.#contentOf(column, top, bottom) === 0) continue;
      const edge = (direction === 1 ? column : column + 1) * this.#cell;
      return Math.max(0, (edge - x) * direction);
    }
    return Math.max(0, (end - x) * direction);
  }

  #column(x: number): number {
    return Math.min(this.#columnCount - 1, Math.max(0, Math.floor(x / this.#cell)));
  }

  /** Outside the grid this is the row before the first or after the last one. */
  #row(y: number): number {
    const row = Math.floor((y + this.#above) / this.#cell);
    return Math.min(this.#rowCount, Math.max(-1, row));
  }

  #fill(column: number, top: number, bottom: number, content: Content): void {
    const end = Math.min(this.#rowCount - 1, this.#row(bottom));
    for (let row = Math.max(0, this.#row(top)); row <= end; row++) {
      const at = row * this.#columnCount + column;
      if ((this.#cells[at] ?? 0) < content) this.#cells[at] = content;
    }
  }

  /** The content of these cells: the highest value among them, or 0 if all are empty. */
  #contentOf(column: number, top: number, bottom: number): number {
    const end = Math.min(this.#rowCount - 1, this.#row(bottom));
    let highest = 0;
    for (let row = Math.max(0, this.#row(top)); row <= end; row++) {
      highest = Math.max(highest, this.#cells[row * this.#columnCount + column] ?? 0);
    }
    return highest;
  }
}
