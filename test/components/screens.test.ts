/**
 * The complete text of a room's panels and dialogs, so that nothing appears on them unread. Read a changed snapshot as
 * a newcomer would before accepting it with `--update`.
 */

import { snapshotOf } from '../unit/ui/snapshot/snapshotOf.ts';
import { listActiveFaults } from '../../src/room/control/faultText.ts';
import type { ComponentProps } from 'svelte';
import { expect, test } from 'vitest';
import { type Locator, page } from 'vitest/browser';
import type { ServerInside } from '../../src/core/ports/inside.ts';
import { createDemo } from '../../src/room/demo/director.ts';
import AudiencePage from '../../src/ui/pages/audience/AudiencePage.svelte';
import type { AudienceState } from '../../src/ui/pages/audience/audienceState.svelte.ts';
import SpeakerPanel from '../../src/ui/pages/audience/SpeakerPanel.svelte';
import ClusterView from '../../src/ui/views/cluster/ClusterView.svelte';
import PartitionDialog from '../../src/ui/views/cluster/PartitionDialog.svelte';
import type { DemoLoader } from '../../src/ui/panels/demo/demoLoader.svelte.ts';
import { type DemoRoom, DemoState } from '../../src/ui/panels/demo/demoState.svelte.ts';
import DemoTab from '../../src/ui/panels/demo/DemoTab.svelte';
import * as views from '../../src/ui/panels/demo/demoViews.ts';
import {
  describeStep,
  FINAL_HINT,
  listSteps,
  type StepName,
} from '../../src/ui/panels/guide/hintSteps.ts';
import HintCard from '../../src/ui/pages/room/HintCard.svelte';
import { FakeStage } from './harness/fakeStage.ts';
import { type MomentName, readMoment, readRecordedCluster } from './harness/recordedRoom.ts';
import { show } from './harness/shown.svelte.ts';
import { liveServer, worldOf } from './harness/simulated.ts';
import { textOf } from './harness/textOf.ts';

const LEADER_QUESTION = {
  text: 'Who will lead next?',
  options: ['Server 1', 'Server 3'],
  leaderAfter: { epoch: 1, sids: [1, 3] },
  outcome: null,
};

async function readDialog(loaded: Locator = page.getByRole('dialog')): Promise<string> {
  await expect.element(loaded).toBeVisible();
  return textOf(page.getByRole('dialog').element());
}

test.each<[StepName | null, MomentName]>([
  ['company', 'company'],
  ['replicated', 'replicated'],
  ['demo', 'replicated'],
  ['succession', 'succession'],
  ['return', 'return'],
  ['cutOff', 'done'],
  ['cutOff', 'partitioned'],
  ['heal', 'heal'],
  [null, 'healed'],
])('the guide’s step %s at "%s"', (step, name) => {
  const { members, faults, snapshot } = readMoment(name);
  const hasDemo = snapshot !== null;
  const view = {
    snapshot: snapshotOf(members, { faults: listActiveFaults(faults) }),
    hasDemo,
    right: 'control' as const,
    mayEdit: true,
    isInFrame: () => false,
  };
  const props = {
    hint: { step, ...(step === null ? FINAL_HINT : describeStep(step, view)) },
    hints: { steps: listSteps(3, 'control') },
    replays: { election: null, comeback: null },
    room: {
      snapshot: view.snapshot,
      server: { shareUrl: 'http://here/#room' },
      frames: { stateOf: () => null },
    },
    isBeside: true,
  };
  const { host } = show(HintCard, { ...(props as unknown as ComponentProps<typeof HintCard>) });
  expect(textOf(host)).toMatchSnapshot();
});

function showDemoTab(demo: Partial<DemoLoader>, isServing = true): string {
  const props = { isServing, polls: null, showsPolls: false, oninvite() {}, onpath() {} };
  const room = { server: { right: 'control' } };
  return textOf(
    show(DemoTab, { ...props, demo: { error: null, views, room, ...demo } as DemoLoader }).host,
  );
}

test('the Demo tab before the demo', () => expect(showDemoTab({})).toMatchSnapshot());

test('the Demo tab of a page that opens without a quorum', () =>
  expect(showDemoTab({ isExpected: true }, false)).toMatchSnapshot());

