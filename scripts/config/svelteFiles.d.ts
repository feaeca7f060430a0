/**
 * Lets plain `tsc` import Svelte files. Svelte has this declaration too, but svelte-check removes that one from
 * `node_modules`, so that it sees each component's real type.
 */
declare module '*.svelte' {
  import type { SvelteComponent } from 'svelte';
  import type { LegacyComponentType } from 'svelte/legacy';

  const Component: LegacyComponentType;
  type Component = SvelteComponent;
  export default Component;
}
