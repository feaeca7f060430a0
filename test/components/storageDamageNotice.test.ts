/** The notice shows a warning about damaged disks, and passes it back as seen only with the next click. */

import { expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { CryptoRandom } from '../../src/platform/browser/worker/workerWorld.ts';
import { newRoomLink } from '../../src/room/membership/invites/control.ts';
import { openStrandedDisks } from '../../src/ui/pages/room/continueInNewRoom.ts';
import type { Damage } from '../../src/ui/pages/room/storageDamage.svelte.ts';
import StorageDamageNotice from '../../src/ui/pages/room/StorageDamageNotice.svelte';
import { show } from './harness/shown.svelte.ts';

vi.mock('../../src/ui/pages/room/continueInNewRoom.ts', () => ({ openStrandedDisks: vi.fn() }));

test('a damaged disk takes a second click', async () => {
  const warning = 'Server 1’s disk is damaged.';
  const open = vi.mocked(openStrandedDisks).mockResolvedValueOnce(warning).mockResolvedValue(null);
  const link = newRoomLink(3, new CryptoRandom());
  show(StorageDamageNotice, { damage: { kind: 'lostRecord', link, sids: [1, 2] } as Damage });
  await page.getByRole('button', { name: 'Open the data as a new room' }).click();
  await expect.element(page.getByRole('alert')).toMatchTextContent(warning);
  await page.getByRole('button', { name: 'Continue anyway' }).click();
  await expect.poll(() => open.mock.calls.map(([, , shown]) => shown)).toEqual([null, warning]);
});
