/** How the command line and the environment select a public address, and whether a browser opens. */

import { expect, it } from 'vitest';
import { readCommand } from '../../../src/cli/commandLine.ts';
import { findCodespaceUrl, findIsolation, hasDesktop } from '../../../src/cli/desktop.ts';
import { readInvitation } from '../../../src/platform/node/room/invitation.ts';

it.each([
  [' Rooms.example ', 'https://rooms.example/'],
  ['laptop:8443', 'https://laptop:8443/'],
  ['http://rooms.example:81/zk', 'http://rooms.example:81/zk/'],
  ['https://rooms.example/zk/index.html?a#room=secret', 'https://rooms.example/zk/'],
])('--public-url "%s" means %s', (text, publicUrl) => {
  expect(readCommand(['--public-url', text], undefined)).toMatchObject({ hosting: { publicUrl } });
});

it.each([
  '',
  '8080',
  '/zk',
  'https:/a.example',
  'HTTPS:/a.example',
  'htp:/a.example',
  'https//a.example',
  'https;//a.example',
  'ftp://a.example',
  'https://me:secret@a.example',
])('--public-url "%s" is refused', (text) => {
  expect(readCommand(['--public-url', text], undefined).kind).toBe('bad');
});

it('join and bridge take a link whose sub-path has no final slash', () => {
  const link = `https://rooms.example/zk#room=a&servers=3&key=${'A'.repeat(22)}`;
  expect(readInvitation(link, null).roomServer).toBe('wss://rooms.example/zk/');
});

it('a codespace’s address comes from its variables', () => {
  const env = { CODESPACE_NAME: 'talk', GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN: 'app.example' };
  expect(findCodespaceUrl(env, 8081)).toBe('https://talk-8081.app.example/');
  expect(findCodespaceUrl({}, 8081)).toBeNull();
});

it('a browser opens only on a desktop, and not with --no-open', () => {
  expect(hasDesktop({ DISPLAY: ':0' }, 'linux')).toBe(true);
  expect(hasDesktop({ WSL_DISTRO_NAME: 'Debian' }, 'linux')).toBe(true);
  expect(hasDesktop({}, 'win32')).toBe(true);
  expect(hasDesktop({}, 'linux')).toBe(false);
  expect(hasDesktop({ SSH_CONNECTION: 'yes' }, 'darwin')).toBe(false);
  expect(readCommand([], undefined)).toMatchObject({ mayOpenBrowser: true });
  expect(readCommand(['--no-open'], undefined)).toMatchObject({ mayOpenBrowser: false });
});

it.each([
  [{}, '', '', undefined],
  [{}, '/.dockerenv', '', 'container'],
  [{ WSL_DISTRO_NAME: 'Debian' }, '', 'nat', 'wsl'],
  [{ WSL_DISTRO_NAME: 'Debian' }, '', 'mirrored', undefined],
])('%j with file "%s" and mode "%s" is isolated by %s', (env, marker, mode, isolation) => {
  expect(
    findIsolation(
      env,
      (file) => file === marker,
      () => mode,
    ),
  ).toBe(isolation);
});

it('a tunnel starts only with --tunnel, which excludes --public-url', () => {
  expect(readCommand([], undefined)).toMatchObject({ hosting: { startsTunnel: false } });
  expect(readCommand(['--tunnel'], undefined)).toMatchObject({ hosting: { startsTunnel: true } });
  expect(readCommand(['--tunnel', '--public-url', 'a.example'], undefined).kind).toBe('bad');
});
