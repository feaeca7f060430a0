/** Loads a room's live views while the tab joins. They are a separate chunk, since a server in a frame needs none. */

import { loadPart } from '../../base/util/loadPart.ts';
import type * as Views from './liveViews.ts';

/**
 * If the page has taken this long to start, its connection is slow. The views are then loaded with
 * the system font, because downloading the app's font would delay them by a second.
 */
const SLOW_START_MS = 3_000;

function importViews(): Promise<typeof Views> {
  const { style } = document.documentElement;
  if (performance.now() > SLOW_START_MS && !document.fonts.check('1em "Inter Variable"'))
    style.setProperty('--font-sans', 'system-ui, sans-serif');
  return import('./liveViews.ts').finally(() => style.removeProperty('--font-sans'));
}

class ViewsLoader {
  value: typeof Views | null = $state.raw(null);
  hasFailed = $state(false);
  #hasStarted = false;

  /** Calling it again has no effect. */
  load(): void {
    if (this.#hasStarted) return;
    this.#hasStarted = true;
    const onfailure = (): void => void (this.hasFailed = true);
    loadPart('the room’s views', importViews, { onfailure }).then(
      (views) => ([this.value, this.hasFailed] = [views, false]),
      (error: unknown) => {
        onfailure();
        reportError(error);
      },
    );
  }
}

export const viewsLoader = new ViewsLoader();
