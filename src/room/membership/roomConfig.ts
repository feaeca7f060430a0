/** Builds the configuration of a room's server in code, since a page has no zoo.cfg and should not load its parser. */

import { parseQuorumVerifier } from '../../core/config/configText.ts';
import { makePeerConfig } from '../../core/config/makePeerConfig.ts';
import type { PeerConfig } from '../../core/config/peerConfig.ts';
import { generateDigest } from '../../core/tree/passwordDigest.ts';
import { sid } from '../../core/wire/ids.ts';
import { READ_ONLY_COMMANDS } from './readOnlyCommands.ts';

/**
 * Returns the configuration for one server. A single-server room uses a quorum of one instead of a standalone server,
 * so that it can have observers too.
 */
export function roomConfig(
  start: {
    readonly sid: number;
    readonly members: string;
    readonly readOnlyMode?: boolean | undefined;
    /** As `super:password`. Without it, nobody can reconfigure the room while this server leads. */
    readonly superCredentials?: string | undefined;
  },
  trustEmptyDisk: boolean,
): PeerConfig {
  return makePeerConfig({
    sid: sid(start.sid),
    quorumVerifier: parseQuorumVerifier(start.members),
    dataDir: '/data',
    tickTimeMs: 2_000,
    initLimit: 10,
    syncLimit: 5,
    standaloneEnabled: false,
    reconfigEnabled: true,
    restrictedReconfig: true,
    superDigest:
      start.superCredentials === undefined ? null : generateDigest(start.superCredentials),
    // Resend election notifications within seconds. ZooKeeper's default of one minute is too long when tabs and links
    // come and go.
    maxNotificationIntervalMs: 4_000,
    // No limit, since the page's own client and its tests share one address.
    maxClientCnxns: 0,
    fourLetterWordWhitelist: READ_ONLY_COMMANDS,
    readOnlyModeEnabled: start.readOnlyMode === true,
    localSessionsEnabled: start.readOnlyMode === true,
    snapRetainCount: 3,
    purgeIntervalHours: 1,
    // Lets users try every kind of znode.
    extendedTypesEnabled: true,
    // An empty disk that was never used belongs to a new server. Any other empty disk has lost its data.
    dbAutocreate: trustEmptyDisk,
  });
}