test.each<MomentName>([
  'succession',
  'return',
  'done',
  'crashed',
  'cut',
  'colour',
  'noQuorum',
  'healed',
])('the demo at "%s"', async (name) => {
  const { members, faults, snapshot } = readMoment(name);
  const clients = { clientWorld: worldOf(await liveServer()) };
  const server = {
    sid: 1,
    right: 'control',
    withServer: { running: true },
    clients,
    members: () => members,
  };
  const room = {
    server,
    snapshot: snapshotOf(members, { faults: listActiveFaults(faults) }),
    viewersCannotEdit: false,
  };
  const state = new DemoState(room as unknown as DemoRoom, new FakeStage(3).cluster);
  state.director.close();
  state.snapshot = snapshot;
  expect(showDemoTab({ state })).toMatchSnapshot();
});

test.each([1, 2])('the dialog of server %i', async (sid) => {
  const cluster = await readRecordedCluster();
  const idle = { count: 0, peakCount: 1 };
  // A room's configuration has 32 observer seats.
  const election = Array.from({ length: 34 }, (_, index) => ({
    peer: index + 2,
    isConnected: index < 2,
    hasUnsentVote: false,
  }));
  const own: ServerInside = {
    processors: { mode: 'follower', commit: idle, sync: idle },
    election,
  };
  const inside = { canRead: (each: number) => each === 1, read: () => Promise.resolve(own) };
  const { host } = show(ClusterView, { cluster, inside });
  Object.assign(host.style, { display: 'flex', flexDirection: 'column', height: '30rem' });
  await page
    .getByTestId('explain-server')
    .nth(sid - 1)
    .click();
  expect(await readDialog(page.getByTestId('processor-chain'))).toMatchSnapshot();
  await page.getByRole('dialog').getByRole('button', { name: 'Server 3' }).click();
  expect(await readDialog(page.getByText('Link between'))).toMatchSnapshot('its link to server 3');
});

test('the Partition dialog', async () => {
  show(PartitionDialog, { sids: [1, 2, 3], first: 2, isRoom: true, inject() {}, onclose() {} });
  expect(await readDialog()).toMatchSnapshot();
});

test.each([null, 'Bob'])('the poll, with the holder %s beside the leader', (holderWithLeader) => {
  const props = {
    speaker: { question: LEADER_QUESTION, counts: [1, 2], isOpen: true, unasked: null },
    status: { serving: true, leader: 2n },
    members: readMoment('succession').members,
    isInviting: false,
    holderWithLeader,
  };
  const { host } = show(SpeakerPanel, {
    ...(props as unknown as ComponentProps<typeof SpeakerPanel>),
  });
  expect(textOf(host)).toMatchSnapshot();
});

test('without a quorum, the poll calls no phone connected', () => {
  const props = {
    speaker: { question: LEADER_QUESTION, counts: [1, 2], isOpen: true, unasked: null },
    status: { serving: false, leader: null },
    members: readMoment('succession').members,
  };
  const { host } = show(SpeakerPanel, {
    ...(props as unknown as ComponentProps<typeof SpeakerPanel>),
  });
  expect(textOf(host)).toContain('Who will lead next?');
  expect(textOf(host)).not.toContain('connected');
});

test.each([
  ['no question', null],
  ['a question', LEADER_QUESTION],
  ['a verdict', { ...LEADER_QUESTION, outcome: { right: 1, counts: [1, 2] } }],
  [
    'a question that ended without an answer',
    { ...LEADER_QUESTION, outcome: { right: null, counts: [1, 2] } },
  ],
])('a phone in the demo, with %s', async (_what, question) => {
  const live = await liveServer();
  await createDemo(live.client());
  const polls = {
    server: 1,
    leadership: { leader: 2, formerLeader: null },
    question,
    own: null,
    count: 4,
  };
  const audience = { ...polls, room: 'room', demoRun: '1', clientWorld: worldOf(live) };
  const { host } = show(AudiencePage, { audience: audience as AudienceState });
  const card = page.getByTestId('phone-demo');
  await expect.element(card).toMatchTextContent('You are online');
  const name = card.element().getAttribute('data-name') ?? '';
  expect(textOf(host).replace(name, 'Otter')).toMatchSnapshot();
});
