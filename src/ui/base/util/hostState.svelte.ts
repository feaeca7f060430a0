/** The current result of `checkHost`, for a component. */

import { checkHost, type HostState } from './host.ts';

const CHECK_AGAIN_MS = 3_000;

/**
 * `state` is null until the host has answered or failed to answer. The host is checked repeatedly
 * while `isNeeded` is true.
 */
export function watchHost(isNeeded = (): boolean => true): { readonly state: HostState | null } {
  const host = $state<{ state: HostState | null }>({ state: null });
  const needed = $derived(isNeeded());
  $effect(() => {
    host.state = null;
    if (!needed) return;
    let isWatching = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const check = async (): Promise<void> => {
      const state = await checkHost();
      if (!isWatching) return;
      host.state = state;
      timer = setTimeout(() => void check(), CHECK_AGAIN_MS);
    };
    void check();
    return () => {
      isWatching = false;
      clearTimeout(timer);
    };
  });
  return host;
}
