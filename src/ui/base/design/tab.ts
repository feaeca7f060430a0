/** The type that describes a tab and its content to `TabStrip`. */

import type { Snippet } from 'svelte';

/** One tab of a `TabStrip`. */
export interface Tab {
  /** The tab's button gets the test id `tab-<id>`. */
  readonly id: string;
  readonly label: string;
  /**
   * Rendered in a flex column that fills the panel. While `isActive` is false, the content is
   * hidden and need not be kept up to date.
   */
  readonly content: Snippet<[isActive: boolean]>;
}
