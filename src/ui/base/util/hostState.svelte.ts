/** The result of `checkHost` for a component. An `{#await}` would add its part of Svelte to a room's first view. */

import { checkHost, type HostState } from './host.ts';

/** `state` is null until the host has answered or failed to. It is checked again whenever `isNeeded` becomes true. */
export function watchHost(isNeeded = (): boolean => true): { readonly state: HostState | null } {
  const host = $state<{ state: HostState | null }>({ state: null });
  const needed = $derived(isNeeded());
  $effect(() => {
    host.state = null;
    if (needed) void checkHost().then((state) => (host.state = state));
  });
  return host;
}
