/** The live talk of the teaching guide, on a small projector, with an audience that does what audiences do. */

import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser, Page } from '@playwright/test';
import { PHONE_NAMES } from '../../../src/room/demo/layout.ts';
import { startRoomServer } from '../../../src/roomServer/roomServer.ts';
import { freeze, isFrozen, thaw } from '../../../src/testing/playwright/frozenTab.ts';
import { read } from '../../../src/testing/playwright/tabs.ts';
import { expectAccessible } from '../harness/axe.ts';
import { ready } from '../harness/ensemble.ts';
import { expect, test as base } from '../harness/servers.ts';
import { planBelow } from '../harness/teachingPlans.ts';
import { built } from '../harness/built.ts';

const PROJECTOR = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 664 };
const SIMULATED_COUNT = 28;
/** A name for this machine that, like a LAN address, is not a secure context. */
const LAN_NAME = 'speaker.test';

const test = base.extend<{ homeUrl: string }>({
  launchOptions: [
    async ({ launchOptions }, use) => {
      const lan = [`--host-resolver-rules=MAP ${LAN_NAME} 127.0.0.1`, '--no-proxy-server'];
      await use({ ...launchOptions, args: [...(launchOptions.args ?? []), ...lan] });
    },
    { scope: 'worker' },
  ],
  // A room server relays only for its own pages, so it serves that of the simulated phones too.
  homeUrl: async ({}, use) => {
    const appFolder = await mkdtemp(join(tmpdir(), 'tabkeeper-talk-'));
    for (const pages of ['acceptance', 'app'] as const)
      await cp(built(pages), appFolder, { recursive: true });
    const server = await startRoomServer({
      appFolder,
      host: '127.0.0.1',
      port: 0,
      nextIfTaken: false,
      certificate: null,
      sharing: {
        listAddresses: () => [{ address: '127.0.0.1', name: 'wlan0' }],
        isolation: undefined,
        publicUrl: () => null,
        report: () => {},
      },
    });
    await use(`http://127.0.0.1:${server.port}/`);
    await server.close();
    await rm(appFolder, { recursive: true });
  },
});

const tap = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();
const cardOf = (phone: Page) => phone.getByTestId('phone-demo');

/** The lock's queue according to the znodes, the holder first. */
const readQueue = (page: Page): Promise<string[]> =>
  page.evaluate(async () => {
    const client = globalThis.tabkeeper?.client;
    const { children = [] } = (await client?.getChildren('/demo/lock')) ?? {};
    const sorted = children.toSorted((one, other) => (one.slice(-10) < other.slice(-10) ? -1 : 1));
    const znodes = await Promise.all(
      sorted.map(async (name) => client?.getData(`/demo/lock/${name}`)),
    );
    return znodes.map((znode) => new TextDecoder().decode(znode?.data ?? undefined));
  });

class Talk {
  readonly speaker: Page;
  /** The controls that the speaker has used since the last row of the plan. */
  readonly used: string[] = [];
  readonly #browser: Browser;
  readonly #pages: Page[] = [];
  readonly #uncaught: Error[] = [];

  constructor(browser: Browser, speaker: Page) {
    this.#browser = browser;
    this.speaker = this.follow(speaker);
  }

  get headline() {
    return this.speaker.getByTestId('why-now');
  }

