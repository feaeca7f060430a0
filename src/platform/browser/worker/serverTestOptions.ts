/** What a Playwright test changes in a tab's server. The test's process imports this type too, so it needs no DOM. */

import type { PeerConfig } from '../../../core/config/peerConfig.ts';
import type { ProbeTopic } from '../../../core/ports/probe.ts';

export interface ServerTestOptions {
  readonly settings: Partial<PeerConfig>;
  /** The topics whose events the test gets, without sampling. */
  readonly topics: readonly ProbeTopic[];
}
