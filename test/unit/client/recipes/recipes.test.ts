import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { UnreadableReply } from '../../../../src/client/outstanding.ts';
import {
  increment,
  joinGroup,
  retry,
  watchTree,
  withLock,
} from '../../../../src/client/recipes/recipes.ts';
import { ErrorCode, KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { connect } from '../../../../src/platform/node/client.ts';
import { Ensemble } from '../../../../src/testing/ensemble.ts';
import { SCENARIOS, Sessions } from './scenarios.ts';

let ensemble: Ensemble;
beforeAll(async () => {
  ensemble = await Ensemble.start();
});
afterAll(() => ensemble.close());

const newSessions = (): Promise<Sessions> => Sessions.start(ensemble.connectString);

test.each(SCENARIOS)('%s', async (_, scenario) => scenario(await newSessions()));

describe('retry', () => {
  test.each(['ConnectionLoss', 'SessionMoved'] as const)(
    'repeats after %s, whatever the class of the error',
    async (name) => {
      const operation = vi
        .fn()
        .mockRejectedValueOnce({ code: ErrorCode[name] })
        .mockResolvedValue(7);
      expect(await retry(operation)).toBe(7);
    },
  );

  test.each([
    new KeeperError(ErrorCode.SessionExpired),
    new UnreadableReply('/large', 'the reply is too large'),
    null,
  ])('does not repeat after %s', async (error) => {
    const operation = vi.fn().mockRejectedValueOnce(error);
    await expect(retry(operation)).rejects.toBe(error);
  });

  test('stops waiting when its signal aborts, and then starts nothing', async () => {
    const stop = new AbortController();
    const operation = vi.fn(() => new Promise(() => {}));
    const waiting = retry(operation, stop);
    stop.abort('enough');
    await expect(waiting).rejects.toBe('enough');
    await expect(retry(operation, stop)).rejects.toBe('enough');
    expect(operation).toHaveBeenCalledOnce();
  });
});

describe('a recipe with its own session', () => {
  test('tries again if no server answers in time', async () => {
    const sessions = await newSessions();
    const flaky = vi
      .fn(sessions.connect)
      .mockRejectedValueOnce(new KeeperError(ErrorCode.ConnectionLoss));
    const stop = new AbortController();
    await watchTree(flaky, '/', () => stop.abort(), stop);
    expect(flaky).toHaveBeenCalledTimes(2);
    expect(sessions.opened.at(-1)?.state).toBe('closed');
  });

  test('resolves when its ensemble closes, whether it is connected or still connecting', async () => {
    const own = await Ensemble.start({ servers: 1 });
    const onChange = vi.fn();
    const connected = watchTree(() => own.connect(), '/group', onChange);
    await vi.waitUntil(() => onChange.mock.calls.length > 0, 60_000);
    const connecting = joinGroup(() => own.connect(), '/group', 'one');
    await expect(Promise.all([connected, connecting, own.close()])).resolves.toHaveLength(3);
  });

  test('refuses a client, or a function that returns the same client again', async () => {
    const zk = await (await newSessions()).connect();
    await zk.close();
    await expect(joinGroup(async () => zk, '/group', 'one')).rejects.toThrow(
      'a new session each time',
    );
    // @ts-expect-error A mistake that JavaScript callers can make.
    await expect(joinGroup(zk, '/group', 'one')).rejects.toThrow('a new session each time');
  });

  test('rejects with the error of its callback', async () => {
    const onChange = (): Promise<void> => Promise.reject(new Error('bad configuration'));
    await expect(watchTree((await newSessions()).connect, '/', onChange)).rejects.toThrow(
      'bad configuration',
    );
  });
});

describe('bad input', () => {
  test.each(['lock', '', '/lock/', '/a//b'])('a lock at "%s" is refused', async (path) => {
    const zk = await (await newSessions()).connect();
    await expect(withLock(zk, path, () => {})).rejects.toThrow(/path/i);
    expect((await zk.getChildren('/')).children).toEqual([]);
  });

  test('a lock under a missing chroot says so', async () => {
    const zk = await connect(`${ensemble.connectString}/missing`);
    await expect(withLock(zk, '/lock', () => {})).rejects.toThrow('chroot does not exist');
    await zk.close();
  });

  test.each(['', 'a/b'])('the member id "%s" is refused', async (id) => {
    await expect(joinGroup(vi.fn(), '/group', id)).rejects.toThrow('non-empty string');
  });

  test.each([
    ['ten', 1, 'does not hold a decimal integer'],
    ['1', 0.5, 'must be an integer'],
    [String(Number.MAX_SAFE_INTEGER), 1, 'would overflow'],
  ])('a counter at %s is not incremented by %s', async (data, amount, message) => {
    const zk = await (await newSessions()).connect();
    await zk.create('/counter', data);
    await expect(increment(zk, '/counter', amount)).rejects.toThrow(message);
    expect((await zk.exists('/counter'))?.version).toBe(0);
  });
});