  follow(page: Page): Page {
    this.#pages.push(page);
    return page.on('pageerror', (error) => this.#uncaught.push(error));
  }

  /** Opens a link on a device of its own. */
  async visit(link: string, viewport = PHONE): Promise<Page> {
    const context = await this.#browser.newContext({ viewport, reducedMotion: 'reduce' });
    const page = this.follow(await context.newPage());
    await page.goto(link);
    expect(await page.evaluate(() => isSecureContext || 'wakeLock' in navigator)).toBe(false);
    return page;
  }

  async press(name: string): Promise<void> {
    this.used.push(name);
    const { speaker } = this;
    const button = speaker.getByRole('button', { name, exact: true });
    await button.or(speaker.getByRole('tab', { name })).click();
  }

  /** Opens the tabs of these free seats from their cards. */
  async openTabs(sids: readonly number[]): Promise<Page[]> {
    const name = 'Open in a new tab';
    this.used.push(name);
    const tabs = [];
    for (const sid of sids) {
      const opened = this.speaker.context().waitForEvent('page');
      const card = this.speaker.locator(`[data-testid=member][data-sid="${sid}"]`);
      await card.getByRole('link', { name }).click();
      tabs.push(this.follow(await opened));
    }
    return tabs;
  }

  async expectMoreJobs(): Promise<void> {
    const jobs = this.speaker.getByTestId('demo-jobs');
    const count = async () => Number(await jobs.getAttribute('data-count'));
    await expect.poll(count).toBeGreaterThan(await count());
    await expect(jobs).toContainText('none lost or repeated');
  }

  /** The headline agrees with the znodes, and names only workers that are drawn. */
  async expectTrueHeadline(): Promise<void> {
    await expect(async () => {
      const [holder] = await readQueue(this.speaker);
      const text = await this.headline.innerText();
      if (text.includes('changed the colour'))
        expect(await read(this.speaker, '/demo/colour')).toBe('teal');
      else expect(text).toMatch(new RegExp(`${holder} (still )?holds the lock`));
      expect(text).not.toMatch(new RegExp(`microphone|${PHONE_NAMES.join('|')}`));
      for (const [name] of text.matchAll(/Alice|Bob|Carol/g)) {
        const drawn = this.speaker.locator('.slot [data-testid=client-mark]', { hasText: name });
        await expect(drawn).toBeInViewport({ ratio: 1, timeout: 1_000 });
      }
    }).toPass({ timeout: 45_000 });
  }

  async expectNoErrors(): Promise<void> {
    for (const page of this.#pages.filter((each) => !isFrozen(each))) {
      expect.soft(await page.getByRole('alert').allInnerTexts()).toEqual([]);
      const text = await page.locator('body').innerText();
      expect
        .soft(text)
        .not.toMatch(/cannot take part|NoAuth|Connected to server[^]*You are offline/);
    }
    expect(this.#uncaught).toEqual([]);
  }

  async expectFit(): Promise<void> {
    const overflow = await this.speaker
      .getByTestId('demo')
      .evaluateAll((panels) =>
        [...panels, document.documentElement].map((each) => each.scrollHeight - each.clientHeight),
      );
    expect.soft(Math.max(...overflow)).toBe(0);
  }
}

test.use({ viewport: PROJECTOR, actionTimeout: 45_000 });

test('the 30-minute talk, while thirty phones queue, sleep, reload and leave @demanding', async ({
  page: speaker,
  browser,
  homeUrl,
}, testInfo) => {
  // It runs seven pages, and waits for real sessions to expire.
  test.slow();
  const talk = new Talk(browser, speaker);
  const { headline } = talk;
  const microphone = speaker.getByTestId('demo-microphone');
  const shoot = (name: string, page = speaker) =>
    page.screenshot({ path: testInfo.outputPath(`${name}.png`) });
  const plan = [...planBelow('30 minutes')];
  /** Carries out the plan's next row, which must name no other controls. */
  async function step<Result>(work: () => Promise<Result>): Promise<Result> {
    const { minute, text = '' } = plan.shift() ?? {};
    return test.step(`minute ${minute}: ${text}`, async () => {
      const result = await work();
      const named = [...text.matchAll(/\*\*(.+?)\*\*/g)].map(([, name]) => name);
      expect(talk.used.splice(0)).toEqual(named);
      if (minute !== 0) await talk.expectTrueHeadline();
      await talk.expectNoErrors();
      await talk.expectFit();
      return result;
    });
  }

  await step(async () => {
    await speaker.addInitScript(() => sessionStorage.setItem('tabkeeper.size', 'projector'));
    await speaker.goto(homeUrl);
    await talk.press('Open a room');
    await speaker.waitForURL(/#room=/);
    await expect(speaker.getByTestId('side-panel')).toBeVisible();
    await ready(...(await talk.openTabs([2, 3])));
    await speaker.bringToFront();
    await talk.press('Back to live');
  });

  await step(async () => {
    await talk.press('Show the side panel');
    await talk.press('Demo');
    await talk.press('Start the demo');
    await expect(speaker.getByTestId('demo-queue').getByRole('listitem')).toHaveCount(3);
    await talk.expectMoreJobs();
    await expect(speaker.locator('[title^="There were too many messages"]')).toHaveCount(0);
  });
  const [holder, next] = await readQueue(speaker);

  const { one, two, viewer, crowd } = await step(async () => {
    await talk.press('Invite phones');
    await tap(speaker, 'Share on this network');
    await expect(speaker.getByLabel('Viewers cannot edit')).toBeChecked();
    const shared = await speaker.getByTestId('room-link').inputValue();
    await tap(speaker, 'Close');
    const link = shared.replace('127.0.0.1', LAN_NAME);
    const [first, second] = await Promise.all([talk.visit(link), talk.visit(link)]);
    for (const phone of [first, second]) await expect(cardOf(phone)).toContainText('online');
    const watching = await talk.visit(link.replace(/&audience$/, ''), PROJECTOR);
    await expect(watching.getByTestId('demo-queue')).toBeVisible();
    const simulated = await talk.visit(new URL('clients.html', link).href);
    await simulated.waitForFunction(() => globalThis.tabkeeperClients !== undefined);
    await simulated.evaluate(
      async ([to, count]) => {
        await globalThis.tabkeeperClients?.open(to, count);
        await globalThis.tabkeeperClients?.demo.join();
      },
      [link, SIMULATED_COUNT] as const,
    );
    await expect(speaker.getByTestId('demo-online')).toContainText('33 online');
    return { one: first, two: second, viewer: watching, crowd: simulated };
  });

  await step(async () => {
    await expectAccessible(one, 'body');
    await tap(one, 'Queue for the microphone');
    await expect(cardOf(one)).toContainText('You have the microphone');
    await talk.press('Skip');
    await expect(cardOf(one)).toContainText('Your turn was skipped');
    await tap(one, 'Queue again');
    await expect(cardOf(one)).toContainText('You have the microphone');
    await crowd.evaluate(() => globalThis.tabkeeperClients?.demo.queue());
    await tap(two, 'Queue for the microphone');
    await expect(cardOf(two)).toContainText(/About 2\d are ahead/);
    const entry = `/demo/workers/${await cardOf(two).getAttribute('data-name')}`;
    const readSession = () =>
      speaker.evaluate(
        async (path) => String((await globalThis.tabkeeper?.client.exists(path))?.ephemeralOwner),
        entry,
      );
    const session = await readSession();
    await two.reload();
    await expect(cardOf(two)).toContainText(/About \d+ are ahead/);
    expect(await readSession()).toBe(session);
    await expect(cardOf(one)).toContainText('Your turn is over');
    await expect(microphone).toContainText(/has the microphone\s*\d+ waiting/);
    await freeze(viewer);
  });

  await step(async () => {
    await talk.press('Ask a question');
    await talk.press('Ask who will lead next');
    for (const phone of [one, two])
      await phone.getByTestId('audience-question').getByRole('button').first().click();
    await expect(speaker.getByTestId('poll-status')).toContainText('2 answers');
    await talk.press('Back to the demo');
  });

  await step(async () => {
    await talk.press('Crash the leader’s server');
    await expect(headline).toContainText(`was elected leader, and ${holder} still holds the lock`);
    for (const phone of [one, two]) await expect(phone.getByTestId('verdict')).toBeVisible();
    await talk.expectMoreJobs();
  });

  await step(async () => {
    await freeze(two);
    await crowd.evaluate(() => globalThis.tabkeeperClients?.demo.walkOut(5));
    await talk.press('Cut off the lock’s holder');
    await expect(headline).toContainText(`${holder} is cut off, but still holds the lock. ${next}`);
    // The phones that have left have rings too.
    const pill = speaker.getByTestId('client-mark').filter({ hasText: `${holder}` });
    await expect(pill.getByRole('timer', { name: 'Session timeout' })).toBeVisible();
    await talk.expectFit();
    await expect(headline).toContainText(`${holder}’s session expired, so ${next} holds the lock`);
    await expect(speaker.getByTestId('demo-online')).toContainText('26 online');
    await thaw(two);
    await expect(cardOf(two)).toContainText('ZooKeeper deleted your place in the queue');
    await shoot('phone-expired', two);
    await tap(two, 'Queue again');
    await expect(cardOf(two)).toContainText('You are in the queue');
  });

  await step(async () => {
    await talk.press('Change the colour');
    for (const phone of [one, two])
      await expect(cardOf(phone)).toHaveAttribute('data-colour', 'teal');
    for (const phone of [one, two]) {
      await expect(phone.getByTestId('audience-question')).toBeHidden();
      expect(await cardOf(phone).boundingBox()).toEqual({ x: 0, y: 0, ...PHONE });
    }
    await shoot('phone-colour', one);
    await expect(speaker.getByTestId('demo-online').locator('[data-colour=teal]')).toHaveCount(2);
    await expect(speaker.getByTestId('demo')).toContainText(`${holder} has not seen this change`);
    await thaw(viewer);
  });

  await step(async () => {
    await talk.press('Lose the quorum');
    await expect(headline).toContainText('no quorum, so work has stopped');
    await expect(cardOf(one)).toContainText('You are offline');
    await talk.expectNoErrors();
    await talk.expectFit();
    await shoot('quorum');
    await talk.press('Heal everything');
    await expect(headline).toContainText(`The quorum is back, and ${next} still holds the lock`);
    await talk.expectMoreJobs();
    await expect(viewer.getByTestId('demo-queue').getByRole('listitem').first()).toContainText(
      new RegExp(`${next}.*holds the lock`),
    );
  });

  await step(async () => {
    await talk.press('Show the code');
    await expect(speaker.getByTestId('demo-code')).toContainText('withLock(zk');
    await tap(speaker, 'Close');
  });
  expect(plan).toEqual([]);
  expect(await crowd.evaluate(() => globalThis.tabkeeperClients?.demo.errors)).toEqual([]);

  await tap(speaker, 'Stop');
  await expect(speaker.getByTestId('start-demo')).toBeVisible();
  await expect(cardOf(one)).toBeHidden();
  expect(await read(speaker, '/demo')).toBeNull();
  await talk.expectNoErrors();
});
