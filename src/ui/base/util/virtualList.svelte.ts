/** The scroll state of a list that renders only the rows in view. All lengths are in rem. */

import { pageSize } from './pageSize.svelte.ts';

/** Where a list's rows are. */
export interface RowLayout {
  /** The total height of the first `count` rows. */
  heightOf(count: number): number;
  indexAt(offset: number): number;
}

export const uniformRows = (height: number): RowLayout => ({
  heightOf: (count) => count * height,
  indexAt: (offset) => Math.floor(offset / height),
});

interface Options {
  readonly layout: () => RowLayout;
  readonly count: () => number;
  /** Rendered above and below the viewport. */
  readonly overscan?: number;
  /** Space after the last row. */
  readonly padding?: number;
  /** Whether the list shows its end, whatever the last scroll position was. */
  readonly isAtEnd?: () => boolean;
}

/** Bind `element` and `heightPixels` to the scrolling element, and call `onscroll` when it scrolls. */
export class VirtualList {
  element: HTMLElement | null = $state(null);
  heightPixels = $state(400);
  /** The scroll position. */
  top = $state(0);
  readonly height = $derived(this.heightPixels / pageSize.rem);
  readonly totalHeight: number;
  readonly maxTop: number;
  /** The first row to render. */
  readonly from: number;
  /** The row after the last one to render. */
  readonly to: number;
  readonly #layout: () => RowLayout;

  constructor({ layout, count, overscan = 0, padding = 0, isAtEnd }: Options) {
    this.#layout = layout;
    this.totalHeight = $derived(layout().heightOf(count()) + padding);
    this.maxTop = $derived(Math.max(0, this.totalHeight - this.height));
    const top = $derived(isAtEnd?.() === true ? this.maxTop : Math.min(this.top, this.maxTop));
    this.from = $derived(Math.max(0, layout().indexAt(top - overscan)));
    this.to = $derived(Math.min(count(), layout().indexAt(top + this.height + overscan) + 1));
  }

  readonly onscroll = (): void => {
    // The event can arrive after the list is gone.
    if (this.element !== null) this.top = this.element.scrollTop / pageSize.rem;
  };

  scrollTo(top: number): void {
    if (this.element !== null) this.element.scrollTop = top * pageSize.rem;
    this.onscroll();
  }

  reveal(index: number): void {
    this.revealSpan(this.#layout().heightOf(index), this.#layout().heightOf(index + 1));
  }

  /** Scrolls as little as possible to bring this part of the list into view. */
  revealSpan(top: number, bottom: number): void {
    this.onscroll();
    this.scrollTo(Math.max(bottom - this.height, Math.min(this.top, top)));
  }
}
