/**
 * The invite dialog: who the link is for, and whether the whole QR code is visible to an audience.
 */

import { afterEach, expect, test } from 'vitest';
import { page } from 'vitest/browser';
import InviteDialog from '../../src/ui/room/InviteDialog.svelte';
import { setProjector } from '../../src/ui/shell/theme.ts';
import { show } from './harness/shown.svelte.ts';

const ROOM = '#room=rMrJ2xYq&servers=3&key=AAAAAAAAAAAAAAAAAAAAAA';
const code = page.getByRole('img', { name: 'QR code of the room link' });

const invite = (origin: string): void => {
  show(InviteDialog, { url: `${origin}/${ROOM}`, onclose: () => {} });
};

afterEach(async () => {
  setProjector(false);
  await page.viewport(1280, 900);
});

test.each(['http://127.0.0.1:8080', 'http://localhost:8080', 'http://[::1]:8080'])(
  'the dialog says at %s that no other machine can open the link, and shows no code',
  async (origin) => {
    invite(origin);
    await expect.element(page.getByRole('dialog')).toHaveTextContent('only on this machine');
    await expect.element(page.getByRole('dialog')).toHaveTextContent('npm start -- --host');
    await expect.element(page.getByRole('heading')).not.toHaveTextContent('another machine');
    await expect.element(code).not.toBeInTheDocument();
    const heading = page.getByRole('heading').element().getBoundingClientRect();
    const note = page.getByText('For phones and other machines').element().getBoundingClientRect();
    expect(note.top).toBeGreaterThan(heading.bottom);
    expect(note.left).toBe(heading.left);
  },
);

test('the code for an audience differs from the one for voters', async () => {
  invite('http://192.168.1.7:8080');
  const before = code.element().innerHTML;
  await page.getByTestId('invite-observers').click();
  await expect.poll(() => code.element().innerHTML).not.toBe(before);
});

test.each([
  { width: 1280, height: 720, projector: true, share: 0.75 },
  { width: 1366, height: 650, projector: false, share: 0.75 },
  { width: 1920, height: 1080, projector: true, share: 0.75 },
  { width: 1024, height: 768, projector: true, share: 0.5 },
  { width: 844, height: 390, projector: false, share: 0.75 },
  { width: 390, height: 844, projector: false, share: 0.3 },
])(
  'the whole code fits on the screen: $width x $height, projector: $projector',
  async ({ width, height, projector, share }) => {
    await page.viewport(width, height);
    setProjector(projector);
    invite('http://192.168.1.7:8080');
    await expect.element(code).toBeVisible();
    const dialog = page.getByRole('dialog').element().getBoundingClientRect();
    const { top, bottom, left, right } = code.element().getBoundingClientRect();
    expect(top).toBeGreaterThanOrEqual(dialog.top);
    expect(bottom).toBeLessThanOrEqual(dialog.bottom);
    expect(left).toBeGreaterThanOrEqual(dialog.left);
    expect(right).toBeLessThanOrEqual(dialog.right);
    expect(right - left).toBeCloseTo(bottom - top, 0);
    expect(bottom - top).toBeGreaterThan(share * height);
  },
);
