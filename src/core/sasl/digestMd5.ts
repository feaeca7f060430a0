/**
 * Both sides of the SASL mechanism DIGEST-MD5 (RFC 2831), for authentication only. The server sends
 * a challenge, the client proves that it knows the password, and then the server proves the same.
 */

import { _MD5 as Md5 } from '@noble/hashes/legacy.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import type { Random } from '../ports/random.ts';
import { encodeUtf8 } from '../wire/utf8.ts';
import { parseDirectives, quote, SaslError } from './directives.ts';

/** A user name and password for SASL DIGEST-MD5. */
export interface SaslCredentials {
  readonly username: string;
  readonly password: string;
}

/** What the client authenticates to. ZooKeeper uses fixed names, and the server name as the realm. */
export interface SaslService {
  readonly protocol: string;
  readonly serverName: string;
}

export const CLIENT_SERVICE: SaslService = { protocol: 'zookeeper', serverName: 'zk-sasl-md5' };
export const QUORUM_SERVICE: SaslService = {
  protocol: 'zookeeper-quorum',
  serverName: 'zk-quorum-sasl-md5',
};

const NONCE_BYTES = 20;
/** A nonce is used only once. */
const NONCE_COUNT = '00000001';

/** The inputs of both proofs. */
interface Exchange extends SaslCredentials {
  readonly realm: string;
  readonly nonce: string;
  readonly cnonce: string;
  readonly uri: string;
  readonly authzid: string | undefined;
}

/** The server's side of one exchange. It cannot be used again after it has succeeded or failed. */
export class DigestMd5Server {
  /** The authenticated user; null until the exchange has succeeded. */
  user: string | null = null;
  readonly #service: SaslService;
  readonly #passwords: ReadonlyMap<string, string>;
  readonly #nonce: string;
  #tokenCount = 0;

  constructor(service: SaslService, passwords: ReadonlyMap<string, string>, random: Random) {
    this.#service = service;
    this.#passwords = passwords;
    this.#nonce = bytesToHex(random.bytes(NONCE_BYTES));
  }

  /**
   * Returns the reply to the client's next token.
   * @throws SaslError
   */
  evaluate(token: Uint8Array): Uint8Array {
    this.#tokenCount += 1;
    if (this.#tokenCount === 2) return this.#verify(parseDirectives(token));
    if (this.#tokenCount > 2) throw new SaslError('the exchange is already over');
    if (token.length > 0) throw new SaslError('the mechanism is not DIGEST-MD5');
    return encodeUtf8(
      `realm="${this.#service.serverName}",nonce="${this.#nonce}",charset=utf-8,algorithm=md5-sess`,
    );
  }

  #verify(directives: ReadonlyMap<string, string>): Uint8Array {
    const username = required(directives, 'username');
    const uri = required(directives, 'digest-uri');
    const realm = directives.get('realm') ?? '';
    const authzid = directives.get('authzid');
    const expectedUri = digestUri(this.#service);
    check(required(directives, 'nonce') === this.#nonce, 'the response is for another challenge');
    check(required(directives, 'nc') === NONCE_COUNT, 'the nonce was used before');
    check((directives.get('qop') ?? 'auth') === 'auth', 'only qop=auth is supported');
    check(uri.toLowerCase() === expectedUri, `the digest-uri is not ${expectedUri}`);
    check(realm === '' || realm === this.#service.serverName, 'the realm is wrong');
    check((authzid ?? username) === username, 'a user cannot act as another user');
    const password = this.#passwords.get(username);
    // An unknown name is not shown, because it may be a password in the wrong field.
    if (password === undefined) throw new SaslError('unknown user');
    const cnonce = required(directives, 'cnonce');
    const exchange = { username, password, realm, nonce: this.#nonce, cnonce, uri, authzid };
    const isCorrect = equalInConstantTime(
      required(directives, 'response'),
      proof(exchange, 'client'),
    );
    check(isCorrect, `wrong password for user ${username}`);
    this.user = username;
    return encodeUtf8(`rspauth=${proof(exchange, 'server')}`);
  }
}

/** The client's answer to a challenge. */
export interface ChallengeResponse {
  readonly token: Uint8Array;
  /** @throws SaslError unless the server's last token proves that it knows the password */
  verifyServer(token: Uint8Array): void;
}

/** @throws SaslError if the challenge is invalid */
export function answerChallenge(
  challenge: Uint8Array,
  service: SaslService,
  { username, password }: SaslCredentials,
  random: Random,
): ChallengeResponse {
  const directives = parseDirectives(challenge);
  const qops = (directives.get('qop') ?? 'auth').split(',').map((qop) => qop.trim());
  check(required(directives, 'algorithm') === 'md5-sess', 'the algorithm is not md5-sess');
  check(qops.includes('auth'), 'only qop=auth is supported');
  const exchange: Exchange = {
    username,
    password,
    realm: directives.get('realm') ?? '',
    nonce: required(directives, 'nonce'),
    cnonce: bytesToHex(random.bytes(NONCE_BYTES)),
    uri: digestUri(service),
    authzid: undefined,
  };
  const { realm, nonce, cnonce, uri } = exchange;
  return {
    token: encodeUtf8(
      `charset=utf-8,username=${quote(username)},realm=${quote(realm)},nonce=${quote(nonce)},nc=${NONCE_COUNT},cnonce="${cnonce}",digest-uri="${uri}",response=${proof(exchange, 'client')},qop=auth`,
    ),
    verifyServer: (token) => {
      const received = required(parseDirectives(token), 'rspauth');
      const isCorrect = equalInConstantTime(received, proof(exchange, 'server'));
      check(isCorrect, 'the server does not know the password');
    },
  };
}

const digestUri = ({ protocol, serverName }: SaslService): string => `${protocol}/${serverName}`;

function check(condition: boolean, problem: string): void {
  if (!condition) throw new SaslError(problem);
}

function required(directives: ReadonlyMap<string, string>, name: string): string {
  const value = directives.get(name);
  if (value === undefined) throw new SaslError(`the token has no ${name}`);
  return value;
}

/** The `response` of the client or the `rspauth` of the server (section 2.1.2.1). */
function proof(exchange: Exchange, side: 'client' | 'server'): string {
  const { username, realm, password, nonce, cnonce, uri, authzid } = exchange;
  const secret = md5(...[username, ':', realm, ':', password].map(encodeCredential));
  const suffix = authzid === undefined ? '' : `:${authzid}`;
  const a1 = bytesToHex(md5(secret, encodeUtf8(`:${nonce}:${cnonce}${suffix}`)));
  const a2 = bytesToHex(md5(encodeUtf8(`${side === 'client' ? 'AUTHENTICATE' : ''}:${uri}`)));
  return bytesToHex(md5(encodeUtf8(`${a1}:${nonce}:${NONCE_COUNT}:${cnonce}:auth:${a2}`)));
}

/** The RFC hashes a name or password as Latin-1 if it fits, and otherwise as UTF-8. */
function encodeCredential(text: string): Uint8Array {
  if (/[\u0100-\uffff]/.test(text)) return encodeUtf8(text);
  return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

function md5(...parts: readonly Uint8Array[]): Uint8Array {
  const hash = new Md5();
  for (const part of parts) hash.update(part);
  return hash.digest();
}

function equalInConstantTime(received: string, expected: string): boolean {
  let difference = received.length ^ expected.length;
  for (let at = 0; at < expected.length; at++) {
    difference |= received.charCodeAt(at) ^ expected.charCodeAt(at);
  }
  return difference === 0;
}
