/** The audience page keeps a phone's screen on while the demo or a poll runs. */

import { flushSync } from 'svelte';
import { afterEach, expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import type { PollQuestion } from '../../src/room/audience/question.ts';
import { parseRoomLink } from '../../src/room/membership/invites/roomLink.ts';
import AudiencePage from '../../src/ui/pages/audience/AudiencePage.svelte';
import { AudienceState } from '../../src/ui/pages/audience/audienceState.svelte.ts';
import { drawn, show } from './harness/shown.svelte.ts';

const LINK = 'http://here/#room=rMrJ2xYq&servers=3&key=AAAAAAAAAAAAAAAAAAAAAA&audience';
const QUESTION: PollQuestion = {
  id: 'one',
  text: 'Who will lead?',
  options: ['1', '2'],
  reader: '',
  leaderAfter: null,
  closing: null,
  outcome: null,
};

class Screen {
  readonly locks = new Set<{ release(): Promise<void> }>();
  /** Safari refuses a page until it has asked during a tap. */
  needsTap = false;

  request(): Promise<unknown> {
    if (globalThis.event?.type === 'click') this.needsTap = false;
    if (this.needsTap) return Promise.reject(new DOMException('', 'NotAllowedError'));
    const lock = {
      released: false,
      release: (): Promise<void> => {
        lock.released = true;
        this.locks.delete(lock);
        return Promise.resolve();
      },
    };
    this.locks.add(lock);
    return Promise.resolve(lock);
  }
}

function showPhone(screen: Screen | null): (change: Partial<AudienceState>) => Promise<void> {
  vi.stubGlobal('navigator', screen === null ? {} : { wakeLock: screen });
  const parsed = parseRoomLink(LINK);
  if (parsed.kind !== 'room') throw new Error('not a room link');
  const audience = new AudienceState(parsed.link, null);
  show(AudiencePage, { audience });
  return async (change) => {
    Object.assign(audience, change);
    flushSync();
    await drawn();
  };
}

const tap = (): Promise<void> => page.getByRole('heading', { name: 'Tabkeeper' }).click();

afterEach(() => vi.unstubAllGlobals());

test.each([
  [
    'a poll',
    { question: QUESTION },
    { question: { ...QUESTION, outcome: { right: 0, counts: [] } } },
  ],
  ['the demo', { demoRun: '1' }, { demoRun: null }],
])('the screen stays on while %s runs, and only then', async (_what, start, end) => {
  const screen = new Screen();
  const change = showPhone(screen);
  await change({});
  expect(screen.locks.size).toBe(0);
  await change(start);
  await tap();
  expect(screen.locks.size).toBe(1);
  await change(end);
  expect(screen.locks.size).toBe(0);
});

test('a page that was hidden takes the lock again', async () => {
  const screen = new Screen();
  await showPhone(screen)({ question: QUESTION });
  for (const lock of screen.locks) await lock.release();
  document.dispatchEvent(new Event('visibilitychange'));
  await drawn();
  expect(screen.locks.size).toBe(1);
});

test('in Safari, the first tap during a poll takes the lock', async () => {
  const screen = Object.assign(new Screen(), { needsTap: true });
  await showPhone(screen)({ question: QUESTION });
  expect(screen.locks.size).toBe(0);
  await tap();
  expect(screen.locks.size).toBe(1);
});

test('in Safari, a tap before the poll is enough', async () => {
  const screen = Object.assign(new Screen(), { needsTap: true });
  const change = showPhone(screen);
  await tap();
  expect(screen.locks.size).toBe(0);
  await change({ question: QUESTION });
  expect(screen.locks.size).toBe(1);
});

test('a poll works on plain HTTP, where there is no wake lock', async () => {
  await showPhone(null)({ question: QUESTION });
  await tap();
  await expect.element(page.getByText(QUESTION.text)).toBeVisible();
});
