/**
 * Follows the plans in the teaching guide, checking that every control they name exists and that
 * each step fits its time. `room/talk.spec.ts` gives the live talk.
 */

import type { Browser, BrowserContext, Page } from '@playwright/test';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gradeAnswer } from '../../../src/extras/lab/challenges/mark.ts';
import type { Lesson } from '../../../src/extras/lab/lessons/lesson.ts';
import { closeTab } from '../../../src/testing/playwright/tabs.ts';
import { read, splitByLeader, write } from '../harness/ensemble.ts';
import { cutInHalf, LESSONS, takeLesson } from '../harness/lessons.ts';
import { PlainHost } from '../harness/plainHost.ts';
import { openTab, serving } from '../harness/room.ts';
import { expect, test } from '../harness/servers.ts';
import { planBelow, type Row } from '../harness/teachingPlans.ts';
import { built } from '../harness/built.ts';

const PROJECTOR = { width: 1366, height: 768 };
const FILE = pathToFileURL(resolve(built('site', 'tabkeeper.html'))).href;

/** A speaker presenting to an audience. */
class Talk {
  page: Page;
  readonly context: BrowserContext;
  readonly #homeUrl: string;
  /** The room's tabs that the speaker has opened besides the first. */
  readonly #tabs: Page[] = [];
  /** The most recently opened lesson. Other tests play each lesson to its end. */
  #lesson: Lesson | null = null;
  /** Total length of the lessons opened in the current row of the plan. */
  lessonMinutes = 0;

  private constructor(context: BrowserContext, page: Page, homeUrl: string) {
    this.context = context;
    this.page = page;
    this.#homeUrl = homeUrl;
  }

  static async begin(browser: Browser, homeUrl: string): Promise<Talk> {
    const context = await browser.newContext({
      viewport: PROJECTOR,
      permissions: ['microphone', 'clipboard-read', 'clipboard-write'],
    });
    return new Talk(context, await openTab(context, homeUrl), homeUrl);
  }

