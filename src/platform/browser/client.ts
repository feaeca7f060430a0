/**
 * `tabkeeper/client` in a browser: a ZooKeeper client for the server of a Tabkeeper tab whose window this page can
 * reach.
 */

import { checkOptionNames, listOptions } from '../../client/optionChecks.ts';
import { CLIENT_OPTION_NAMES, type ClientOptions } from '../../client/clientOptions.ts';
import { waitForSession } from '../../client/connecting.ts';
import { readOnlyOptions } from '../../client/readOnlyMode.ts';
import { ZooKeeper as Client } from '../../client/zooKeeper.ts';
import { ErrorCode, KeeperError } from '../../core/wire/errorCodes.ts';
import { TabNetwork, type TabWindow } from './guest/tabNetwork.ts';
import { CryptoRandom, WorkerClock } from './worker/workerWorld.ts';

export * from '../../client/api.ts';
export type { TabWindow } from './guest/tabNetwork.ts';

/** Long enough for a user to answer the consent dialog. */
const DEFAULT_CONNECT_TIMEOUT_MS = 60_000;

export interface TabClientOptions extends ClientOptions {
  /** The origin of the tab's page, such as `http://127.0.0.1:8080`. Pages of other origins receive nothing. */
  readonly origin: string;
}

export interface ConnectToTabOptions extends TabClientOptions {
  /** Timeout for establishing a session, including the wait for the user's consent (default 60,000). */
  readonly connectTimeoutMs?: number;
}

/** Shared with {@link connectToTab} without becoming a public member of the client. */
const networks = new WeakMap<Client, TabNetwork>();

export class ZooKeeper extends Client {
  /**
   * Starts connecting at once, and retries until the tab's server answers. `connected()` waits for that;
   * {@link connectToTab} adds a timeout. Throws if the window or the origin is missing.
   */
  constructor(tab: TabWindow, options: TabClientOptions) {
    const { origin } = checked(tab, options);
    checkOptionNames(
      'the client',
      options,
      listOptions<ConnectToTabOptions>({
        ...CLIENT_OPTION_NAMES,
        origin: true,
        connectTimeoutMs: true,
      }),
    );
    const clock = new WorkerClock();
    const network = new TabNetwork(tab, origin, clock, () => void this.close());
    super(
      { clock, network, random: new CryptoRandom() },
      { ...options, ...readOnlyOptions(options), addresses: [origin] },
    );
    networks.set(this, network);
  }

  /**
   * Resolves when the session is open and connected. Rejects if that can no longer happen, with `NoAuth` if the tab
   * refused.
   */
  override async connected(options: { readonly timeout?: number } = {}): Promise<void> {
    try {
      await super.connected(options);
    } catch (error) {
      const refusal = networks.get(this)?.refusal ?? null;
      throw refusal === null ? error : new KeeperError(ErrorCode.NoAuth, null, refusal);
    }
  }
}

/**
 * Returns a client with an open session on a tab's server. `tab` is an iframe's `contentWindow`, the result of
 * `window.open`, or `window.opener`. Pages of the tab's own origin are admitted at once; others need the user's
 * consent. Rejects with a `KeeperError`: `NoAuth` if the tab refused, `ConnectionLoss` if there is no session in time,
 * `SessionExpired` if the session to resume has expired.
 */
export async function connectToTab(
  tab: TabWindow,
  options: ConnectToTabOptions,
): Promise<ZooKeeper> {
  const client = new ZooKeeper(tab, options);
  const { connectTimeoutMs = DEFAULT_CONNECT_TIMEOUT_MS, origin } = options;
  const network = networks.get(client);
  const explain = network?.describeWait.bind(network);
  return waitForSession(
    client,
    new WorkerClock(),
    connectTimeoutMs,
    `the tab at ${origin}`,
    explain,
  );
}

/** Validates the arguments. `tab` is null for a detached iframe, or if the browser blocked `window.open`. */
function checked(
  tab: TabWindow | null | undefined,
  options: Partial<TabClientOptions> | undefined,
): TabClientOptions {
  if (typeof tab?.postMessage !== 'function') {
    throw new Error(
      "the tab is missing: pass an iframe's contentWindow, the result of window.open (null if the browser blocked it), or window.opener",
    );
  }
  const origin = options?.origin;
  if (origin !== undefined) return { ...options, origin };
  throw new Error(
    "the option origin is missing: pass the origin of the tab's page, such as http://127.0.0.1:8080",
  );
}
