/** Validates the list of STUN and TURN servers that the room server sends to a tab. Pure. */

import { anyText, listOf, readOrNull, shape, where } from '../../../core/wire/fieldCodec.ts';
import { tryParseJson } from '../../../core/base/json.ts';

/** An entry of `RTCConfiguration.iceServers`. */
export interface IceServer {
  readonly urls: readonly string[];
  readonly username?: string;
  readonly credential?: string;
}

/** Matches STUN and TURN URLs (RFC 7064 and RFC 7065), such as `turn:host:port?transport=tcp`. */
const ICE_URL =
  /^(stun|turn)s?:(?:[\w-]+(?:\.[\w-]+)*|\[[\da-f:.]+\])(?::(\d{1,5}))?(\?transport=(?:udp|tcp))?$/i;
const LAST_PORT = 65_535;

/** Whether the text is a valid STUN or TURN URL. `RTCPeerConnection` throws for any other URL. */
export function isIceUrl(text: unknown): text is string {
  const [, scheme, port = '1', transport] = ICE_URL.exec(String(text)) ?? [];
  if (scheme === undefined || Number(port) < 1 || Number(port) > LAST_PORT) return false;
  return transport === undefined || scheme.toLowerCase() === 'turn';
}

/** Returns the valid entries and skips the others. */
export function readIceServers(json: string): readonly IceServer[] {
  const entries = tryParseJson(json);
  return Array.isArray(entries) ? entries.flatMap(readIceServer) : [];
}

const urls = where(
  listOf(anyText, Infinity),
  'ICE URLs',
  (list) => list.length > 0 && list.every(isIceUrl),
);
const stunServer = where(shape<Pick<IceServer, 'urls'>>({ urls }), 'STUN URLs', (server) =>
  server.urls.every((url) => /^stun/i.test(url)),
);
const turnServer = shape<Required<IceServer>>({ urls, username: anyText, credential: anyText });

const readIceServer = (json: unknown): IceServer | readonly [] =>
  readOrNull(stunServer, json) ?? readOrNull(turnServer, json) ?? [];
