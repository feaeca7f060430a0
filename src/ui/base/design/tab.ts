import type { Snippet } from 'svelte';

/** One tab of a `TabStrip`. */
export interface Tab {
  /** The tab's button gets the test id `tab-<id>`. */
  readonly id: string;
  readonly label: string;
  /** Rendered in a flex column that fills the panel. While `isActive` is false it is hidden, and need not be current. */
  readonly content: Snippet<[isActive: boolean]>;
}
