/** The audience page on a phone that cannot use the room server. */

import { afterEach, expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import AudiencePage from '../../src/ui/pages/audience/AudiencePage.svelte';
import { AudienceState } from '../../src/ui/pages/audience/audienceState.svelte.ts';
import { parseRoomLink } from '../../src/room/membership/invites/roomLink.ts';
import { show } from './harness/shown.svelte.ts';

const LINK = 'http://here/#room=rMrJ2xYq&servers=3&key=AAAAAAAAAAAAAAAAAAAAAA&audience';

afterEach(() => vi.unstubAllGlobals());

/** Makes every WebSocket close immediately with this reason. */
function closeSockets(code: number, reason: string): void {
  class ClosedSocket extends EventTarget {
    onclose: ((event: Pick<CloseEvent, 'code' | 'reason'>) => void) | null = null;

    constructor() {
      super();
      queueMicrotask(() => this.onclose?.({ code, reason }));
    }

    close(): void {}
  }
  vi.stubGlobal('WebSocket', ClosedSocket);
}

test.each([
  ['is unreachable', 1006, '', 'This phone cannot reach the speaker. Check its network'],
  ['is full', 1013, 'this room is full', 'it says: this room is full. This page keeps trying'],
])('a phone says so when the room server %s', async (_what, code, reason, text) => {
  closeSockets(code, reason);
  const parsed = parseRoomLink(LINK);
  if (parsed.kind !== 'room') throw new Error('not a room link');
  show(AudiencePage, { audience: new AudienceState(parsed.link, 'ws://here/signal') });
  const connection = page.getByRole('region', { name: 'Connection' });
  await expect.element(connection).toMatchTextContent(text);
});

test('a right-to-left override in a poll reverses neither its verdict nor its answers', async () => {
  closeSockets(1006, '');
  const parsed = parseRoomLink(LINK);
  if (parsed.kind !== 'room') throw new Error('not a room link');
  const audience = new AudienceState(parsed.link, 'ws://here/signal');
  const { host } = show(AudiencePage, { audience });
  audience.question = {
    id: '0'.repeat(32),
    text: 'Who\u202e?',
    options: ['\u202eon', 'yes'],
    reader: 'speaker',
    leaderAfter: null,
    closing: null,
    outcome: { right: 0, counts: [0, 0] },
  };
  await expect.element(page.getByTestId('verdict')).toMatchTextContent(String.raw`is: \u202eon.`);
  expect(host.innerHTML).not.toContain('\u202e');
});

function showPoll(): AudienceState {
  closeSockets(1006, '');
  const parsed = parseRoomLink(LINK);
  if (parsed.kind !== 'room') throw new Error('not a room link');
  const audience = new AudienceState(parsed.link, null);
  show(AudiencePage, { audience });
  audience.question = {
    id: '0'.repeat(32),
    text: 'Ready?',
    options: ['Yes', 'No'],
    reader: 'speaker',
    leaderAfter: null,
    closing: null,
    outcome: null,
  };
  return audience;
}

test.each([
  ['stored', 'Your answer is stored', 'You were right!'],
  ['unconfirmed', 'Sending your answer', 'The answer is: Yes. No server confirmed your answer'],
  ['full', 'This poll is full', 'The answer is: Yes. The poll was full'],
  ['refused', 'The leader refused your answer', 'The answer is: Yes. The leader refused'],
] as const)('only a stored answer counts as given: %s', async (state, whileOpen, verdict) => {
  const audience = showPoll();
  audience.own = { option: 0, state };
  await expect.element(page.getByTestId('own-answer')).toMatchTextContent(whileOpen);
  const option = page.getByRole('button', { name: 'Yes' });
  await expect.element(option).toHaveAttribute('aria-pressed', String(state === 'stored'));
  audience.question = audience.question && {
    ...audience.question,
    outcome: { right: 0, counts: [0, 0] },
  };
  await expect.element(page.getByTestId('verdict')).toMatchTextContent(verdict);
});

test.each([
  ['stored', 'Your answer is stored.'],
  ['unconfirmed', 'No server has confirmed your answer.'],
  ['refused', 'The leader refused your answer.'],
] as const)('after Stop sharing, a phone offers no other answer: %s', async (state, text) => {
  const audience = showPoll();
  audience.own = { option: 0, state };
  audience.isShutOut = true;
  await expect.element(page.getByRole('button', { name: 'Yes' })).toBeDisabled();
  expect(page.getByTestId('own-answer').element().textContent.trim()).toBe(text);
});
