/**
 * Selecting a message moves the timeline to that message's moment. Closing the selection returns to
 * the moment that was shown before.
 */

import type { ProbeRecord } from '../../core/ports/probe.ts';
import { isSameEvent } from '../../events/recording/index.ts';
import type { TimelineRow } from '../../events/model/index.ts';
import type { Playhead } from './playhead.svelte.ts';

interface Page {
  selectedRow: TimelineRow | null;
  readonly playhead: Playhead;
  readonly timeControls: Pick<Playhead, 'show'> | null;
}

const listRecords = (row: TimelineRow): readonly ProbeRecord[] =>
  row.type === 'mark' ? [row.record] : [row.sent ?? [], row.received ?? []].flat();

export class RowSelection {
  readonly #page: Page;
  /** The moment to return to when the selection is closed. Null means the live moment. */
  #returnMs: number | null = null;
  #shownMs: number | null = null;

  constructor(page: Page) {
    this.#page = page;
  }

  /**
   * Whether the timeline is still at the selected row. False once the user has chosen another
   * moment, which closing the selection must not undo.
   */
  get #isAtSelection(): boolean {
    const { selectedRow, playhead } = this.#page;
    return selectedRow !== null && playhead.momentMs === this.#shownMs;
  }

  select(row: TimelineRow, atMs: number | null = row.atMs): void {
    const { playhead, timeControls } = this.#page;
    if (!this.#isAtSelection) this.#returnMs = playhead.momentMs;
    if (atMs !== null) (timeControls ?? playhead).show(atMs);
    this.#shownMs = playhead.momentMs;
    this.#page.selectedRow = row;
  }

  /**
   * Selects the same event again after the rows were rebuilt. If no new row has the event, the old
   * row stays selected, so that its details stay open.
   */
  findAgain(rows: readonly TimelineRow[]): void {
    const { selectedRow } = this.#page;
    if (selectedRow === null) return;
    const [selected] = listRecords(selectedRow);
    this.#page.selectedRow =
      rows.find((row) => listRecords(row).some((record) => isSameEvent(record, selected))) ??
      selectedRow;
  }

  close(): void {
    const { playhead, timeControls } = this.#page;
    if (this.#isAtSelection) {
      if (this.#returnMs === null) playhead.live();
      else (timeControls ?? playhead).show(this.#returnMs);
    }
    this.#page.selectedRow = null;
  }
}
