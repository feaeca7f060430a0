/** The processors and election queues in a server's dialog. */

import { expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { parseRun } from '../../src/extras/lab/runText.ts';
import ServerInside from '../../src/ui/views/inside/ServerInside.svelte';
import { showLab } from './harness/playedLab.ts';
import { show } from './harness/shown.svelte.ts';

const RUN = `tabkeeper run 1
ensemble 3 seed=7
@0 start 1 2 3
@500 client Alice 3
@1000 partition 1 2 | 3
@1001 create Alice /a 1
@1002 create Alice /b 1`;

test('the dialog of a partitioned leader shows its writes pile up, and reads only while it is open', async () => {
  const lab = await showLab();
  await lab.open(parseRun(RUN), undefined, { position: 1_100, seenMs: 1_100 });
  const ended = vi.spyOn(Worker.prototype, 'terminate');
  await page.getByTestId('explain-server').nth(2).click();
  const processors = page.getByTestId('inside-processors');
  await expect.element(processors).toMatchTextContent('2 writes are waiting for a majority.');
  await expect.element(page.getByTestId('processor-Proposal')).toMatchTextContent('2 outstanding');
  await expect.element(page.getByTestId('processor-Commit')).toMatchTextContent('2 waiting');
  await expect
    .element(page.getByTestId('processor-ToBeApplied'))
    .toMatchTextContent('In Apache only');
  await expect
    .element(page.getByRole('row', { name: 'Server 1 3 → 1, opened by this server' }))
    .toMatchTextContent('Send queue: empty');

  lab.cluster.playhead.show(900);
  await expect.element(processors).toMatchTextContent('Nothing is waiting.');
  expect(ended).not.toHaveBeenCalled();
  await userEvent.keyboard('{Escape}');
  await expect.poll(() => ended).toHaveBeenCalledOnce();
  ended.mockRestore();
});

test('a server without a leader says who must connect, and which votes wait', async () => {
  // The configuration of a room also has its unused observer seats.
  const election = [3, 4, 35].map((peer) => ({ peer, isConnected: false, hasUnsentVote: true }));
  const read = () => Promise.resolve({ processors: null, election });
  show(ServerInside, {
    sid: 2,
    mode: null,
    sids: [1, 2, 3],
    reader: { canRead: () => true, read },
  });
  await expect.element(page.getByTestId('inside-processors')).toMatchTextContent('None yet.');
  await expect
    .element(page.getByRole('row'))
    .toMatchTextContent(/Server 3 has the higher id, so it must connect.\s*Send queue: 1 vote/);
});

test('a failed read is shown', async () => {
  const read = () => Promise.reject(new Error('The simulator failed to load.'));
  show(ServerInside, { sid: 1, mode: null, sids: [1], reader: { canRead: () => true, read } });
  await expect.element(page.getByText('The simulator failed to load.')).toBeVisible();
});
