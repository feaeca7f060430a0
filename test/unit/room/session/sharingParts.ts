/** Collaborators for an `EventSharing` that passes on nothing but events. */

import { EventFeed } from '../../../../src/room/session/eventReceiver.ts';
import type { SharingWorld } from '../../../../src/room/session/eventSharing.ts';

export type SharingParts = Pick<SharingWorld, 'feed' | 'faultEvents' | 'lastReports' | 'past'>;

export const createSharingParts = (): SharingParts => ({
  feed: new EventFeed(),
  faultEvents: { history: [], nowMs: 0, adopt: () => {} },
  lastReports: { toJson: () => undefined, adopt: () => {} },
  past: { offer: undefined, offered: () => {}, received: () => {}, tabGone: () => {} },
});
