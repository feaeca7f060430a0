/** The settings with which rooms, test ensembles and `tabkeeper server` run, for simulated servers. */

import { parseQuorumVerifier } from '../../../src/core/config/configText.ts';
import type { PeerConfig } from '../../../src/core/config/peerConfig.ts';
import { serverLine } from '../../../src/platform/sim/members.ts';
import { roomConfig } from '../../../src/room/membership/roomConfig.ts';
import { buildTestPeerConfig } from '../../../src/testing/ensembleConfig.ts';

const MEMBERS = [1, 2, 3].map((sid) => serverLine(sid, 'participant')).join('\n');
const OWN_KEYS = ['sid', 'quorumVerifier', 'learnerType', 'clientAddress'];

/** Leaves out what differs between the servers of an ensemble. */
const sharedSettings = (config: PeerConfig): Partial<PeerConfig> =>
  Object.fromEntries(Object.entries(config).filter(([key]) => !OWN_KEYS.includes(key)));

export const RECOVERY_SETTINGS = {
  room: sharedSettings(roomConfig({ sid: 1, members: MEMBERS }, true)),
  'test ensemble': sharedSettings(buildTestPeerConfig({}, 1, parseQuorumVerifier(MEMBERS))),
  // ZooKeeper's zoo_sample.cfg, and otherwise the defaults.
  'tabkeeper server': { tickTimeMs: 2_000, initLimit: 10, syncLimit: 5 },
} as const satisfies Record<string, Partial<PeerConfig>>;
