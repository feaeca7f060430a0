/** The page trusts nothing that the sandbox sends, and does not wait for it for ever. */

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  formatFilmHeader,
  formatFilmNote,
} from '../../../../../../src/events/recording/film/film.ts';
import * as limits from '../../../../../../src/extras/simulate/pages/code/sandbox/limits.ts';
import { readSandboxFilm } from '../../../../../../src/extras/simulate/pages/code/sandbox/sandboxFilm.ts';
import {
  INVALID_RESULT,
  supervise,
} from '../../../../../../src/extras/simulate/pages/code/sandbox/supervise.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const ALIVE = '{"type":"alive"}';
const PROGRESS = '{"type":"progress","run":1,"phase":"schedules"}';
const EMPTY = { clients: [], waits: [], faults: [], znodes: [], output: [] };
const LINE = { timeMs: 1, client: null, text: 'hello' };

const resultWith = (fields: object): string =>
  JSON.stringify({
    type: 'result',
    runCount: 1,
    faultCount: 0,
    failure: null,
    recording: { film: '', startMs: 0, endMs: 1, ...EMPTY, ...fields },
  });

function start() {
  const port = { onmessage: null as ((event: MessageEvent) => void) | null, close: vi.fn() };
  const controller = new AbortController();
  const outcome = supervise(port, { signal: controller.signal, onprogress: () => {} });
  const send = (data: unknown): void => port.onmessage?.(new MessageEvent('message', { data }));
  /** Sends the message once a second. */
  const keepSending = (data: string, durationMs: number): void => {
    for (let timeMs = 0; timeMs <= durationMs; timeMs += 1_000) {
      send(data);
      vi.advanceTimersByTime(1_000);
    }
  };
  return { port, controller, outcome, send, keepSending };
}

test('a valid result arrives without its unknown fields', async () => {
  const { send, outcome } = start();
  send(resultWith({ output: [{ ...LINE, html: '<b>' }] }));
  expect(await outcome).toEqual(JSON.parse(resultWith({ output: [LINE] })));
});

test.each([
  ['an object in place of text', { type: 'alive' }],
  ['text that is not JSON', 'hello'],
  ['an unknown type', '{"type":"navigate"}'],
  ['a negative time', resultWith({ endMs: -1 })],
  ['a line that is too long', resultWith({ output: [{ ...LINE, text: 'x'.repeat(2_001) }] })],
  ['too many lines', resultWith({ output: Array.from({ length: 1_001 }, () => LINE) })],
  ['an invalid path', resultWith({ znodes: [{ timeMs: 0, path: 'a//b', node: null }] })],
  ['a message that is too large', resultWith({ film: 'x'.repeat(limits.MAX_MESSAGE_LENGTH) })],
])('%s ends the run', async (_, data) => {
  const { send, outcome, port } = start();
  send(data);
  expect(await outcome).toBe(INVALID_RESULT);
  expect(port.close).toHaveBeenCalled();
});

test('a flood of valid messages ends the run', async () => {
  const { send, outcome } = start();
  for (let count = 0; count <= limits.MAX_MESSAGES_PER_HEARTBEAT; count++) send(ALIVE);
  expect(await outcome).toBe(INVALID_RESULT);
});

test('a sandbox that never starts, goes silent or finishes no run is given up', async () => {
  const [absent, silent, slow] = [start(), start(), start()];
  silent.send(ALIVE);
  slow.keepSending(ALIVE, limits.MAX_START_MS);
  expect(await absent.outcome).toMatchObject({ title: 'The sandbox did not start' });
  expect(await silent.outcome).toMatchObject({ title: 'The code stopped responding' });
  expect(await slow.outcome).toMatchObject({ title: 'The run takes too long' });
  // A clock cannot tell wrong code from a starved machine.
  for (const { outcome } of [silent, slow])
    expect(await outcome).toMatchObject({ detail: expect.stringMatching(/too busy.*never ends/) });
});

test('a long search goes on while it makes progress, until it is cancelled', async () => {
  const { keepSending, controller, outcome } = start();
  keepSending(PROGRESS, 10 * limits.MAX_RUN_MS);
  controller.abort();
  expect(await outcome).toBeNull();
  expect(vi.getTimerCount()).toBe(0);
});

test('a film with more servers than a simulation can have is refused', () => {
  const film = (voterCount: number, serverCount = 1): string =>
    [
      formatFilmHeader({ title: '', voterCount, self: 0, missedCount: 0 }),
      ...Array.from({ length: serverCount }, (_, sid) =>
        formatFilmNote('step', 0, false).replace('"sid":"0"', `"sid":"${sid}"`),
      ),
    ].join('\n');
  expect(readSandboxFilm(film(3)).records).toHaveLength(1);
  expect(() => readSandboxFilm(film(1e9))).toThrow('The recording has no valid header');
  expect(() => readSandboxFilm(film(3, 1_000))).toThrow('The recording has too many servers');
});
