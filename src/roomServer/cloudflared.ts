/** How to call `cloudflared` for a quick tunnel, read its log, and install it. Pure. */

export const PROGRAM = 'cloudflared';
const RELEASES = 'https://github.com/cloudflare/cloudflared/releases/latest/download';
const LINUX_BUILDS: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

export const listArguments = (localUrl: string): string[] => [
  'tunnel',
  // Reads no configuration file. Its `ingress` rules would override `--url`, and publish the user's other services.
  '--config=',
  // An update restarts the program, which would then have another address.
  '--no-autoupdate',
  // A quick tunnel may otherwise insist on QUIC, and many office networks block UDP.
  '--protocol=http2',
  // The certificate of `--https` is self-signed.
  ...(localUrl.startsWith('https:') ? ['--no-tls-verify'] : []),
  `--url=${localUrl}`,
];

/** These variables act like flags. For example, `TUNNEL_NAME` would create a permanent tunnel in the user's account. */
export const withoutTunnelSettings = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !/^TUNNEL_/i.test(name)));

type LogLine =
  | { readonly kind: 'address'; readonly url: string }
  | { readonly kind: 'connected' }
  | { readonly kind: 'error'; readonly message: string };

const MAX_ERROR_LENGTH = 200;

/** Returns null for a line of no interest. */
export function parseLogLine(line: string): LogLine | null {
  // The error with which the program exits has no time or level.
  const [, level = 'ERR', text = line] = /^\S+ (DBG|INF|WRN|ERR|FTL) (.*)/.exec(line) ?? [];
  if (level === 'ERR' || level === 'FTL') {
    const message = text.trim().slice(0, MAX_ERROR_LENGTH);
    return message === '' ? null : { kind: 'error', message };
  }
  if (text.startsWith('Registered tunnel connection')) return { kind: 'connected' };
  // Other lines have URLs too, but only the tunnel's stands alone in a box.
  const url = /^\|\s+(https?:\/\/\S+)\s+\|/.exec(text)?.[1] ?? '';
  return URL.canParse(url) ? { kind: 'address', url: new URL(url).href } : null;
}

export function formatInstallCommand(platform: NodeJS.Platform, arch: string): string | null {
  if (platform === 'darwin') return 'brew install cloudflared';
  if (platform === 'win32') return 'winget install --id Cloudflare.cloudflared';
  if (platform !== 'linux') return null;
  const url = `${RELEASES}/cloudflared-linux-${LINUX_BUILDS[arch] ?? arch}`;
  return `curl -fLo cloudflared ${url} && sudo install cloudflared /usr/local/bin`;
}
