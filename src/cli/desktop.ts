/** What `npm start` does differently depending on where it runs: on a desktop, in a container, in WSL or in GitHub Codespaces. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import open from 'open';
import { errorMessage } from '../core/base/errors.ts';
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

/** False if nobody would see the browser, or a text browser would take the terminal. */
export function hasDesktop(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): boolean {
  if (env['CI'] || env['SSH_CONNECTION']) return false;
  if (platform === 'darwin' || platform === 'win32') return true;
  return Boolean(env['WSL_DISTRO_NAME'] || env['DISPLAY'] || env['WAYLAND_DISPLAY']);
}

/** Opens the browser if the command runs in an interactive terminal. Scripts that run `tabkeeper` get no window. */
export function openBrowserIfInteractive(url: string): void {
  const { env, platform, stdin, stdout } = process;
  if (!hasDesktop(env, platform) || !stdout.isTTY || !stdin.isTTY) return;
  open(url).catch((error: unknown) =>
    console.log(`Could not open the browser (${errorMessage(error)}).`),
  );
}
