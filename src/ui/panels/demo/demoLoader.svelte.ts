/** Gives a room's page the demo's state and panel while a demo exists. Create it while a component initialises. */

import { untrack } from 'svelte';
import { errorMessage } from '../../../core/base/errors.ts';
import type { ClusterState } from '../../state/clusterState.svelte.ts';
import { demoLauncher } from './demoLauncher.svelte.ts';
import type { DemoRoom, DemoState } from './demoState.svelte.ts';
import type * as Views from './demoViews.ts';
import { loadPart } from '../../base/util/loadPart.ts';

export class DemoLoader {
  views: typeof Views | null = $state.raw(null);
  state: DemoState | null = $state.raw(null);
  error: string | null = $state(null);
  readonly exists: boolean = $derived(demoLauncher.run > 0);
  /** Also true while this tab's server cannot answer, if the room had a demo before. */
  readonly isExpected: boolean = $derived(demoLauncher.isRemembered);
  readonly room: DemoRoom;

  constructor(room: DemoRoom, cluster: ClusterState) {
    this.room = room;
    $effect(() => {
      if (!this.exists) return;
      const { views } = this;
      if (views === null)
        return void this.#load({ isAction: false }).catch(
          (error: unknown) => (this.error = errorMessage(error)),
        );
      const state = untrack(() => new views.DemoState(room, cluster));
      this.state = state;
      cluster.nameWrite = (label) => state.nameWrite(label);
      return () => {
        state.director.close();
        this.state = null;
        cluster.nameWrite = null;
      };
    });
  }

  async start(): Promise<void> {
    this.error = await this.#load({ isAction: true })
      .then(({ createDemo }) => createDemo(this.room.server.clients.pageClient))
      .then(() => null, errorMessage);
  }

  dismissError(): void {
    this.error = null;
  }

  async #load(options: { isAction: boolean }): Promise<typeof Views> {
    return (this.views = await loadPart('the demo', () => import('./demoViews.ts'), options));
  }
}