  /** Skips the animations. */
  async finishLesson(): Promise<void> {
    if (this.#lesson === null) throw new Error('no lesson is open');
    await this.page.emulateMedia({ reducedMotion: 'reduce' });
    await takeLesson(this.page, this.#lesson);
    await this.page.emulateMedia({ reducedMotion: null });
  }

  async press(name: string): Promise<void> {
    const { page } = this;
    const radio = page.getByRole('radio', { name });
    const link = page.getByRole('link', { name, exact: name === 'Learn' });
    await page.getByRole('button', { name }).or(link).or(radio).click();
  }

  /** Opens the lesson from the overview, unless a button has just opened it. */
  async lesson(title: string, isOpen: boolean): Promise<void> {
    const listed = LESSONS.find(({ lesson }) => lesson.title === title);
    if (listed === undefined) throw new Error(`there is no lesson "${title}"`);
    if (!isOpen) {
      await this.#openOverview();
      await this.page.getByTestId('lessons').getByRole('link', { name: title }).click();
    }
    await expect(this.page.getByRole('heading', { name: title })).toBeVisible();
    await expect(this.page.getByTestId('lesson-words')).toBeVisible();
    this.lessonMinutes += listed.minutes;
    this.#lesson = listed.lesson;
  }

  async end(): Promise<void> {
    await this.context.close();
  }

  /** The room stays open in its tab. */
  async #openOverview(): Promise<void> {
    if (this.#tabs.length > 0) this.page = await this.context.newPage();
    await this.page.goto(`${this.#homeUrl}learn.html`);
  }

  async solveChallenge(name: string): Promise<void> {
    await this.#openOverview();
    const { page } = this;
    await page.getByTestId('challenges').getByRole('link', { name }).click();
    await cutInHalf(page);
    await expect(page.getByTestId('standing')).toContainText('Solved');
  }

  async markAnswer(): Promise<void> {
    const link = await this.page.getByTestId('answer-link').inputValue();
    expect(await gradeAnswer({ name: 'Anna', link }, null)).toMatchObject({ isSolved: true });
  }

  async openRoomTwice(): Promise<void> {
    await this.page.waitForURL(/#room=/);
    for (let count = 0; count < 2; count++) {
      this.#tabs.push(await openTab(this.context, this.page.url()));
    }
    await Promise.all([this.page, ...this.#tabs].map(serving));
    await this.page.bringToFront();
  }

  async closeLeader(): Promise<void> {
    const { leader } = await splitByLeader([this.page, ...this.#tabs]);
    expect(leader, 'the speaker keeps the first tab').not.toBe(this.page);
    await this.#close(leader);
  }

  async #close(tab: Page | undefined): Promise<void> {
    if (tab === undefined) throw new Error('no other tab is open');
    this.#tabs.splice(this.#tabs.indexOf(tab), 1);
    await closeTab(tab);
  }
}

type Action = (talk: Talk, ...found: readonly string[]) => Promise<void> | void;

/**
 * Maps phrases in the plans to the speaker's actions. If two match at the same position, the first
 * wins.
 */
const ACTIONS: readonly (readonly [RegExp, Action])[] = [
  [/lesson _(.+?)_/, (talk, title = '') => talk.lesson(title, false)],
  [
    /\*\*Next lesson\*\* leads to _(.+?)_/,
    async (talk, title = '') => {
      await talk.finishLesson();
      await talk.press('Next lesson');
      await talk.lesson(title, true);
    },
  ],
  [/\*\*(.+?)\*\*/, (talk, name = '') => talk.press(name)],
  [/\[challenge\]\(.+?\) _(.+?)_/, (talk, name = '') => talk.solveChallenge(name)],
  [/\[Mark the answers\]/, (talk) => talk.markAnswer()],
  // These have their own tests.
  [/The plan for 10 minutes|\[The same in a test\]/, () => {}],
  [/^(Questions\.|"[^"*]+")/, () => {}],
];

async function follow(talk: Talk, text: string): Promise<void> {
  let rest = text;
  for (let commandCount = 0; ; commandCount++) {
    const found = ACTIONS.flatMap(([words, action]) => {
      const match = words.exec(rest);
      return match === null ? [] : [{ match, action }];
    });
    const [next] = found.toSorted((one, other) => one.match.index - other.match.index);
    if (next === undefined) {
      expect(commandCount, `no action is defined for: ${text}`).toBeGreaterThan(0);
      return;
    }
    await next.action(talk, ...next.match.slice(1));
    rest = rest.slice(next.match.index + next.match[0].length);
  }
}

async function giveTalk(talk: Talk, rows: readonly Row[]): Promise<void> {
  expect(rows.length).toBeGreaterThan(3);
  for (const [index, { minute, text }] of rows.entries()) {
    talk.lessonMinutes = 0;
    await test.step(`minute ${minute}: ${text}`, () => follow(talk, text));
    const end = rows[index + 1]?.minute ?? Infinity;
    expect(end - minute, `time for: ${text}`).toBeGreaterThanOrEqual(talk.lessonMinutes);
  }
  await talk.end();
}

for (const minutes of [10, 45, 60]) {
  test(`${minutes} minutes, from the site without a server`, async ({ browser }) => {
    const host = await PlainHost.start({ '/': built('site') });
    await giveTalk(await Talk.begin(browser, `${host.origin}/`), planBelow(`${minutes} minutes`));
    await host.close();
  });
}

test('when the Wi-Fi fails, the single file still has the lessons and the tabs of a room keep serving', async ({
  browser,
}) => {
  const host = await PlainHost.start({ '/': built('site') });
  const talk = await Talk.begin(browser, `${host.origin}/`);
  await expect(talk.page.getByRole('link', { name: 'tabkeeper.html' })).toBeVisible();
  await talk.press('Open a room');
  await talk.openRoomTwice();
  await talk.context.setOffline(true);
  await talk.closeLeader();
  await expect.poll(() => write(talk.page, '/off', 'line').catch(() => null)).toBe('/off');
  expect(await read(talk.page, '/off')).toBe('line');

  const file = await talk.context.newPage();
  await file.emulateMedia({ reducedMotion: 'reduce' });
  await file.goto(FILE);
  await file.getByTestId('to-learn').click();
  await file.getByTestId('lessons').getByRole('link').first().click();
  const [first] = LESSONS;
  if (first !== undefined) await takeLesson(file, first.lesson, 1);
  await talk.end();
  await host.close();
});
