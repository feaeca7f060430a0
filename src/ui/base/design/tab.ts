import type { Snippet } from 'svelte';

/** One tab of a `TabStrip`. */
export interface Tab {
  /** The tab's button gets the test id `tab-<id>`. */
  readonly id: string;
  readonly label: string;
  /** Rendered in a flex column that fills the panel. Skip expensive drawing while `isActive` is false. */
  readonly content: Snippet<[isActive: boolean]>;
  /** Mounts the content when the tab is first shown. Not for elements that docs/api.md promises to be in the page. */
  readonly isLazy?: boolean;
}
