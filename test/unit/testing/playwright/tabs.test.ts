import type { Page } from '@playwright/test';
import { afterEach, expect, test, vi } from 'vitest';
import {
  linked,
  newLink,
  read,
  seated,
  sees,
  servesWithout,
  serving,
} from '../../../../src/testing/playwright/tabs.ts';
import { ErrorCode, KeeperError } from '../../../../src/core/wire/errorCodes.ts';

/** A page whose functions run in this process, with a client that can only read. */
function pageWith(getData: (path: string) => Promise<{ data: Uint8Array | null }>): Page {
  const client = { sync: () => Promise.resolve(), getData };
  vi.stubGlobal('tabkeeper', { client });
  const evaluate = (task: (argument: unknown) => unknown, argument: unknown): unknown =>
    task(argument);
  const url = (): string => `http://localhost/${newLink(3)}`;
  return { evaluate, url } as unknown as Page;
}

const failing = (code: number) => (path: string) => Promise.reject(new KeeperError(code, path));

afterEach(() => {
  vi.unstubAllGlobals();
});

test('read returns the text of a node, and an empty text for a node without data', async () => {
  const page = pageWith(() => Promise.resolve({ data: new TextEncoder().encode('hello') }));
  expect(await read(page, '/a')).toBe('hello');
  const empty = pageWith(() => Promise.resolve({ data: null }));
  expect(await read(empty, '/a')).toBe('');
});

test('read returns null for a node deleted meanwhile', async () => {
  expect(await read(pageWith(failing(ErrorCode.NoNode)), '/a')).toBeNull();
});

test('read throws any other error', async () => {
  const page = pageWith(failing(ErrorCode.NoAuth));
  await expect(read(page, '/a')).rejects.toMatchObject({ code: ErrorCode.NoAuth });
});

test('sees and linked refuse impossible states and numbers instead of waiting', async () => {
  const page = pageWith(failing(ErrorCode.NoNode));
  await expect(sees(page, 2, 'close')).rejects.toThrow(
    '"close" is not one of here, absent, closed, crashed, silent, cutOff',
  );
  await expect(linked(page, 2, 'WebRTC')).rejects.toThrow(
    '"WebRTC" is not one of webrtc, broadcast',
  );
  await expect(sees(page, 0, 'here')).rejects.toThrow('0 is not a server id');
});

test('sees and linked fail at once for a server id that is out of range', async () => {
  const page = pageWith(failing(ErrorCode.NoNode));
  const members = [1, 2, 3].map((sid) => ({ sid, presence: 'here', link: null }));
  const status = { sid: 1, servers: [1, 2, 3] };
  vi.stubGlobal('tabkeeper', { members: () => members, status: () => status, link: newLink(3) });
  const answer = 'no server 36: voters are 1 to 3, observers 4 to 35';
  await expect(sees(page, 36, 'here')).rejects.toThrow(answer);
  await expect(linked(page, 36, 'webrtc')).rejects.toThrow(answer);
  await expect(linked(page, 1, 'webrtc')).rejects.toThrow('this tab is server 1 itself');
});

test('newLink refuses a number of servers that no room can have', () => {
  expect(newLink(3)).toContain('servers=3');
  expect(() => newLink(4 as 3)).toThrow('servers must be one of 1, 3, 5, 7, not 4');
});

test.each([
  ['seated', seated, 1],
  ['serving', serving, 2],
  ['servesWithout', (page: Page) => servesWithout(page, 3), 3],
])(
  '%s waits although an older Playwright cannot repeat a function in the app',
  async (_, wait, last) => {
    const states = [
      undefined,
      { serving: false, leader: null },
      { serving: true, leader: 3 },
      { serving: true, leader: 2 },
    ];
    let at = -1;
    vi.stubGlobal('tabkeeper', { status: () => states[++at] });
    vi.stubGlobal('document', { documentElement: null, querySelector: () => null });
    const page = {
      evaluate: () => ({ sid: 1 }),
      waitForFunction: async (task: (argument: unknown) => unknown, argument: unknown) => {
        if (!(await task(argument))) throw new EvalError('refused by the Content Security Policy');
      },
    } as unknown as Page;
    await wait(page);
    expect(at).toBe(last);
  },
);
