/** The timeline: moving through a room's past and through recordings, by pointer and by keyboard. */

import { expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { ProbeEvent, ProbeRecord } from '../../src/core/ports/probe.ts';
import { sid, zxid } from '../../src/core/wire/ids.ts';
import { PacketType } from '../../src/core/wire/quorumPackets.ts';
import { Membership } from '../../src/events/recording/membership.ts';
import { ClusterState } from '../../src/ui/state/clusterState.svelte.ts';
import { RecordingControls } from '../../src/ui/views/timeline/timeControls.ts';
import TimelineBar from '../../src/ui/views/timeline/TimelineBar.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { drawn, show } from './harness/shown.svelte.ts';
import { electionOfThree } from './harness/simulated.ts';
import { listElections } from '../../src/events/model/elections/elections.ts';

const backToLive = page.getByTestId('back-to-live');
const slider = page.getByRole('slider', { name: 'Time' });
const play = page.getByTestId('play');
const roles = ({ servers }: ClusterState) => servers.map(({ state }) => state);

const PING = {
  topic: 'packet',
  type: 'sent',
  connection: 1,
  peer: sid(3),
  offsetBytes: 1_000,
  packetType: PacketType.PING,
  zxid: zxid(0n),
  data: null,
  dataBytes: 0,
} as const;
const STOPPED = { topic: 'peer', type: 'stopped', cause: 'told', reason: '' } as const;

const recordAt = (timeMs: number, event: ProbeEvent, server = 0): ProbeRecord => ({
  sid: sid(server),
  timeMs,
  wallTimeMs: timeMs,
  sequence: 0,
  event,
});

async function showRoom(): Promise<FakeStage> {
  const fake = await FakeStage.listening();
  show(TimelineBar, { cluster: fake.cluster });
  const records = await electionOfThree();
  fake.nowMs = (records.at(-1)?.timeMs ?? 0) + 18_000;
  await fake.addEvents(records);
  await expect.element(page.getByTestId('election')).toMatchTextContent('Server 3 elected');
  return fake;
}

const END_MS = 9_000;

/** An election, then a crash at each of the given times. */
async function createRecording(...crashTimesMs: readonly number[]) {
  const endMs = (): number => END_MS;
  const cluster = new ClusterState(0, Membership.ofCount(3), endMs, endMs);
  const crash = { topic: 'room', type: 'presence', state: 'crashed', byHand: 'crash' } as const;
  const crashes = crashTimesMs.map((timeMs, index) =>
    recordAt(timeMs, { ...crash, peer: sid(index + 1) }),
  );
  cluster.addEvents({
    sid: sid(0),
    records: [...(await electionOfThree()), ...crashes],
    missedCount: 0,
  });
  return { cluster, time: new RecordingControls(cluster.playhead, 0, END_MS) };
}

test('a past moment is marked, and one click returns to the present', async () => {
  const { cluster } = await showRoom();
  expect(backToLive.elements()).toEqual([]);
  await slider.fill('0');
  await expect.element(page.getByTestId('time')).toMatchTextContent('18 s ago');
  expect(roles(cluster)).not.toContain('LEADING');
  await backToLive.click();
  expect(roles(cluster)).toContain('LEADING');
  expect(backToLive.elements()).toEqual([]);
});

test('new events do not change a paused room, and Play returns to live', async () => {
  const fake = await showRoom();
  await play.click();
  await fake.addEvents([recordAt(fake.nowMs, STOPPED, 3)]);
  expect(roles(fake.cluster)).toContain('LEADING');
  await play.click();
  await expect.poll(() => roles(fake.cluster)).not.toContain('LEADING');
  expect(fake.cluster.playhead.isLive).toBe(true);
});

test.each([
  ['next', true],
  ['previous', false],
])('after Pause and the %s step, Play returns to live at once: %s', async (way, isLive) => {
  const fake = await showRoom();
  await play.click();
  await fake.addEvents([recordAt(fake.nowMs + 5, STOPPED, 3)]);
  await fake.addEvents([recordAt(fake.nowMs + 900, STOPPED, 2)]);
  await page.getByTestId(`${way}-decision`).click();
  expect(fake.cluster.playhead.isLive).toBe(false);
  // Slow playback reaches the present too, so no frame may pass before the check.
  (play.element() as HTMLElement).click();
  expect(fake.cluster.playhead.isLive).toBe(isLive);
  expect(fake.cluster.playhead.isPlaying).toBe(!isLive);
});

test('Pause keeps the picture on screen, although a newer event is waiting to be drawn', async () => {
  const fake = await showRoom();
  // Defers the drawing, as a busy machine does.
  fake.cluster.setVisible(false);
  const drawing = fake.addEvents([recordAt(fake.nowMs - 300, STOPPED, 3)]);
  (play.element() as HTMLElement).click();
  expect(roles(fake.cluster)).toContain('LEADING');
  await drawing;
  expect(roles(fake.cluster)).toContain('LEADING');
});

test('an event from before the pause that arrives after it does not change the picture', async () => {
  const fake = await showRoom();
  await fake.addEvents([recordAt(fake.nowMs, PING, 1)]);
  await play.click();
  await fake.addEvents([recordAt(fake.nowMs - 300, STOPPED, 3)]);
  expect(roles(fake.cluster)).toContain('LEADING');
  await play.click();
  expect(fake.cluster.playhead.isLive).toBe(true);
  expect(roles(fake.cluster)).not.toContain('LEADING');
});

test('a late event does not move a pause to before an event that was on screen', async () => {
  const fake = await showRoom();
  await fake.addEvents([recordAt(fake.nowMs, STOPPED, 3)]);
  await play.click();
  await fake.addEvents([recordAt(fake.nowMs - 300, STOPPED, 2)]);
  expect(roles(fake.cluster)).not.toContain('LEADING');
});

test('a gap in the recording is explained on hover', async () => {
  const fake = await showRoom();
  const records = [recordAt(fake.nowMs, STOPPED, 3)];
  fake.cluster.addEvents({ sid: sid(3), records, missedCount: 500 });
  const findGap = () => document.querySelector('.rail .gap')?.getBoundingClientRect();
  await expect.poll(findGap).toBeDefined();
  const { left, width } = findGap() ?? new DOMRect();
  const input = slider.element().getBoundingClientRect();
  const hoverAt = (x: number) => slider.hover({ position: { x, y: input.height / 2 } });
  await hoverAt(left + width / 2 - input.left);
  expect(slider.element().getAttribute('title')).toContain('too many messages');
  await hoverAt((left - input.left) / 2);
  expect(slider.element().getAttribute('title')).toBeNull();
});

test('the Next button stops at every decision, up to the present', async () => {
  const { cluster } = await showRoom();
  await slider.fill('0');
  const next = page.getByTestId('next-decision').element();
  const visited = [cluster.playhead.atMs];
  while (next instanceof HTMLButtonElement && !next.disabled) {
    next.click();
    await drawn();
    visited.push(cluster.playhead.atMs);
  }
  const decisions = cluster.timeline.explained.filter(({ why }) => why?.weight !== 'detail');
  expect(decisions.length).toBeGreaterThan(10);
  expect(visited).toEqual(expect.arrayContaining(decisions.map(({ atMs }) => atMs)));
  expect(cluster.playhead.isLive).toBe(true);
});

test('“elected” points at the end of its election', async () => {
  await showRoom();
  const { left = NaN, right = NaN } =
    document.querySelector('.rail .span')?.getBoundingClientRect() ?? {};
  const stems = [...document.querySelectorAll('.rail .stem')].map(
    (stem) => stem.getBoundingClientRect().left,
  );
  expect([left, right].map((x) => stems.some((stem) => Math.abs(stem - x) < 2))).toEqual([
    false,
    true,
  ]);
});

test('the past can be played and paused', async () => {
  const { cluster } = await showRoom();
  cluster.playhead.show(listElections(cluster.timeline.explained).elections[0]?.fromMs ?? NaN);
  await play.click();
  await expect.poll(() => roles(cluster)[2]).toBe('LOOKING');
  const fromMs = cluster.playhead.atMs;
  await expect.poll(() => cluster.playhead.atMs).toBeGreaterThan(fromMs);
  await page.getByRole('button', { name: 'Pause' }).click();
  const { atMs } = cluster.playhead;
  await drawn();
  expect(cluster.playhead.atMs).toBe(atMs);
});

test('an election is offered for replay only while its winner leads', async () => {
  const { cluster, time } = await createRecording(5_000, 6_000, 7_000);
  time.show(4_000);
  await expect.poll(() => cluster.replays.election).not.toBeNull();
  time.show(8_000);
  await expect.poll(() => cluster.replays.election).toBeNull();
});

test('End goes to the next election or command, even beyond the part seen so far', async () => {
  const { cluster, time } = await createRecording(5_000, 7_000);
  // Like the lab, which has simulated further than its timeline reaches.
  const unseen = Object.defineProperty(
    new RecordingControls(cluster.playhead, 0, END_MS),
    'seenMs',
    { value: 1_000 },
  );
  show(TimelineBar, { cluster, time: Object.assign(unseen, { nextCommandMs: 8_000 }) });
  time.toStart();
  const stops: number[] = [];
  for (let count = 0; count < 4; count++) {
    await userEvent.keyboard('{End}');
    stops.push(cluster.playhead.atMs);
  }
  const [election] = listElections(cluster.timeline.explained).elections;
  expect(stops).toEqual([election?.fromMs, 5_000, 7_000, 8_000]);
});

test('a range hides later marks, and neither keys nor playback leave it', async () => {
  const props = await createRecording(5_000);
  const { playhead } = props.cluster;
  const { host, change } = show(TimelineBar, { ...props, range: { fromMs: 2_000, toMs: 3_000 } });
  await expect.element(page.getByTestId('election')).toBeVisible();
  expect(host.textContent).not.toContain('crashes');
  playhead.show(2_000);
  const stops: number[] = [];
  for (const key of ['{End}', '{ArrowRight}', '{Home}', '{ArrowLeft}']) {
    await userEvent.keyboard(key);
    stops.push(playhead.atMs);
  }
  expect(stops).toEqual([3_000, 3_000, 2_000, 2_000]);
  playhead.slowdown = 0.001;
  await play.click();
  await expect.poll(() => [playhead.atMs, playhead.isPlaying]).toEqual([3_000, false]);

  change({ range: { fromMs: 2_000, toMs: 6_000 } });
  await expect.element(page.getByText('Server 1 crashes')).toBeVisible();
});

test.each([1366, 390])('captions never overlap in a window %i pixels wide', async (width) => {
  await page.viewport(width, 768);
  const crashTimesMs = Array.from({ length: 40 }, (_, index) => 1_000 + 100 * index);
  const { host } = show(TimelineBar, await createRecording(...crashTimesMs));
  const boxes = () =>
    [...host.querySelectorAll('.caption')].map((each) => each.getBoundingClientRect());
  await expect.poll(() => boxes().length).toBeGreaterThan(1);
  await document.fonts.ready;
  let right = 0;
  for (const box of boxes()) {
    expect(box.left).toBeGreaterThanOrEqual(right);
    right = box.right;
  }
  expect(right).toBeLessThanOrEqual(width);
  expect(host.scrollWidth).toBeLessThanOrEqual(width);
});
