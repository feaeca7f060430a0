/** The speaker's requests outlive the session that the page keeps for polls. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { ZooKeeper } from '../../src/client/zooKeeper.ts';
import { ErrorCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import type { TabClients } from '../../src/platform/browser/tabClients.ts';
import { SpeakerState } from '../../src/ui/pages/audience/speakerState.svelte.ts';
import { liveServer, worldOf } from './harness/simulated.ts';

const DRAFT = { text: 'Tea?', options: ['Yes', 'No'], leaderAfter: null };

test('a question is asked and ended although the session expires before each request', async () => {
  const clients = { clientWorld: worldOf(await liveServer()) } as TabClients;
  const speaker = new SpeakerState(clients, 1, 'room', {
    right: 'control',
    seed: new Uint8Array(16),
  });
  onTestFinished(() => speaker.close());
  await speaker.open();
  const expired = new KeeperError(ErrorCode.SessionExpired);

  vi.spyOn(ZooKeeper.prototype, 'multi').mockRejectedValueOnce(expired);
  await speaker.ask(DRAFT);
  await expect.poll(() => speaker.question).toMatchObject({ text: 'Tea?', outcome: null });

  vi.spyOn(ZooKeeper.prototype, 'setData').mockRejectedValueOnce(expired);
  await speaker.settle(1);
  await expect.poll(() => speaker.question?.outcome).toMatchObject({ right: 1 });
});
