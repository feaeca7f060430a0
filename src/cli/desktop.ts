/** What `npm start` does differently depending on where it runs: on a desktop, in a container, in WSL or in GitHub Codespaces. */

import { spawn, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { Isolation } from '../room/membership/signalling/sharingMessages.ts';

/** Docker's and Podman's. */
const CONTAINER_MARKERS = ['/.dockerenv', '/run/.containerenv'];
const WSLINFO_TIMEOUT_MS = 2_000;

/** Versions of WSL without `wslinfo` have only NAT. */
function readWslMode(): string {
  const { status, stdout } = spawnSync('wslinfo', ['--networking-mode'], {
    encoding: 'utf8',
    timeout: WSLINFO_TIMEOUT_MS,
  });
  return status === 0 ? stdout.trim() : 'nat';
}

export function findIsolation(
  env: NodeJS.ProcessEnv,
  exists: (file: string) => boolean = existsSync,
  wslMode: () => string = readWslMode,
): Isolation | undefined {
  if (env['WSL_DISTRO_NAME']) return wslMode() === 'nat' ? 'wsl' : undefined;
  return CONTAINER_MARKERS.some((file) => exists(file)) ? 'container' : undefined;
}

/** The address at which GitHub Codespaces forwards a port. Null outside a codespace. */
export function findCodespaceUrl(env: NodeJS.ProcessEnv, port: number): string | null {
  const { CODESPACE_NAME: name, GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN: domain } = env;
  return name && domain ? `https://${name}-${port}.${domain}/` : null;
}

/** The command that opens the URL that is appended to it. Null if nobody would see the browser, or a text browser would take the terminal. */
export function findUrlOpener(
  env: NodeJS.ProcessEnv,
  platform: NodeJS.Platform,
): readonly [program: string, ...args: string[]] | null {
  if (env['CI'] || env['SSH_CONNECTION']) return null;
  if (platform === 'darwin') return ['open'];
  // `explorer.exe` opens a folder if the URL contains `=`, and `start` needs a shell.
  if (platform === 'win32' || env['WSL_DISTRO_NAME'])
    return ['rundll32.exe', 'url.dll,FileProtocolHandler'];
  return env['DISPLAY'] || env['WAYLAND_DISPLAY'] ? ['xdg-open'] : null;
}

/** Opens the browser if the command runs in an interactive terminal. Scripts that run `tabkeeper` get no window. */
export function openBrowserIfInteractive(url: string): void {
  const { env, platform, stdin, stdout } = process;
  const opener = findUrlOpener(env, platform);
  if (opener === null || !stdout.isTTY || !stdin.isTTY) return;
  const [program, ...args] = opener;
  // Detached, so that Ctrl+C does not close the browser and its rooms.
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', ({ message }) => console.log(`Could not open the browser (${message}).`))
    .unref();
}
