/** A room's old histories in this browser, for a component. */

import { onMount } from 'svelte';
import {
  listHistories,
  type OldHistory,
  watchHistories,
} from '../../../platform/browser/disk/oldHistories.ts';

/** Call while a component initialises. `value` is oldest first. */
export function watchOldHistories(room: string): { readonly value: readonly OldHistory[] } {
  let histories: readonly OldHistory[] = $state.raw([]);
  let readCount = 0;
  async function read(): Promise<void> {
    const number = ++readCount;
    const listed = await listHistories(room);
    if (number === readCount) histories = listed;
  }
  onMount(() => {
    const refresh = (): void => void read().catch(reportError);
    refresh();
    return watchHistories(refresh);
  });
  return {
    get value() {
      return histories;
    },
  };
}

export const describeHistory = ({ sid, keptMs }: OldHistory): string =>
  `Server ${sid}’s data of ${new Date(keptMs).toLocaleString('en', { dateStyle: 'medium', timeStyle: 'short' })}`;
