/** A server's TLS identity for clients or for other servers, and the handshakes that use it. */

import type { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { isIP, type Socket } from 'node:net';
import {
  createSecureContext,
  createServer,
  type SecureContext,
  type Server,
  type TlsOptions,
  type TLSSocket,
} from 'node:tls';
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../../core/base/assert.ts';
import { errorMessage } from '../../../core/base/errors.ts';
import { ConfigError } from '../../../core/config/configError.ts';
import type { Stores, TlsEndpointSettings } from '../../../core/config/tlsSettings.ts';
import { remoteIpOf } from '../tcpConnection.ts';
import { contextOptions } from './contextOptions.ts';
import { dialTls } from './dialTls.ts';
import type { SecuredSocket } from './handshakeConnection.ts';
import { verifyHost } from './hostVerification.ts';
import { loadKeyStore, loadTrustStore } from './stores.ts';
import { subjectName } from './subjectName.ts';
import { certificateError, explainTlsError, NO_CERTIFICATE } from './tlsErrors.ts';

const MAX_IDLE_SERVER_COUNT = 16;

/** The loaded stores. */
interface Credentials {
  readonly context: SecureContext;
  readonly serverOptions: TlsOptions;
  /** The trust store's certificates that belong to a host or a user rather than to a CA. */
  readonly pinned: readonly X509Certificate[];
  /**
   * A `tls.Server` does not say which socket a failed handshake belongs to, so each handles one at
   * a time. They never listen, and are reused because creating one parses the key again.
   */
  readonly idleServers: Server[];
}

export class TlsEndpoint {
  readonly settings: TlsEndpointSettings;
  readonly #accepting: () => Credentials;
  readonly #dialling: (() => Credentials) | null;

  /** @throws ConfigError if a store cannot be loaded */
  constructor(settings: TlsEndpointSettings, warn: (message: string) => void) {
    this.settings = settings;
    const { accepting, dialling } = settings;
    this.#accepting = trackCredentials(settings, accepting, warn);
    this.#dialling = isDeepStrictEqual(dialling, accepting)
      ? this.#accepting
      : dialling && trackCredentials(settings, dialling, warn);
  }

  /** Performs the handshake on an accepted socket, and checks the client's certificate. */
  async accept(socket: Socket): Promise<SecuredSocket> {
    const { clientAuth, verifiesClientHost, allowsReverseDns } = this.settings;
    const ip = remoteIpOf(socket);
    const credentials = this.#accepting();
    const secured = await acceptTls(socket, credentials);
    const certificate = secured.getPeerX509Certificate();
    if (certificate === undefined) {
      if (clientAuth === 'need') throw new Error(NO_CERTIFICATE);
      return { socket: secured };
    }
    checkTrusted(secured, certificate, credentials);
    if (verifiesClientHost) await verifyHost(certificate, { ip, name: null }, allowsReverseDns);
    return { socket: secured, certificateSubject: subjectName(certificate) };
  }

  /** Performs the handshake on a socket that is connected to `host`, and checks its certificate. */
  async connect(socket: Socket, host: string): Promise<SecuredSocket> {
    const { verifiesServerHost, allowsReverseDns } = this.settings;
    const remote = { ip: remoteIpOf(socket), name: isIP(host) === 0 ? host : null };
    assert(this.#dialling !== null, 'only the endpoint for other servers opens connections');
    const credentials = this.#dialling();
    // The checks below replace Node's, which differ from ZooKeeper's.
    const secured = await dialTls(socket, host, {
      secureContext: credentials.context,
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    });
    const certificate = secured.getPeerX509Certificate();
    if (certificate === undefined) throw new Error(NO_CERTIFICATE);
    checkTrusted(secured, certificate, credentials);
    if (verifiesServerHost) await verifyHost(certificate, remote, allowsReverseDns);
    return { socket: secured };
  }
}

/**
 * Loads the stores, and returns a function that gives their current contents.
 * @throws ConfigError
 */
function trackCredentials(
  settings: TlsEndpointSettings,
  stores: Stores,
  warn: (message: string) => void,
): () => Credentials {
  let loadedVersion = filesVersion(stores);
  let credentials = loadCredentials(settings, stores, warn);
  return () => {
    if (!settings.reloadsStores) return credentials;
    const version = filesVersion(stores);
    if (version === loadedVersion) return credentials;
    loadedVersion = version;
    try {
      credentials = loadCredentials(settings, stores, warn);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      warn(`Cannot reload the certificates, so the previous ones stay in use: ${error.message}`);
    }
    return credentials;
  };
}

function loadCredentials(
  settings: TlsEndpointSettings,
  stores: Stores,
  warn: (message: string) => void,
): Credentials {
  const { name, location } = stores.keyStore;
  const keyStore = loadKeyStore(stores.keyStore);
  const trusted = stores.trustStore === null ? [] : loadTrustStore(stores.trustStore);
  const [own] = keyStore.chain;
  const problem = validityProblem(own);
  if (problem !== null) {
    const { message } = certificateError(problem);
    warn(
      `${name}.location=${location}: ${message} (valid from ${own.validFrom} to ${own.validTo})`,
    );
  }
  const options = contextOptions(settings, keyStore, trusted);
  const pinned = trusted.filter(({ ca }) => !ca);
  const serverOptions = {
    ...options,
    requestCert: settings.clientAuth !== 'none',
    // If set, a client without a certificate gets an alert that says so. It would also reject
    // pinned certificates.
    rejectUnauthorized: settings.clientAuth === 'need' && pinned.length === 0,
  };
  try {
    return { context: createSecureContext(options), serverOptions, pinned, idleServers: [] };
  } catch (error) {
    const reason = errorMessage(error);
    throw new ConfigError(null, `${name}.location=${location}: TLS cannot use this key: ${reason}`);
  }
}

function acceptTls(
  socket: Socket,
  { serverOptions, idleServers }: Credentials,
): Promise<TLSSocket> {
  const server = idleServers.pop() ?? createServer(serverOptions);
  return new Promise((resolve, reject) => {
    server.once('tlsClientError', (error, secured) => {
      const { authorizationError } = secured;
      reject(authorizationError ? certificateError(authorizationError) : explainTlsError(error));
    });
    server.once('secureConnection', (secured) => {
      secured.on('error', () => secured.destroy());
      secured.allowHalfOpen = true;
      server.removeAllListeners('tlsClientError');
      if (idleServers.length < MAX_IDLE_SERVER_COUNT) idleServers.push(server);
      resolve(secured);
    });
    // Otherwise a peer that gives up during the handshake would go unnoticed.
    socket.allowHalfOpen = false;
    server.emit('connection', socket);
  });
}

/** Java also trusts a certificate that is itself in the trust store, whoever signed it. */
function checkTrusted(
  { authorized, authorizationError }: TLSSocket,
  certificate: X509Certificate,
  { pinned }: Credentials,
): void {
  if (authorized) return;
  const isPinned = pinned.some(({ raw }) => raw.equals(certificate.raw));
  if (!isPinned) throw certificateError(authorizationError);
  const problem = validityProblem(certificate);
  if (problem !== null) throw certificateError(problem);
}

/** Returns OpenSSL's error code if the certificate is not valid now. */
function validityProblem({ validFrom, validTo }: X509Certificate): string | null {
  if (Date.now() > Date.parse(validTo)) return 'CERT_HAS_EXPIRED';
  return Date.now() < Date.parse(validFrom) ? 'CERT_NOT_YET_VALID' : null;
}

/** A text that changes when a store or a password file is modified or replaced. */
function filesVersion({ keyStore, trustStore }: Stores): string {
  const files = [keyStore, trustStore].flatMap((store) => [store?.location, store?.passwordPath]);
  return files.map((file) => (typeof file === 'string' ? fileVersion(file) : '')).join();
}

function fileVersion(file: string): string {
  try {
    const { ino, size, ctimeMs } = statSync(file);
    return `${ino} ${size} ${ctimeMs}`;
  } catch (error) {
    // Loading the file reports the error.
    return errorMessage(error);
  }
}
