/** The label for a link's transport, in the cluster diagram and the member list. */

import { expect, test } from 'vitest';
import type { Member } from '../../../src/room/membership/admin.ts';
import { linkText } from '../../../src/ui/util/memberText.ts';
import { linkWord, type RingLink } from '../../../src/ui/cluster/ringServers.ts';

test.each([
  [{ via: 'webrtc' }, 'direct'],
  [{ via: 'broadcast' }, 'this browser'],
  [{ via: null, relayed: true }, 'relay'],
] as const)('a link that is up (%o): %s', (carrier, word) => {
  const link = { state: 'up', ...carrier };
  expect(linkWord(link as RingLink)).toBe(word);
  expect(linkText({ isSelf: false, presence: 'here', link } as Member)).toBe(word);
});
