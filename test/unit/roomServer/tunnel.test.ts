/** The room server's own tunnel, with a stand-in for `cloudflared`, and the repeated check of a public address. */

import { once } from 'node:events';
import { connect } from 'node:net';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { formatInstallCommand, listArguments } from '../../../src/roomServer/cloudflared.ts';
import { PublicAddress } from '../../../src/roomServer/publicAddress.ts';
import { Sharing } from '../../../src/roomServer/sharing.ts';
import { StandInTunnel } from './standInTunnel.ts';

const START = { kind: 'startTunnel' } as const;
const mockCheck = () => vi.fn<(url: string) => Promise<string | null>>().mockResolvedValue(null);

function setUp(behaviour?: Parameters<StandInTunnel['install']>[0]) {
  const standIn = new StandInTunnel();
  if (behaviour !== undefined) standIn.install(behaviour);
  const check = mockCheck();
  const sharing = new Sharing(
    {
      scheme: 'http',
      port: 0,
      isAlwaysOnLan: false,
      listAddresses: () => [],
      listen: () => Promise.reject(new Error('no network')),
      check,
      report: () => {},
      tunnelEnv: { ...standIn.env, TUNNEL_NAME: 'production' },
    },
    null,
  );
  onTestFinished(() => sharing.close().then(() => standIn.remove()));
  const reach = async (state: string) => {
    await expect.poll(() => sharing.status().tunnel?.state, { timeout: 15_000 }).toBe(state);
    return sharing.status().tunnel;
  };
  const start = (state: string) => sharing.run(START).then(() => reach(state));
  const dial = async () => {
    const socket = connect(Number(new URL(standIn.last.url).port), '127.0.0.1');
    await once(socket, 'connect');
    // An open socket would be reset when the program ends.
    socket.destroy();
  };
  return { standIn, sharing, check, reach, start, dial };
}

afterEach(() => void vi.useRealTimers());

describe.skipIf(process.platform === 'win32')('a tunnel', { timeout: 30_000 }, () => {
  it('has no address to show or to look up until it is connected', async () => {
    const { standIn, sharing, check, reach, start } = setUp('slow');
    await start('connecting');
    await sharing.run({ kind: 'checkPublicUrl' });
    expect(JSON.stringify(sharing.status())).not.toContain(standIn.last.url);
    standIn.connect();
    await reach('connected');
    expect(sharing.publicUrl).toBe(standIn.last.url);
    sharing.checkIfDue();
    expect(check).not.toHaveBeenCalled();
  });

  it('runs once however often it is asked for, and ignores the user’s own settings', async () => {
    const { standIn, start } = setUp('works');
    await Promise.all([start('connected'), start('connected')]);
    await start('connected');
    expect(standIn.runs).toHaveLength(1);
    expect(standIn.last.args).toEqual(expect.arrayContaining(['--config=', '--no-autoupdate']));
    expect(standIn.last.variables).not.toContain('TUNNEL_NAME');
  });

  it('says why it is missing, fails or dies, and returns under another name on request', async () => {
    const { standIn, sharing, reach, start } = setUp();
    expect(await start('failed')).toHaveProperty(
      'installCommand',
      expect.stringContaining('install'),
    );
    standIn.install('fails');
    expect(await start('failed')).toEqual({
      state: 'failed',
      problem:
        'cloudflared could not open a tunnel (failed to request quick Tunnel: no such host).',
    });
    standIn.install('works');
    await start('connected');
    standIn.die();
    expect(await reach('failed')).toHaveProperty(
      'problem',
      expect.stringMatching(/has ended.*SIGKILL/),
    );
    expect(sharing.publicUrl).toBeNull();
    await start('connected');
    expect(sharing.publicUrl).toBe(standIn.runs[1]?.url);
  });

  it('that does not connect in time is ended, with its last error', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const { reach, start, dial } = setUp('slow');
    await start('connecting');
    vi.advanceTimersByTime(45_000);
    expect(await reach('failed')).toHaveProperty(
      'problem',
      expect.stringMatching(/45 s \(Unable to/),
    );
    await vi.waitFor(() => expect(dial()).rejects.toThrow('ECONNREFUSED'), 15_000);
  });

  it.each([
    ['Stop sharing', (sharing: Sharing) => sharing.run({ kind: 'stop' })],
    ['Cancel', (sharing: Sharing) => sharing.run({ kind: 'stopTunnel' })],
    [
      'another address',
      (sharing: Sharing) => sharing.run({ kind: 'setPublicUrl', url: 'a.invalid' }),
    ],
    ['the room server', (sharing: Sharing) => sharing.close()],
  ])('ends with %s', async (_cause, end) => {
    const { standIn, sharing, start, dial } = setUp('works');
    await start('connected');
    await end(sharing);
    await expect(dial()).rejects.toThrow('ECONN');
    expect(JSON.stringify(sharing.status())).not.toContain(standIn.last.url);
  });

  it('ends if its wrapper is killed', async () => {
    const { standIn, reach, start, dial } = setUp('works');
    await start('connected');
    process.kill(standIn.last.ppid, 'SIGKILL');
    await reach('failed');
    await expect(dial()).rejects.toThrow('ECONN');
  });
});

it('a tunnel accepts the self-signed certificate of --https', () => {
  expect(listArguments('https://127.0.0.1:8080')).toContain('--no-tls-verify');
});

it.each([
  ['darwin', 'arm64', 'brew install'],
  ['win32', 'x64', 'winget install'],
  ['linux', 'x64', 'cloudflared-linux-amd64 '],
  ['linux', 'arm64', 'cloudflared-linux-arm64 '],
] as const)('the install command for %s on %s has "%s"', (platform, arch, part) => {
  expect(formatInstallCommand(platform, arch)).toContain(part);
});

it('a public address is checked every 20 s, and is dead after two failures in a row', async () => {
  vi.useFakeTimers();
  const check = mockCheck();
  const address = new PublicAddress('https://a.invalid/', check);
  setInterval(() => address.checkIfDue(), 500);
  const resultAfter20s = () => vi.advanceTimersByTimeAsync(20_000).then(() => address.result);
  await resultAfter20s();
  expect(check).toHaveBeenCalledOnce();
  check.mockResolvedValueOnce('lost');
  expect(await resultAfter20s()).toEqual({ problem: null, hasWorked: true });
  check.mockResolvedValue('dead');
  expect(await resultAfter20s()).toEqual({ problem: 'dead', hasWorked: true });
  check.mockResolvedValue(null);
  expect(await resultAfter20s()).toEqual({ problem: null, hasWorked: true });
});
