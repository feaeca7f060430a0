/** The type of the icons that components take as props. */

import type { LucideProps } from '@lucide/svelte';
import type { Component } from 'svelte';

/**
 * A Lucide icon. Import each icon from `@lucide/svelte/icons/<name>`, because the package's index
 * makes builds much slower.
 */
export type Icon = Component<LucideProps>;
