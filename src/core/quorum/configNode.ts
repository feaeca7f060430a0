/** Converts between configurations and the bytes in `/zookeeper/config`, transactions and NEWLEADER. */

import { ConfigError } from '../config/configError.ts';
import { hasSameMembers, parseQuorumVerifier } from '../config/configText.ts';
import type { QuorumVerifier } from '../config/quorumVerifier.ts';
import type { Request } from '../server/request.ts';
import type { ZKDatabase } from '../storage/zkDatabase.ts';
import { CONFIG_NODE } from '../tree/paths.ts';
import { zxid } from '../wire/ids.ts';
import { malformedRecordError } from '../wire/jute.ts';
import { OpCode } from '../wire/opCodes.ts';
import { decodeUtf8, encodeUtf8 } from '../wire/utf8.ts';
import { isReconfigured, type DynamicConfig } from './dynamicConfig.ts';

/** The node's version, as in ZooKeeper. */
const CONFIG_DATA_VERSION = -1;
/**
 * The node's mtime. ZooKeeper uses each server's start time; here it is the same on all servers.
 */
const CONFIG_TIME_MS = 0;

/**
 * Writes this server's configuration to `/zookeeper/config`. The initial configuration comes from
 * no transaction, and neither does one that is learned in an election, so each server writes it
 * locally (`ZKDatabase.initConfigInZKDatabase`).
 */
export function initConfigInZKDatabase(db: ZKDatabase, verifier: QuorumVerifier): void {
  db.tree.addConfigNode();
  // The reconfiguration's own transaction may have written it already. Restored data can have another one at that zxid.
  const node = db.tree.getNode(CONFIG_NODE);
  const isWritten = isReconfigured(verifier) && node?.mzxid === verifier.version;
  if (isWritten && listsMembersOf(node.data, verifier)) return;
  const text = encodeConfig(verifier);
  db.tree.setData(CONFIG_NODE, text, CONFIG_DATA_VERSION, zxid(verifier.version), CONFIG_TIME_MS);
}

function listsMembersOf(bytes: Uint8Array | null, verifier: QuorumVerifier): boolean {
  try {
    return bytes !== null && hasSameMembers(parseQuorumVerifier(decodeUtf8(bytes)), verifier);
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}

export const encodeConfig = (verifier: QuorumVerifier): Uint8Array =>
  encodeUtf8(verifier.toString());

/** Throws JuteError, which closes the connection that the bytes came from. */
export function decodeConfig(bytes: Uint8Array | null): QuorumVerifier {
  try {
    return parseQuorumVerifier(bytes === null ? '' : decodeUtf8(bytes));
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw malformedRecordError(`the leader's configuration cannot be read: ${error.message}`);
  }
}

/** The configuration that a transaction proposes, or null if it is not a reconfiguration. */
export const proposedConfig = ({ txn }: Request): QuorumVerifier | null =>
  txn?.type === OpCode.reconfig ? decodeConfig(txn.data) : null;

/** Call before a learner logs a transaction that arrived after NEWLEADER. */
export function saveProposedConfig(configs: DynamicConfig, request: Request): void {
  const config = configs.isEnabled ? proposedConfig(request) : null;
  if (config !== null) configs.propose(config);
}
