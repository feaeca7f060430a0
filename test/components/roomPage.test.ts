/** The real room page on a simulated room. Each further file costs seconds of loading, so they share this one. */

import { describe, expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { setProjector } from '../../src/ui/base/shell/theme.ts';
import { quizSetting } from '../../src/ui/views/explain/quizSetting.svelte.ts';
import { createTabServer } from '../sim/rooms/tabServer.ts';
import { byId, SimulatedPage, textOf } from './harness/simulatedPage.ts';

const step = (kind: string) =>
  [...document.querySelectorAll(`[data-testid=replay-step][data-kind=${kind}]`)].at(-1);

test('the cluster diagram shows messages in flight, of every type', async () => {
  const sim = await SimulatedPage.openAtFollower();
  const { client } = createTabServer(sim.leader).clients;
  await sim.click(byId('tab-messages'));
  await sim.until(() => expect(page.getByLabelText('Every message').element()).toBeChecked());
  const kinds = new Set<string | undefined>();
  await sim.until(() => {
    if (!kinds.has('commit')) void client.setData('/', 'x');
    for (const mark of byId('message').elements()) kinds.add(mark.dataset['kind']);
    expect([...kinds]).toEqual(expect.arrayContaining(['proposal', 'ack', 'commit', 'ping']));
  });
});

test('a slowed re-election shows each step in the headline, and each message in the diagram', async () => {
  const sim = await SimulatedPage.openAtFollower();
  await sim.click(byId('slow-motion'));
  await sim.run(1_000);
  sim.leader.close();
  const [headlines, pills] = [new Set<string>(), new Set<string>()];
  await sim.until(() => {
    headlines.add(textOf(byId('why-now')));
    for (const pill of byId('message').all()) pills.add(textOf(pill));
    expect(textOf(byId('why-now'))).toContain('took over');
  });
  expect([...headlines].join()).toMatch(
    /vote for themselves.*now votes for.*a new epoch.*synchronizes.*took over/,
  );
  expect([...pills].join()).toMatch(/Vote for.*FOLLOWERINFO.*LEADERINFO.*ACKEPOCH.*DIFF.*UPTODATE/);
});

test('a write leads to its messages, and a failover to its replay', async () => {
  await page.viewport(1366, 650);
  const sim = await SimulatedPage.openAtFollower();
  await sim.click(byId('tab-events'));
  const rows = byId('reasons').getByRole('listitem');
  await sim.until(() => expect(textOf(rows.first())).toContain('was elected'));

  void sim.tab.write('order');
  await sim.click(
    rows.filter({ hasText: 'create /order' }).getByRole('button', { name: 'Messages' }),
  );
  const messages = byId('sequence-rows').getByRole('option').filter({ hasText: 'to server' });
  await sim.until(() => expect(messages.elements()).toHaveLength(7));
  expect(textOf(messages.first())).toContain('REQUEST');
  for (const message of messages.elements())
    await expect.element(message).toBeInViewport({ ratio: 0.9 });
  await sim.click(page.getByRole('button', { name: 'Clear this filter' }));
  await sim.until(() => expect(byId('sequence-path').element()).toBeVisible());

  await sim.click(byId('tab-events'));
  sim.leader.close();
  const failover = rows.filter({ hasText: 'took over' });
  await sim.until(() => failover.element());
  await expect.element(failover).toBeInViewport();
  await sim.click(failover.getByRole('button', { name: 'Replay' }));
  const title = page.getByText(/How server \d became the leader/).first();
  await sim.until(() => expect(title.element()).toBeVisible());
  await page.viewport(1280, 900);
});

/** A follower's countdown starts from its last ping, so the room first runs for a few ticks. */
async function openLeadersMenu() {
  const sim = await SimulatedPage.openAtFollower();
  await sim.run(4_000);
  await sim.click(sim.card(sim.leader.sid).getByTestId('server-menu'));
  return sim;
}

test('a frozen leader shows as the cause, live and in the replay', async () => {
  const sim = await openLeadersMenu();
  const { sid } = sim.leader;
  await sim.click(byId('fault-freeze'));
  await sim.until(() => expect(byId('timeout').first().element()).toBeVisible());
  // The first election has not been watched, but the next is counting down.
  expect(byId('watch-election').query()).toBeNull();
  await sim.until(() => expect(textOf(byId('why-now'))).toContain(`Server ${sid} is frozen`));
  expect(textOf(byId('faults'))).toContain(`Server ${sid} is frozen (caused by you`);
  await sim.click(byId('watch-election'));
  await sim.until(() => expect(step('fault')?.textContent).toContain('freezes'));
  await sim.click(byId('back-to-live'));
  await sim.click(byId('heal'));
  await sim.until(() => byId('member').filter({ hasText: 'in sync' }).elements().length === 2);
  await sim.until(() => byId('faults').query() === null);
});

test('a partition shows as the cause, live and in the replay', async () => {
  const sim = await openLeadersMenu();
  await sim.click(page.getByRole('menuitem', { name: 'Partition…' }));
  await sim.click(byId('partition-confirm'));
  await sim.until(() => expect(byId('timeout').elements()).toHaveLength(2));
  await sim.click(byId('watch-election'));
  await sim.until(() => expect(step('fault')?.textContent).toContain('The network splits'));
  await sim.click(page.elementLocator(step('wait') as Element));
  await sim.until(() => expect(byId('cut').elements()).toHaveLength(2));
});

test('with the quiz turned on, it asks who will lead next, and gives the verdict when that happens', async () => {
  quizSetting.isOn = true;
  onTestFinished(() => void (quizSetting.isOn = false));
  const sim = await SimulatedPage.openAtFollower();
  sim.leader.close();
  const question = byId('quiz');
  await sim.until(() => expect(textOf(question)).toContain('Who will take over if it fails too?'));
  await sim.click(question.getByRole('button', { name: `Server ${sim.tab.sid}` }));
  await sim.until(() => question.query() === null);
  expect(byId('quiz-verdict').query()).toBeNull();
  sim.leader.close();
  await sim.until(() =>
    expect(textOf(byId('quiz-verdict'))).toBe(
      'Not quite. That leaves 1 of 3 servers, and an election needs 2.',
    ),
  );
});

test('without a quorum, the page says how old its data is', async () => {
  const sim = await SimulatedPage.openAtFollower();
  await sim.until(() => byId('tree').element());
  for (const tab of sim.room.tabs.filter((each) => each !== sim.tab)) tab.close();
  await sim.run(30_000);
  expect(textOf(byId('last-known'))).toMatch(/Last known data, from (29|30) s ago/);
});

describe('the hint of a serving tab gives the real reason for its wait', () => {
  const hint = page.getByRole('region', { name: 'Hint' });

  test('while an election is staged', async () => {
    const sim = await SimulatedPage.openAtFollower();
    await sim.until(() => byId('hint').element());
    await sim.click(byId('replay-menu'));
    await sim.click(byId('stage-election'));
    const texts = new Set<string>();
    for (let ms = 0; ms < 20_000; ms += 100) {
      await sim.run(100);
      if (byId('standing').element().dataset['standing'] === 'serving') texts.add(textOf(hint));
    }
    expect([...texts].join()).toContain('The guide continues after this scene.');
    expect([...texts].join()).not.toContain('needs a quorum');
  });

  test('while the past is shown', async () => {
    const sim = await SimulatedPage.openAtFollower();
    await sim.until(() => byId('hint').element());
    await sim.click(byId('previous-decision'));
    await sim.until(() => expect(textOf(hint)).toContain('when you return to the present'));
  });
});

test('in projector mode, the 20-minute talk shows each scene that it stages', async () => {
  await page.viewport(1920, 1080);
  setProjector(true);
  onTestFinished(async () => {
    setProjector(false);
    await page.viewport(1280, 900);
  });
  const sim = await SimulatedPage.openAtFollower();
  const isServing = () => sim.room.tabs.every((tab) => tab.isServing);
  /** Watches the screen until the headline says `outcome`, and for a while after. */
  async function watch(outcome: string): Promise<void> {
    const look = (): string => {
      expect(byId('replay').query(), 'a replay').toBeNull();
      expect(textOf(byId('why-now'))).not.toMatch(/Heal|Bring server/);
      expect(textOf(byId('ring'))).not.toContain('steps down');
      return textOf(byId('why-now'));
    };
    for (let ms = 0; !look().includes(outcome); ms += 200) {
      expect(ms, look()).toBeLessThan(60_000);
      await sim.run(200);
    }
    await sim.run(3_000);
    expect(look()).toContain(outcome);
  }
  async function stage(testId: string): Promise<void> {
    await sim.click(byId('replay-menu'));
    await sim.click(byId(testId));
  }
  await sim.until(() => byId('ring').element());
  await sim.run(2_000);
  if (byId('back-to-live').query() !== null) await sim.click(byId('back-to-live'));
  const slowMotion = page.getByRole('switch', { name: 'Slow motion' });
  await sim.click(slowMotion);
  await sim.run(1_000);
  const { sid, browser } = sim.leader;
  sim.leader.close();
  await sim.until(() => expect(textOf(byId('ring'))).toMatch(/for S\d/));
  const vote = byId('ballot').getByText(/^S\d$/).last().element();
  expect(vote.getBoundingClientRect().height, 'the height of a vote').toBeGreaterThan(32);
  await watch('took over');
  sim.room.open(browser, {}, { lastSid: sid });
  await sim.until(isServing);
  await sim.click(slowMotion);
  await sim.run(2_000);

  await stage('stage-election');
  await watch('The newest log won');
  await sim.click(byId('heal'));
  await sim.until(isServing);
  await sim.run(2_000);
  await stage('catch-up-trunc');
  await watch('rolled back');
});
