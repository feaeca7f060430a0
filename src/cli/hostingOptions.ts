/** Parses and validates the options for hosting a room server. Starts nothing. */

import { toPublicUrl } from '../room/membership/invites/folderUrl.ts';
import { isIceUrl } from '../room/membership/signalling/iceServers.ts';
import {
  DEFAULT_RELAY_LIMITS,
  DEFAULT_STREAM_LIMITS,
  type RelayLimits,
  type StreamLimits,
} from '../roomServer/relayLimits.ts';

export interface HostingOptions {
  readonly stunUrls: readonly string[];
  readonly turnUrls: readonly string[];
  /** The file that holds the TURN servers' shared secret. Null if and only if `turnUrls` is empty. */
  readonly turnSecretFile: string | null;
  /** Origins of other sites whose pages may use the rooms. */
  readonly origins: readonly string[];
  /** The address of a tunnel or proxy, with its final slash. */
  readonly publicUrl: string | null;
  /** Whether to run `cloudflared` from the start. */
  readonly startsTunnel: boolean;
  readonly behindProxy: boolean;
  /** Whether to print the operator's log. */
  readonly logs: boolean;
  /** Limits for the signalling relay and the stream relay. */
  readonly limits: RelayLimits;
  readonly streamLimits: StreamLimits;
}

/** The option definitions for `parseArgs`. */
export const HOSTING_FLAGS = {
  tunnel: { type: 'boolean' },
  'public-url': { type: 'string' },
  stun: { type: 'string', multiple: true },
  turn: { type: 'string', multiple: true },
  'turn-secret-file': { type: 'string' },
  'allow-origin': { type: 'string', multiple: true },
  'behind-proxy': { type: 'boolean', default: false },
  log: { type: 'boolean', default: false },
  'max-rooms': { type: 'string' },
  'max-tabs': { type: 'string' },
  'max-tabs-per-room': { type: 'string' },
  'max-message-bytes': { type: 'string' },
  'max-bytes-per-second': { type: 'string' },
  'max-relayed-links': { type: 'string' },
  'max-relayed-bytes-per-second': { type: 'string' },
} as const;

type LimitFlag = Extract<keyof typeof HOSTING_FLAGS, `max-${string}`>;

export type HostingValues = Readonly<Partial<Record<LimitFlag, string>>> & {
  readonly 'public-url'?: string;
  readonly tunnel?: boolean;
  readonly stun?: readonly string[];
  readonly turn?: readonly string[];
  readonly 'turn-secret-file'?: string;
  readonly 'allow-origin'?: readonly string[];
  readonly 'behind-proxy': boolean;
  readonly log: boolean;
};

type Limits = Pick<HostingOptions, 'limits' | 'streamLimits'>;

interface Limit {
  readonly defaultValue: number;
  set(limits: Limits, value: number): Limits;
}

const signallingLimit = (name: keyof RelayLimits): Limit => ({
  defaultValue: DEFAULT_RELAY_LIMITS[name],
  set: ({ limits, ...rest }, value) => ({ ...rest, limits: { ...limits, [name]: value } }),
});
const streamLimit = (name: keyof StreamLimits): Limit => ({
  defaultValue: DEFAULT_STREAM_LIMITS[name],
  set: ({ streamLimits, ...rest }, value) => ({
    ...rest,
    streamLimits: { ...streamLimits, [name]: value },
  }),
});

const LIMITS: Readonly<Record<LimitFlag, Limit>> = {
  'max-rooms': signallingLimit('maxRoomCount'),
  'max-tabs': signallingLimit('maxConnectionCount'),
  'max-tabs-per-room': signallingLimit('maxConnectionsPerRoom'),
  'max-message-bytes': signallingLimit('maxMessageBytes'),
  'max-bytes-per-second': signallingLimit('bytesPerSecond'),
  'max-relayed-links': streamLimit('maxLinkCount'),
  'max-relayed-bytes-per-second': streamLimit('bytesPerSecond'),
};

export const HOSTING_USAGE = `Options for rooms on the internet (see docs/hosting.md):
  --tunnel          run your cloudflared, so that anybody with its address
                    reaches this server through Cloudflare
  --public-url <url>
                    the address of your tunnel or proxy; invite links use it
  --stun <address>  a STUN server for the tabs, such as stun:stun.example.org:3478
  --turn <address>  a TURN server for tabs that cannot connect directly, such as
                    turn:turn.example.org:3478
  --turn-secret-file <file>
                    a file that contains the TURN server's static-auth-secret
  --allow-origin <origin>
                    let pages from this origin use this server's rooms
  --behind-proxy    trust the X-Forwarded-* and Forwarded headers
  --log             log opened and closed rooms, as well as refused connections
${limitLines()}`;

/** One help line per limit, with its default. */
function limitLines(): string {
  const entries = Object.entries(LIMITS);
  return entries
    .map(([flag, { defaultValue }]) => `  --${flag} <number>  default ${defaultValue}`)
    .join('\n');
}

/** Returns a message if an option is invalid. The message never echoes a value that may be the secret. */
export function readHostingOptions(values: HostingValues): HostingOptions | string {
  const { stun = [], turn = [], 'turn-secret-file': secretFile = null } = values;
  if (!stun.every((url) => isIceUrl(url) && /^stun/i.test(url))) {
    return '--stun takes an address such as stun:stun.example.org:3478.';
  }
  if (!turn.every((url) => isIceUrl(url) && /^turn/i.test(url))) {
    return '--turn takes an address such as turn:turn.example.org:3478, or the same with ?transport=tcp.';
  }
  if (turn.length > 0 && secretFile === null) {
    return '--turn needs --turn-secret-file: a file with the static-auth-secret of the TURN server.';
  }
  if (turn.length === 0 && secretFile !== null) {
    return '--turn-secret-file needs --turn, the address of the TURN server.';
  }
  const { 'public-url': publicText } = values;
  const publicUrl = publicText === undefined ? null : toPublicUrl(publicText);
  if (publicText !== undefined && publicUrl === null) {
    return '--public-url takes an address such as https://rooms.example.org, without a password.';
  }
  const { tunnel: startsTunnel = false } = values;
  if (startsTunnel && publicUrl !== null) {
    return '--tunnel gets its own address. Use either --tunnel or --public-url.';
  }
  const limits = readLimits(values);
  if (typeof limits === 'string') return limits;
  return {
    stunUrls: stun,
    turnUrls: turn,
    turnSecretFile: secretFile,
    origins: values['allow-origin'] ?? [],
    publicUrl,
    startsTunnel,
    behindProxy: values['behind-proxy'],
    logs: values.log,
    ...limits,
  };
}

function readLimits(values: HostingValues): Limits | string {
  let limits: Limits = { limits: DEFAULT_RELAY_LIMITS, streamLimits: DEFAULT_STREAM_LIMITS };
  for (const [flag, limit] of Object.entries(LIMITS)) {
    const text = values[flag as LimitFlag];
    if (text === undefined) continue;
    if (!/^[1-9]\d{0,9}$/.test(text)) {
      return `--${flag} is "${text}", but a limit is a whole number above 0.`;
    }
    limits = limit.set(limits, Number(text));
  }
  return limits;
}
