/** The options of a test ensemble, and their validation. */

import {
  ArgumentError,
  checkOneOf,
  checkOptionNames,
  checkWholeNumber,
  listOptions,
} from '../client/optionChecks.ts';
import { intendedAuthKey } from '../core/config/authKeys.ts';
import { withDefaults } from '../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../core/config/peerConfig.ts';
import { intendedTlsKey } from '../core/config/tlsSettings.ts';
import type { RunningTest } from './runningTest.ts';
import type { ProbeTopic, ServerRecord } from '../core/ports/probe.ts';
import { checkTopics } from './shared/arguments.ts';

const MAX_SERVERS_COUNT = 99;
const LAST_PORT = 65_535;

/**
 * Server settings, by their names in the code (`tickTimeMs`, `snapCount`) rather than in `zoo.cfg`.
 */
export type ServerSettings = Omit<
  Partial<PeerConfig>,
  | 'sid'
  | 'quorumVerifier'
  | 'learnerType'
  | 'dataDir'
  | 'dataLogDir'
  | 'clientAddress'
  | 'ttlCheckIntervalMs'
  | 'maxLearnerLagMs'
>;

export interface EnsembleOptions {
  /** Number of voters (default 1, and 3 with `productionLike`). Servers are numbered 1, 2, ... */
  readonly servers?: number;
  /** Number of additional observers (default 0). They need at least two voters. */
  readonly observers?: number;
  /** The client port of server 1; the other servers count up from it (default 0: any free ports). */
  readonly clientPort?: number;
  /** The parent folder for the servers' data. Each server uses `server.<number>` in it (default: in memory). */
  readonly dataDir?: string;
  /**
   * Makes the ensemble like a production one (default false): the timing of ZooKeeper's sample configuration, its full
   * election, no four-letter word but `srvr`, and followers that lag a little. `tickTimeMs` and `settings` override it.
   */
  readonly productionLike?: boolean;
  /** The tick length (default 100 ms). The minimum session timeout is two ticks. */
  readonly tickTimeMs?: number;
  /** Any other server settings. */
  readonly settings?: ServerSettings;
  /** Timeout of `start` and of the methods that wait (default 30,000). */
  readonly timeoutMs?: number;
  /** Receives the events of the topics in `topics`, and always those of `peer`. */
  readonly onEvent?: (record: ServerRecord) => void;
  /** Topics to add to those of `onEvent` and `events()`, such as `packet` and `txn`. */
  readonly topics?: readonly ProbeTopic[];
  /**
   * The test context of Vitest or `node:test`. If the test fails or times out, its report and its recording are saved in
   * `tabkeeper-films`. An error in a watcher or listener of the ensemble's clients fails that test.
   */
  readonly test?: RunningTest;
  /** Include the first bytes of znode data in recordings, and short values in reports (default false). */
  readonly filmData?: boolean;
}

/** Refuses an unknown name, such as `zoo.cfg`'s `tickTime`. */
function checkSettings(settings: ServerSettings): void {
  const known = Object.keys(withDefaults({ sid: null, quorumVerifier: null, dataDir: '' }));
  const given = Object.entries<unknown>(settings).flatMap(([name, value]) => (value ? [name] : []));
  const tls = given.find(
    (name) => name === 'secureClientAddress' || intendedTlsKey(name) !== undefined,
  );
  if (tls !== undefined) {
    throw new ArgumentError(`${tls} is set, but a test ensemble has no TLS; use tabkeeper server`);
  }
  const auth = given.find((name) => !known.includes(name) && intendedAuthKey(name) !== undefined);
  if (auth !== undefined) {
    throw new ArgumentError(
      `settings has no option "${auth}"; see "In tests" in docs/authentication.md`,
    );
  }
  checkOptionNames('settings', settings, known);
}

/** A standalone server has no election, no follower and no epoch in its zxids. */
export const countVoters = ({ servers, productionLike }: EnsembleOptions): number =>
  servers === undefined ? (productionLike === true ? 3 : 1) : servers;

export function checkOptions(options: EnsembleOptions): void {
  checkOptionNames(
    'Ensemble.start',
    options,
    listOptions<EnsembleOptions>({
      servers: true,
      observers: true,
      clientPort: true,
      dataDir: true,
      productionLike: true,
      tickTimeMs: true,
      settings: true,
      timeoutMs: true,
      onEvent: true,
      topics: true,
      test: true,
      filmData: true,
    }),
  );
  const { observers = 0, clientPort = 0, settings = {}, topics = [] } = options;
  const servers = countVoters(options);
  checkOneOf('productionLike', [true, false], options.productionLike ?? false);
  checkSettings(settings);
  checkTopics(topics);
  checkWholeNumber('servers', servers, 1, MAX_SERVERS_COUNT);
  checkWholeNumber('observers', observers, 0, MAX_SERVERS_COUNT);
  if (observers > 0 && servers < 2 && settings.reconfigEnabled !== true) {
    throw new ArgumentError('observers need an ensemble to observe: ask for servers: 2 or more');
  }
  checkWholeNumber('clientPort', clientPort, 0, LAST_PORT + 1 - servers - observers);
}
