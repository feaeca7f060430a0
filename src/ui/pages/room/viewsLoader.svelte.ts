/** Loads a room's live views while the tab joins. They are a separate chunk, since a server in a frame needs none. */

import type * as LiveViews from './liveViews.ts';

class ViewsLoader {
  views = $state.raw<typeof LiveViews | null>(null);
  hasFailed = $state(false);

  load(): void {
    import('./liveViews.ts').then(
      (loaded) => (this.views = loaded),
      () => (this.hasFailed = true),
    );
  }
}

export const viewsLoader = new ViewsLoader();
