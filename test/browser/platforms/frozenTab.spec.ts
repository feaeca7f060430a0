/** A follower's tab is paused while the leader commits a write. Chromium drops BroadcastChannel messages to a paused page. */

import type { Page } from '@playwright/test';
import { freeze, thaw } from '../../../src/testing/playwright/frozenTab.ts';
import { blockWebRtc } from '../../../src/testing/playwright/contexts.ts';
import { linked, read, write } from '../../../src/testing/playwright/tabs.ts';
import { expect, test } from '../harness/servers.ts';

for (const kind of ['broadcast', 'relay', 'webrtc'] as const) {
  test(
    `a thawed follower reads an acknowledged write after sync, over ${kind}`,
    { tag: '@durability' },
    async ({ context, openEnsemble }) => {
      if (kind === 'broadcast') await blockWebRtc(context);
      const ensemble = await openEnsemble({
        transport: kind === 'broadcast' ? 'auto' : kind,
        ui: false,
      });
      const leader = await ensemble.leader();
      const [follower] = (await ensemble.followers()) as [Page];
      await linked(follower, ensemble.id(leader), kind);
      await read(follower, '/');

      await freeze(follower);
      await write(leader, '/acknowledged', 'yes');
      await thaw(follower);
      // If the pause outlasts the keep-alive timeout, the link breaks and a read may fail. None may return old data.
      let value: string | null = null;
      await expect(async () => void (value = await read(follower, '/acknowledged'))).toPass();
      expect(value).toBe('yes');
    },
  );
}
