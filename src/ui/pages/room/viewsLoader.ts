/** Loads a room's live views while the tab joins. They are a separate chunk, since a server in a frame needs none. */

import { LazyPart } from '../../base/util/lazyPart.svelte.ts';

export const viewsLoader = new LazyPart('the room’s views', () => import('./liveViews.ts'));
