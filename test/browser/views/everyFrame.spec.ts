/** Records every change of a page along the README's path, and checks that no frame contradicts itself or goes back. */

import type { Page } from '@playwright/test';
import { closeTab, openTab, status, write } from '../../../src/testing/playwright/fixtures.ts';
import { expect, test } from '../harness/servers.ts';
import { newLink } from '../harness/room.ts';

/** Runs in the page, before its own scripts. */
function recordFrames(): void {
  const all = (id: string) => [...document.querySelectorAll<HTMLElement>(`[data-testid=${id}]`)];
  const text = (element?: Element) => element?.textContent.replace(/\s+/g, ' ').trim() ?? '';
  const read = () => ({
    title: document.title,
    header: all('my-state')[0]?.dataset['state'],
    standing: all('standing')[0]?.dataset['standing'],
    headline: text(all('why-now')[0]),
    topic: all('why-now')[0]?.dataset['topic'],
    leader: all('why-now')[0]?.dataset['leader'],
    data: text(all('no-data')[0]),
    cards: all('member').map((card) => ({
      sid: card.dataset['sid'],
      state: card.dataset['state'],
      text: text(card),
    })),
  });
  const frames: ReturnType<typeof read>[] = [];
  Object.assign(globalThis, { recordedFrames: frames });
  new MutationObserver(() => {
    const frame = read();
    if (JSON.stringify(frame) !== JSON.stringify(frames.at(-1))) frames.push(frame);
  }).observe(document, { subtree: true, childList: true, characterData: true, attributes: true });
}

interface Frame {
  title: string;
  header?: string;
  standing?: string;
  headline: string;
  topic?: string;
  leader?: string;
  data: string;
  cards: { sid: string; state: string; text: string }[];
}

const TITLES: Record<string, string> = {
  LOOKING: 'Looking',
  FOLLOWING: 'Follower',
  LEADING: 'Leader',
};

function* findContradictions(frame: Frame, sid: number) {
  const { title, header = '', standing, topic, leader, cards } = frame;
  const leading = cards.filter(({ state }) => state === 'LEADING').map((card) => card.sid);
  if (!title.startsWith(`Server ${sid}: ${TITLES[header]}`))
    yield 'the title differs from the header';
  if (cards.find((card) => card.sid === `${sid}`)?.state !== header)
    yield 'the card differs from the header';
  if (leader !== undefined && leading.join() !== leader) yield 'the cards show another leader';
  if (standing === 'serving' && header === 'LOOKING') yield 'a looking server serves';
  if (topic === 'noQuorum' && cards.filter(({ state }) => state !== 'ABSENT').length > 1)
    yield 'a majority runs';
  if (cards.some(({ text }) => /Stopped|No answer|Unreachable/.test(text)))
    yield 'no server was stopped or lost';
}

/** The frames since the last call, each of which must agree with itself. */
async function takeFrames(page: Page): Promise<Frame[]> {
  const { sid } = await status(page);
  const frames = await page.evaluate(() =>
    (globalThis as unknown as { recordedFrames: Frame[] }).recordedFrames.splice(0),
  );
  // The diagram draws its cards once it has measured its size.
  const drawn = frames.filter(({ cards }) => cards.length > 0);
  expect(drawn.length).toBeGreaterThan(0);
  for (const frame of drawn)
    expect([...findContradictions(frame, sid)], JSON.stringify(frame)).toEqual([]);
  return drawn;
}

const listHeadlines = (frames: readonly Frame[]): string[] =>
  frames.map(({ headline }) => headline).filter((text, at, all) => text !== all[at - 1]);

/** Waits until the leader has synchronised the learner, and returns how many transactions it sent. */
async function countMissedTxns(leader: Page, learner: number): Promise<number | undefined> {
  const sync = await leader.waitForFunction(
    (sid) =>
      globalThis.tabkeeper?.events
        .map(({ event }) => event)
        .filter((event) => event.type === 'syncChosen')
        .findLast((event) => Number(event.learner) === sid),
    learner,
  );
  return sync.evaluate((event) => event?.proposalCount);
}

test(
  'every frame is true while tabs form a quorum, lose their leader and get it back',
  { tag: '@gate' },
  async ({ context, appUrl }) => {
    await context.addInitScript(recordFrames);
    const headline = (page: Page) => page.getByTestId('why-now');
    const one = await openTab(context, appUrl + newLink(3));
    await expect(headline(one)).toContainText('Open one more');
    const two = await openTab(context, one.url());
    await expect(headline(one)).toContainText('Server 2 is the leader');
    const three = await openTab(context, one.url());
    await expect(headline(three)).toContainText('Server 3 came later');
    await write(one, '/hello', 'world');
    for (const page of [one, two, three]) {
      await expect(headline(page)).toContainText('saved the creation of /hello');
      await takeFrames(page);
    }

    await closeTab(two);
    for (const page of [one, three]) {
      const takeover = 'Server 2 closed, and server 3 took over. The data is still there.';
      const outcome = `${takeover} The higher id broke a tie.`;
      // The winner's report can overtake its events, which have the reason.
      const steps = new Map([
        [takeover, 2],
        [outcome, 3],
      ]);
      await expect(headline(page)).toHaveText(outcome);
      await expect(page.getByTestId('watch-election')).toBeVisible();
      const frames = await takeFrames(page);
      const isBefore = ({ headline: text }: Frame) => text.includes('/hello');
      const order = frames.map((frame) =>
        isBefore(frame) ? 0 : frame.topic === 'electing' ? 1 : (steps.get(frame.headline) ?? NaN),
      );
      expect(
        order.filter((step) => step >= 0).toSorted(),
        listHeadlines(frames).join('\n'),
      ).toEqual(order);
    }

    const back = await openTab(context, one.url());
    // The closed tab's session expires after 10 s. A server that returns later has missed that transaction.
    const outcome =
      (await countMissedTxns(three, 2)) === 0
        ? 'Server 2 is back, and follows it.'
        : 'Server 2 caught up by DIFF.';
    for (const page of [back, one, three]) {
      await expect(headline(page)).toContainText(outcome);
      const frames = await takeFrames(page);
      expect(JSON.stringify(frames)).not.toMatch(/empty log|No data yet|This tab is server|hello/);
      expect(frames.filter(({ topic }) => topic === 'noQuorum' || topic === 'blocked')).toEqual([]);
    }
  },
);

test('no frame says that a leader leads on after its power has returned', async ({
  context,
  appUrl,
}) => {
  await context.addInitScript(recordFrames);
  const one = await openTab(context, appUrl + newLink(3));
  const headline = one.getByTestId('why-now');
  await openTab(context, one.url());
  await expect(headline).toContainText('Server 2 is the leader');
  await openTab(context, one.url());
  await expect(headline).toContainText('Server 3 came later');
  await one.evaluate(() => globalThis.tabkeeper?.fault('powerOff 2'));
  await expect(headline).toContainText('Server 2 lost power');
  await one.evaluate(() => globalThis.tabkeeper?.fault('heal'));
  await expect(headline).toHaveAttribute('data-leader', '3');
  const frames = await one.evaluate(
    () => (globalThis as unknown as { recordedFrames: Frame[] }).recordedFrames,
  );
  const since = frames.slice(frames.findIndex((frame) => frame.headline.includes('lost power')));
  expect(listHeadlines(since.filter(({ leader }) => leader === '2'))).toEqual([]);
});
