/** The dialog that confirms a change of voters, while that change is in progress. */

import { expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { mount, unmount } from 'svelte';
import VoterChangeDialog from '../../src/ui/pages/room/VoterChangeDialog.svelte';
import { drawn } from './harness/shown.svelte.ts';

const outlook = (voters: number[]) => ({ voters, quorumSize: 3, missing: [3], spareCount: 1 });

async function startChange() {
  let finish = (_: string | null): void => {};
  const roomControl = {
    preview: () => ({ before: outlook([1, 2, 3]), after: outlook([1, 2, 3, 4]), obstacle: null }),
    fault: () => new Promise((resolve) => (finish = resolve)),
  };
  const snapshot = { room: { seats: [] } };
  const room = { members: [], snapshot, server: { roomControl }, voterChangeProblem: null };
  const onclose = vi.fn<() => void>(() => void unmount(dialog));
  const dialog = mount(VoterChangeDialog, {
    target: document.body,
    props: {
      room: room as never,
      command: { verb: 'promote', members: [4] },
      onswitch: () => {},
      onclose,
    },
  });
  await page.getByTestId('voter-change-confirm').click();
  return { room, onclose, finish };
}

test('a click outside does not close it, and a later failure goes to the room', async () => {
  const { room, onclose, finish } = await startChange();
  await page
    .elementLocator(document.querySelector('.overlay') ?? expect.fail())
    .click({ position: { x: 2, y: 2 } });
  await drawn();
  expect(onclose).not.toHaveBeenCalled();
  await userEvent.keyboard('{Escape}');
  await expect.element(page.getByTestId('voter-change')).not.toBeInTheDocument();
  finish('No answer.');
  await expect.poll(() => room.voterChangeProblem).toBe('No answer.');
});

test('a success after it was closed closes no other dialog', async () => {
  const { room, onclose, finish } = await startChange();
  await userEvent.keyboard('{Escape}');
  await expect.element(page.getByTestId('voter-change')).not.toBeInTheDocument();
  finish(null);
  await drawn();
  expect([onclose.mock.calls.length, room.voterChangeProblem]).toEqual([1, null]);
});

test('it names the voter that its table counts as missing', async () => {
  await startChange();
  await expect.element(page.getByTestId('voter-change-missing')).toMatchTextContent('server 3');
  await userEvent.keyboard('{Escape}');
});
