/** `tabkeeper/client` in Node: a ZooKeeper client over TCP, for Tabkeeper's servers and Apache ZooKeeper's. */

import {
  checkedOptions,
  CLIENT_OPTION_NAMES,
  type ClientOptions,
} from '../../client/clientOptions.ts';
import { waitForSession } from '../../client/connecting.ts';
import { parseConnectString } from '../../client/connectString.ts';
import { rebalance } from '../../client/rebalance.ts';
import { readOnlyOptions } from '../../client/readOnlyMode.ts';
import { type SaslCredentials, withSasl } from '../../client/saslNetwork.ts';
import { checkOptionNames, listOptions } from '../../client/optionChecks.ts';
import { CHANGE_SERVERS, ZooKeeper as Client } from '../../client/zooKeeper.ts';
import { reportListenerError } from './listenerErrors.ts';
import { nodeClock, nodeRandom } from './nodeClock.ts';
import { ResolvingNetwork } from './resolvingNetwork.ts';
import { clientSecurity } from './tls/clientSecurity.ts';
import type { TlsOptions } from './tls/tlsOptions.ts';

export * from '../../client/api.ts';
export type { SaslCredentials, TlsOptions };

const DEFAULT_CONNECT_TIMEOUT_MS = 15_000;

/** The options of a client in Node. */
export interface NodeClientOptions extends ClientOptions {
  /** Connects with TLS. `true` trusts Node's certificate authorities and sends no certificate (default false). */
  readonly tls?: boolean | TlsOptions;
  /** Authenticates with SASL DIGEST-MD5 on every connection, before any request is sent. */
  readonly sasl?: SaslCredentials;
}

export interface ConnectOptions extends NodeClientOptions {
  /** How long `connect` waits for a session (default 15,000). */
  readonly connectTimeoutMs?: number;
}

export class ZooKeeper extends Client {
  /**
   * Starts connecting at once, and retries until a server answers. `connected()` waits for that;
   * {@link connect} adds a timeout. `connectString` has ZooKeeper's form,
   * `host:port,host2:port2/chroot`. Throws if it is invalid.
   */
  constructor(connectString: string, options: NodeClientOptions = {}) {
    const { addresses, chroot } = parseConnectString(connectString);
    if (chroot !== '/' && options.chroot !== undefined) {
      throw new TypeError(
        `"${connectString}" names a chroot, and so does the option; keep one of them`,
      );
    }
    const { tls = false, sasl }: NodeClientOptions = checkedOptions(options);
    checkOptionNames(
      'the client',
      options,
      listOptions<ConnectOptions>({
        ...CLIENT_OPTION_NAMES,
        tls: true,
        sasl: true,
        connectTimeoutMs: true,
      }),
    );
    const network = new ResolvingNetwork(tls === false ? null : clientSecurity(tls));
    super(
      { clock: nodeClock, network: withSasl(network, sasl, nodeRandom), random: nodeRandom },
      {
        ...options,
        ...readOnlyOptions(options),
        addresses,
        resolver: network,
        chroot: options.chroot ?? chroot,
        reportError: (error) => reportListenerError(error, addresses),
      },
    );
  }

  /**
   * Replaces the list of servers, such as after a reconfiguration. Some clients then move, with their sessions, so that
   * the load stays even. A chroot in the string is ignored. Throws if the string is invalid.
   */
  updateServerList(connectString: string): void {
    const { addresses } = parseConnectString(connectString);
    this[CHANGE_SERVERS]((hosts) => rebalance(hosts, addresses, nodeRandom));
  }

  /** Same as {@link close}, for `await using zk = await connect(...)`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

/**
 * Returns a client with an open session. Rejects with a `KeeperError`: `ConnectionLoss` if there is no session in time,
 * `SessionExpired` if the session to resume has expired, `AuthFailed` if SASL fails or no server passes the TLS handshake.
 */
export async function connect(
  connectString: string,
  options: ConnectOptions = {},
): Promise<ZooKeeper> {
  const client = new ZooKeeper(connectString, options);
  const { connectTimeoutMs = DEFAULT_CONNECT_TIMEOUT_MS } = options;
  return waitForSession(client, nodeClock, connectTimeoutMs, connectString);
}
