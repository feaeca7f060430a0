/**
 * A speaker invites phones and asks who will lead next. The leader's tab closes, and everyone sees
 * which guesses were right.
 */

import type { Browser, Page } from '@playwright/test';
import { closeTab } from '../../../src/testing/playwright/tabs.ts';
import { expectAccessible } from '../harness/axe.ts';
import { openRoom, showViews, splitByLeader } from '../harness/ensemble.ts';
import { newLink, openTab, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { chooseRole } from '../harness/invite.ts';

const PHONE = { viewport: { width: 390, height: 844 }, permissions: ['microphone'] };

/** Returns the invite link for phones from the speaker's page. */
async function invite(speaker: Page): Promise<string> {
  await speaker.getByTestId('share').click();
  await chooseRole(speaker, 'audience');
  await speaker.getByTestId('start-polls').click();
  const link = await speaker.getByTestId('room-link').inputValue();
  await speaker.getByRole('button', { name: 'Close', exact: true }).click();
  return link;
}

const option = (phone: Page, name: string) => phone.getByRole('button', { name, exact: true });

async function answer(phone: Page, name: string): Promise<void> {
  await option(phone, name).click();
  await expect(option(phone, name)).toHaveAttribute('aria-pressed', 'true');
}

async function openPhone(browser: Browser, link: string): Promise<Page> {
  const phone = await (await browser.newContext(PHONE)).newPage();
  await phone.goto(link);
  await expect(phone.getByTestId('audience-state')).toHaveAttribute('data-server', /\d/);
  return phone;
}

test('phones guess the next leader, and are connected after the leader’s tab closes @gate', async ({
  browser,
  context,
  appUrl,
}, testInfo) => {
  const { pages } = await openRoom(context, appUrl);
  const { leader, others } = await splitByLeader(pages);
  const [speaker] = others;
  if (speaker === undefined) throw new Error('there is no other tab');
  await speaker.setViewportSize({ width: 1366, height: 768 });
  await showViews(speaker);
  const link = await invite(speaker);
  expect(link).toMatch(/&audience$/);
  expect(link).not.toMatch(/control=|vote=/);
  const phones = [await openPhone(browser, link), await openPhone(browser, link)] as const;
  const [one, two] = phones;
  const panel = speaker.getByTestId('speaker');
  await expect(panel).toContainText('2 phones connected');

  await speaker.getByRole('button', { name: 'Ask something else' }).click();
  await speaker.getByRole('textbox', { name: 'Question' }).fill('Is this a server?');
  await speaker.getByRole('button', { name: 'Ask', exact: true }).click();
  await expect(one.getByTestId('audience-question')).toContainText('Is this a server?');
  await answer(one, 'Yes');
  await answer(two, 'No');
  const pollStatus = panel.getByTestId('poll-status');
  await expect(pollStatus).toContainText('2 answers');
  await speaker.screenshot({ path: testInfo.outputPath('speaker-question.png') });
  await one.screenshot({ path: testInfo.outputPath('phone-question.png') });
  await expectAccessible(one, 'body');
  await expectAccessible(speaker, '[data-testid="speaker"]');
  // A phone keeps its answer across a reload.
  await one.reload();
  await expect(option(one, 'Yes')).toHaveAttribute('aria-pressed', 'true');
  await speaker.getByRole('button', { name: 'Mark as correct: No' }).click();
  await expect(one.getByTestId('verdict')).toHaveText('Not this time. The answer is: No.');
  await expect(two.getByTestId('verdict')).toHaveText('You were right!');
  await expectAccessible(one, 'body');

  await speaker.getByTestId('ask-leader').click();
  await expect(one.getByTestId('audience-question')).toContainText('Who will lead next?');
  const names = await one.getByRole('group').getByRole('button').allTextContents();
  expect(names).toHaveLength(2);
  await Promise.all(phones.map((phone, index) => answer(phone, names[index] ?? '')));
  await expect(pollStatus).toContainText('2 answers');
  await closeTab(leader);
  const verdicts = phones.map((phone) => phone.getByTestId('verdict'));
  for (const verdict of verdicts) await expect(verdict).toBeVisible();
  const texts = await Promise.all(verdicts.map((verdict) => verdict.textContent()));
  expect(texts.filter((text) => text === 'You were right!')).toHaveLength(1);
  await expect(panel.getByTestId('answer-bars')).toContainText('Correct');
  for (const phone of phones) {
    await expect(phone.getByTestId('audience-state')).toContainText('Connected to server');
  }
  await two.getByRole('button', { name: 'Add one' }).click();
  await expect(one.getByTestId('counter')).toHaveText('1');
  await one.screenshot({ path: testInfo.outputPath('phone-outcome.png'), fullPage: true });
  await speaker.screenshot({ path: testInfo.outputPath('speaker-outcome.png') });
});

test('a phone without WebRTC reads through the room server', async ({ browser, appUrl }) => {
  const room = await browser.newContext();
  const link = appUrl + newLink(1);
  await serving(await openTab(room, link));
  const phones = await browser.newContext(PHONE);
  await phones.addInitScript(() => Reflect.deleteProperty(globalThis, 'RTCPeerConnection'));
  const phone = await phones.newPage();
  const errors: string[] = [];
  phone.on('pageerror', ({ message }) => errors.push(message));
  await phone.goto(`${link}&audience`);
  await expect(phone.getByTestId('audience-state')).toHaveAttribute('data-server', '1');
  expect(errors).toEqual([]);
  for (const context of [room, phones]) await context.close();
});
