/** What `npm start` does differently depending on where it runs: on a desktop, or in GitHub Codespaces. */

import { spawn } from 'node:child_process';

/** The address at which GitHub Codespaces forwards a port. Null outside a codespace. */
export function findCodespaceUrl(env: NodeJS.ProcessEnv, port: number): string | null {
  const { CODESPACE_NAME: name, GITHUB_CODESPACES_PORT_FORWARDING_DOMAIN: domain } = env;
  return name && domain ? `https://${name}-${port}.${domain}/` : null;
}

/** The program that opens a URL. Null if nobody would see the browser, or a text browser would take the terminal. */
export function findUrlOpener(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string | null {
  if (env['CI'] || env['SSH_CONNECTION']) return null;
  if (platform === 'darwin') return 'open';
  if (platform === 'win32' || env['WSL_DISTRO_NAME']) return 'explorer.exe';
  return env['DISPLAY'] || env['WAYLAND_DISPLAY'] ? 'xdg-open' : null;
}

/** Opens the browser if `npm start` runs in an interactive terminal. Scripts that run `tabkeeper` get no window. */
export function openBrowserIfInteractive(url: string): void {
  const { env, platform, stdin, stdout } = process;
  const opener = findUrlOpener(env, platform);
  if (env['TABKEEPER_OPEN'] !== '1' || opener === null || !stdout.isTTY || !stdin.isTTY) return;
  // Detached, so that Ctrl+C does not close the browser and its rooms.
  spawn(opener, [url], { stdio: 'ignore', detached: true })
    .on('error', ({ message }) => console.log(`Could not open the browser (${message}).`))
    .unref();
}
