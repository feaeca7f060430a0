/** The text format of DIGEST-MD5 tokens: a list of `name=value` directives (RFC 2831, section 7). */

import { MAX_TOKEN_BYTES } from '../wire/saslTokens.ts';
import { decodeUtf8 } from '../wire/utf8.ts';

/** Authentication failed. The message never contains any part of a token. */
export class SaslError extends Error {
  override readonly name = 'SaslError';
}

const DIRECTIVE = /[\s,]*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s",]*))\s*(?:,[\s,]*|$)/sy;

export const quote = (value: string): string => `"${value.replace(/["\\]/g, '\\$&')}"`;

/**
 * Returns the values by lower-case name. Of several realms, the first is kept.
 * @throws SaslError if the token is too long or malformed, or repeats another directive
 */
export function parseDirectives(token: Uint8Array): ReadonlyMap<string, string> {
  if (token.length > MAX_TOKEN_BYTES) {
    throw new SaslError(`the token has ${token.length} bytes, and the limit is ${MAX_TOKEN_BYTES}`);
  }
  const latin1 = String.fromCharCode(...token);
  const text = /charset\s*=\s*"?utf-8/i.test(latin1) ? decodeUtf8(token) : latin1;
  const directives = new Map<string, string>();
  for (DIRECTIVE.lastIndex = 0; DIRECTIVE.lastIndex < text.length;) {
    const [, key, quoted, plain = ''] = DIRECTIVE.exec(text) ?? [];
    if (key === undefined) throw new SaslError('the token is not a DIGEST-MD5 message');
    const name = key.toLowerCase();
    if (!directives.has(name)) directives.set(name, quoted?.replace(/\\(.)/gs, '$1') ?? plain);
    else if (name !== 'realm') throw new SaslError('the token repeats a directive');
  }
  return directives;
}
