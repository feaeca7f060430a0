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

/**
 * The failures in cloudflared's source (`quick_tunnel.go`, `edgediscovery` and `supervisor`), each with what to do about it.
 * It may log several for one cause, and then the first in this list is the most specific.
 */
const FAILURES: readonly (readonly [RegExp, string])[] = [
  [
    /429 Too Many Requests/,
    'Cloudflare has had too many requests for tunnels from this network, so wait a few minutes, or use a hotspot.',
  ],
  [
    /x509: /,
    'This network intercepts cloudflared’s encrypted connection, so complete its sign-in page, turn off your VPN, or use a hotspot.',
  ],
  [
    /failed to (request quick Tunnel|read quick-tunnel response)/,
    'cloudflared cannot reach Cloudflare, so check this computer’s internet connection, and try again.',
  ],
  [
    /failed to (unmarshal quick Tunnel|parse quick Tunnel ID)/,
    'Cloudflare is not handing out tunnels right now, so try again in a few minutes.',
  ],
  [
    /Could not lookup srv records/,
    'This network’s DNS does not find Cloudflare’s tunnel servers, so turn off your VPN, or use a hotspot.',
  ],
  [
    /Register tunnel error from server side/,
    'Cloudflare did not accept the new tunnel, so try again.',
  ],
  [
    /Unable to establish connection with Cloudflare edge/,
    'This network blocks cloudflared’s connection to Cloudflare, so turn off your VPN, or use a hotspot.',
  ],
];

/** Explains why a tunnel did not open, given the errors that the program has logged. Null if none is known. */
export const explainErrors = (errors: readonly string[]): string | null =>
  FAILURES.find(([pattern]) => errors.some((error) => pattern.test(error)))?.[1] ?? null;

type LogLine =
  | { readonly kind: 'address'; readonly url: string }
  | { readonly kind: 'connected' }
  /** A quick tunnel has only one connection, so it is down until the next `connected`. */
  | { readonly kind: 'disconnected' }
  /** `isUnknownTunnel`: Cloudflare has refused to register the tunnel, as with "Unauthorized: Tunnel not found". */
  | { readonly kind: 'error'; readonly message: string; readonly isUnknownTunnel: boolean };

/** Returns null for a line of no interest. */
export function parseLogLine(line: string): LogLine | null {
  // The error with which the program exits has no time or level.
  const [, level = 'ERR', text = line] = /^\S+ (DBG|INF|WRN|ERR|FTL) (.*)/.exec(line) ?? [];
  if (level === 'ERR' || level === 'FTL') {
    const message = text.trim();
    const isUnknownTunnel = /^Register tunnel error from server side.*Unauthorized/.test(message);
    return message === '' ? null : { kind: 'error', message, isUnknownTunnel };
  }
  if (text.startsWith('Registered tunnel connection')) return { kind: 'connected' };
  if (/^(Lost connection with the edge|Retrying connection)/.test(text))
    return { kind: 'disconnected' };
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
