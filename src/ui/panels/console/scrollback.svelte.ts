/** The console's recent output. Lines are grouped into blocks, since thousands of elements would slow the page. */

import { escapeLines } from '../../../core/base/userText.ts';

export type LineKind = 'command' | 'stdout' | 'stderr' | 'error';

export interface LineBlock {
  readonly key: number;
  readonly kind: LineKind;
  /** Never changes once the block is shown. */
  readonly lines: readonly string[];
}

/** Minimum number of lines to keep. The oldest are dropped by whole blocks. */
const KEPT_LINE_COUNT = 2_000;
const MAX_BLOCK_LINE_COUNT = 200;
/** Laying out a longer line blocks the page, which can cost the tab its peer links and its session. */
const MAX_LINE_LENGTH = 20_000;

interface PendingBlock extends LineBlock {
  readonly lines: string[];
}

export class Scrollback {
  blocks: readonly LineBlock[] = $state.raw([]);
  /** The number of older lines that were dropped. */
  droppedCount = $state(0);
  /** Lines added in the same task are rendered together. */
  #pending: PendingBlock[] = [];
  #blockCount = 0;

  add(kind: LineKind, text: string): void {
    if (this.#pending.length === 0) queueMicrotask(() => this.#flush());
    const line = escapeLines(truncate(text));
    const last = this.#pending.at(-1);
    if (last?.kind === kind && last.lines.length < MAX_BLOCK_LINE_COUNT) {
      last.lines.push(line);
    } else this.#pending.push({ key: ++this.#blockCount, kind, lines: [line] });
  }

  clear(): void {
    this.blocks = [];
    this.#pending = [];
    this.droppedCount = 0;
  }

  #flush(): void {
    const blocks = [...this.blocks, ...this.#pending];
    this.#pending = [];
    let keptCount = 0;
    let first = blocks.length;
    while (first > 0 && keptCount < KEPT_LINE_COUNT) {
      keptCount += blocks[--first]?.lines.length ?? 0;
    }
    const dropped = blocks.slice(0, first);
    this.droppedCount += dropped.reduce((sum, { lines }) => sum + lines.length, 0);
    this.blocks = blocks.slice(first);
  }
}

const truncate = (text: string): string =>
  text.length <= MAX_LINE_LENGTH
    ? text
    : `${text.slice(0, MAX_LINE_LENGTH)} … and ${text.length - MAX_LINE_LENGTH} more characters`;
