/** No control of any page loses the focus, or hands it to something destructive. `TEST_SEED` changes the order of the walks. */

import { pathToFileURL } from 'node:url';
import { invitationUrl, toAudienceLink } from '../../../src/room/membership/invites/invitations.ts';
import { openAtFollower, openSingleServer, write } from '../harness/ensemble.ts';
import { expectFocusKept, walkByKeyboard } from '../harness/keyboardWalk.ts';
import { stopped } from '../harness/lessons.ts';
import { closeTab, readLink } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';

test.use({ viewport: { width: 1366, height: 768 }, contextOptions: { reducedMotion: 'reduce' } });

/** Each with the test id that shows that it has loaded, and a control that the walk must reach. */
const PAGES = [
  ['learn', 'continue-course', 'Settings'],
  ['learn#lesson=leader-crashes', 'lesson-next', 'Next'],
  ['learn#challenge=one-cut', 'partition', 'Partition…'],
  // The walk presses this button once. If it has chosen a single server by then, the label differs.
  ['lab', 'crash-leader', 'Crash the (leader|server)'],
  ['code#exercise=lock', 'member', 'Hint'],
  ['inspect', 'drop', 'Settings'],
  ['docs#docs/lab', 'settings', 'Settings'],
  ['check', 'answer', 'Settings'],
] as const;

for (const [path, testid, name] of PAGES) {
  test(`a walk through ${path} keeps the focus`, async ({ page, appUrl }) => {
    test.slow();
    // The lab would restore the run that the walk has changed.
    await page.addInitScript(() => location.host !== '' && sessionStorage.clear());
    async function open(): Promise<void> {
      // Otherwise only the fragment would change.
      await page.goto('about:blank');
      await page.goto(appUrl + path);
      await page.getByTestId(testid).first().waitFor();
    }
    const pressed = await walkByKeyboard(page, { open });
    expect(pressed).toContainEqual(expect.stringMatching(`^${name}$`));
  });
}

for (const sample of ['incident', 'directory']) {
  test(`a walk through Inspect’s sample ${sample} keeps the focus`, async ({ page, appUrl }) => {
    await page.goto(`${appUrl}inspect`);
    await page.getByTestId(`sample-${sample}`).press('Enter');
    await page.getByTestId('close-files').waitFor();
    await expectFocusKept(page, 'opening the sample');
    expect(await walkByKeyboard(page, { leaves: /^Close/ })).toContain('Settings');
  });
}

test('a walk through an audience’s page and the front page keeps the focus', async ({
  page,
  context,
  appUrl,
}) => {
  const room = await openSingleServer(context, appUrl);
  await room.getByTestId('tab-demo').click();
  await room.getByRole('button', { name: 'Start the demo' }).click();
  await page.goto(invitationUrl(await readLink(room), toAudienceLink));
  await page.bringToFront();
  await page.getByRole('main').getByRole('button', { disabled: false }).first().waitFor();
  expect(await walkByKeyboard(page)).not.toEqual([]);
  await closeTab(room);
  const front = await context.newPage();
  await front.goto(appUrl);
  await expect(front.getByTestId('crash-leader')).toBeEnabled();
  expect(await walkByKeyboard(front, { leaves: /^\d servers?/ })).toContain('Crash the leader');
});

test('a walk through a room keeps the focus', async ({ context, appUrl }) => {
  test.slow();
  const { page } = await openAtFollower(context, appUrl);
  await write(page, '/walked', 'value');
  await page.getByRole('treeitem', { name: 'walked' }).click();
  expect(await walkByKeyboard(page)).toEqual(
    expect.arrayContaining(['Invite', 'Storage', 'Back to live']),
  );
});

test('a walk through a saved recording keeps the focus', async ({ page, context, appUrl }) => {
  const room = await openSingleServer(context, appUrl);
  await write(room, '/recorded', 'value');
  await room.getByTestId('replay-menu').click();
  await room.getByTestId('save-recording').click();
  const saving = room.waitForEvent('download');
  await room.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  const path = test.info().outputPath('recording.html');
  await (await saving).saveAs(path);
  await closeTab(room);
  await page.goto(pathToFileURL(path).href);
  await page.getByTestId('member').waitFor();
  expect(await walkByKeyboard(page)).toContain('About');
});

test('a presenter’s actions in a room keep the focus nearby @gate', async ({ context, appUrl }) => {
  const { page } = await openAtFollower(context, appUrl);
  const stage = page.getByTestId('stage');
  async function press(name: string, scope = page.locator('body')): Promise<void> {
    const button = scope.getByRole('button', { name, exact: true });
    await expect(button).toBeEnabled();
    await button.press('Enter');
    await expect(button.and(page.locator(':enabled'))).toHaveCount(0);
    await expectFocusKept(page, name);
  }

  await page.evaluate(() => globalThis.tabkeeper?.fault('slow 1 2 50'));
  await press('Heal');
  await expect(stage.locator(':focus')).toHaveCount(1);
  await page.getByTestId('play').press('Enter');
  await press('Back to live');
  await expect(page.getByTestId('ribbon').locator(':focus')).toHaveCount(1);

  await write(page, '/saved', '');
  await page.getByRole('treeitem', { name: 'saved' }).click();
  await page.getByRole('tabpanel').locator('textarea').fill('new');
  await press('Save');
  await expect(page.getByRole('tabpanel').locator(':focus')).toHaveCount(1);

  await page.getByTestId('replay-menu').press('Enter');
  await page.getByRole('menuitem', { name: 'Last election' }).press('Enter');
  await page.getByTestId('next-decision').press('Enter');
  await press('Back');
  await expect(page.getByTestId('play')).toBeFocused();
  await page.getByTestId('tab-replay').press('Escape');
  await expect(page.getByTestId('replay')).toBeHidden();
  await expect(page.getByTestId('replay-menu')).toBeFocused();
});

test('Next lesson leads to the new lesson’s title', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}learn#lesson=leader-crashes&step=99`);
  await stopped(page);
  const title = await page.getByRole('heading', { level: 1 }).textContent();
  await page.getByTestId('next-lesson').press('Enter');
  await expect(page.locator('h1:focus')).not.toHaveText(title ?? '');
});

test('the arrow keys reach every hit of the manual’s search', async ({ page, appUrl }) => {
  await page.goto(`${appUrl}docs`);
  await page.getByRole('searchbox').fill('leader');
  const hits = page.getByRole('region', { name: 'Search results' }).getByRole('link');
  await hits.nth(1).waitFor();
  for (const index of [0, 1]) {
    await page.keyboard.press('ArrowDown');
    await expect(hits.nth(index)).toBeFocused();
  }
});
