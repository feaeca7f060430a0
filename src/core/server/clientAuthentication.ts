/**
 * Authenticates clients with SASL, and refuses those that lack a required identity
 * (`ZooKeeperServer.processSasl`, `AuthenticationHelper`).
 */

import {
  type AuthConfig,
  hasClientSasl,
  jaasPasswords,
  requiredSchemes,
} from '../config/authConfig.ts';
import type { World } from '../ports/world.ts';
import { CLIENT_SERVICE, DigestMd5Server } from '../sasl/digestMd5.ts';
import { SaslError } from '../sasl/directives.ts';
import type { Id } from '../wire/dataRecords.ts';
import { ErrorCode } from '../wire/errorCodes.ts';
import { zxid } from '../wire/ids.ts';
import { type JuteReader, malformedRecordError } from '../wire/jute.ts';
import type { ServerCnxn } from './serverCnxn.ts';

const NO_ZXID = zxid(0n);

export class ClientAuthentication {
  readonly #config: AuthConfig;
  readonly #world: World;
  readonly #requiredSchemes: readonly string[];
  readonly #passwords: ReadonlyMap<string, string>;
  readonly #exchanges = new WeakMap<ServerCnxn, DigestMd5Server>();

  constructor(config: AuthConfig, world: World) {
    this.#config = config;
    this.#world = world;
    this.#requiredSchemes = requiredSchemes(config);
    const passwords = jaasPasswords(config, config.saslServerLoginContext);
    const { saslSuperPassword } = config;
    if (saslSuperPassword !== null && passwords.has('super'))
      passwords.set('super', saslSuperPassword);
    this.#passwords = passwords;
  }

  /** Whether one of the ids has a required scheme, or no scheme is required. */
  accepts(ids: readonly Id[]): boolean {
    const required = this.#requiredSchemes;
    return required.length === 0 || ids.some((id) => required.includes(id.scheme));
  }

  /** Whether the client may send requests. If not, answers the request and closes the connection. */
  admit(cnxn: ServerCnxn, xid: number): boolean {
    if (this.accepts(cnxn.authInfo)) return true;
    const required = this.#requiredSchemes;
    cnxn.sendReply(xid, NO_ZXID, ErrorCode.SessionClosedRequireSaslAuth, null);
    cnxn.closeAfterReplies('auth_failed', `it did not authenticate with ${required.join(' or ')}`);
    return false;
  }

  /** Answers a SASL request. Without a JAAS section, the reply has no token, as in ZooKeeper. */
  processSasl(cnxn: ServerCnxn, xid: number, request: JuteReader): void {
    const token = request.buffer();
    if (token === null) throw malformedRecordError('a SASL request needs a token');
    try {
      reply(cnxn, xid, hasClientSasl(this.#config) ? this.#evaluate(cnxn, token) : null);
    } catch (error) {
      if (!(error instanceof SaslError)) throw error;
      this.#refuse(cnxn, xid, error.message);
    }
  }

  #evaluate(cnxn: ServerCnxn, token: Uint8Array): Uint8Array {
    if (this.#config.fipsMode) throw new SaslError('fips-mode=true forbids DIGEST-MD5');
    const exchange =
      this.#exchanges.get(cnxn) ??
      new DigestMd5Server(CLIENT_SERVICE, this.#passwords, this.#world.random);
    this.#exchanges.set(cnxn, exchange);
    const answer = exchange.evaluate(token);
    const { user } = exchange;
    if (user === null) return answer;
    cnxn.addAuthInfo({ scheme: 'sasl', id: user });
    if (this.#config.saslSuperUsers.includes(user)) cnxn.addAuthInfo({ scheme: 'super', id: '' });
    return answer;
  }

  #refuse(cnxn: ServerCnxn, xid: number, cause: string): void {
    const isRequired = this.#requiredSchemes.includes('sasl');
    if (this.#config.allowSaslFailedClients && !isRequired) {
      const { probe } = this.#world;
      const message = `allowSaslFailedClients keeps a client at ${cnxn.hostAddress} whose SASL authentication failed: ${cause}`;
      if (probe.watches('peer')) probe.emit({ topic: 'peer', type: 'warning', message });
      return reply(cnxn, xid, null);
    }
    // Unlike other error replies, this one has a body. The Java client reads it regardless of the code.
    cnxn.sendRecord((writer) => {
      writer.int(xid);
      writer.long(NO_ZXID);
      writer.int(isRequired ? ErrorCode.SessionClosedRequireSaslAuth : ErrorCode.AuthFailed);
      writer.buffer(null);
    });
    cnxn.closeAfterReplies('auth_failed', `SASL authentication failed: ${cause}`);
  }
}

function reply(cnxn: ServerCnxn, xid: number, token: Uint8Array | null): void {
  cnxn.sendReply(xid, NO_ZXID, ErrorCode.Ok, (writer) => {
    writer.buffer(token);
  });
}
