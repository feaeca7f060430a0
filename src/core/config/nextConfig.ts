/**
 * Computes the configuration that a `reconfig` request asks for (`PrepRequestProcessor`, case
 * `reconfig`). The leader checks the rest: whether it can commit that configuration now.
 */

import type { Address } from '../ports/network.ts';
import type { ReconfigRequest } from '../wire/clientRequests.ts';
import { ErrorCode, refusal } from '../wire/errorCodes.ts';
import { sid as sidOf, type Sid } from '../wire/ids.ts';
import { ConfigError } from './configError.ts';
import { parseQuorumVerifier, withVersion } from './configText.ts';
import type { PeerConfig } from './peerConfig.ts';
import { QuorumMaj } from './quorumMaj.ts';
import { parseQuorumServer, type QuorumServer } from './quorumServer.ts';
import type { QuorumVerifier } from './quorumVerifier.ts';
import { addsSessionIdClash } from './serverIds.ts';

type Settings = Pick<PeerConfig, 'standaloneEnabled' | 'multiAddressEnabled'>;

/**
 * `version` is the zxid of the request.
 * @throws KeeperError BadArguments, or MarshallingError for a server id that is not a number
 */
export function nextConfig(
  current: QuorumVerifier,
  request: ReconfigRequest,
  version: bigint,
  { standaloneEnabled, multiAddressEnabled }: Settings,
): QuorumVerifier {
  const next = parseChange(current, request, version);
  // With `standaloneEnabled`, a lone voter would restart as a standalone server.
  const hasEnoughVoters = next.votingMembers.size >= (standaloneEnabled ? 2 : 1);
  const hasAddressLists = [...next.allMembers.values()].some((one) => one.endpoints.length > 1);
  if (!hasEnoughVoters || (hasAddressLists && !multiAddressEnabled)) throw badArguments();
  if (addsSessionIdClash([...current.allMembers.keys()], [...next.allMembers.keys()]))
    throw badArguments();
  return next;
}

function parseChange(
  current: QuorumVerifier,
  request: ReconfigRequest,
  version: bigint,
): QuorumVerifier {
  try {
    const members =
      request.newMembers === null
        ? applyIncrement(current, request)
        : parseQuorumVerifier(request.newMembers.replaceAll(',', '\n'));
    // Every server parses the text again, so a change that cannot be read back is refused here.
    return withVersion(members, version);
  } catch (error) {
    throw error instanceof ConfigError ? badArguments() : error;
  }
}

function applyIncrement(current: QuorumVerifier, request: ReconfigRequest): QuorumVerifier {
  // An increment cannot say which group a server belongs to.
  if (!(current instanceof QuorumMaj)) throw badArguments();
  const servers = new Map(current.allMembers);
  for (const leaving of split(request.leavingServers, ',')) servers.delete(parseSid(leaving));
  for (const line of split(request.joiningServers, ',')) {
    const joiner = parseJoiner(line);
    servers.delete(joiner.sid);
    const taken = new Set([...servers.values()].flatMap(routableAddresses));
    if (routableAddresses(joiner).some((address) => taken.has(address))) throw badArguments();
    servers.set(joiner.sid, joiner);
  }
  return new QuorumMaj(servers.values());
}

/** Parses `server.4=host:2888:3888;2181`. As in ZooKeeper, `server.` is optional, and a plain or a secure client port is required. */
function parseJoiner(line: string): QuorumServer {
  const [key, value, ...extra] = split(line, '=');
  if (key === undefined || value === undefined || extra.length > 0) throw badArguments();
  const server = parseQuorumServer(parseSid(key.slice(key.lastIndexOf('.') + 1)), value, null);
  if (server.clientAddress === null && server.secureClientAddress === null) throw badArguments();
  return server;
}

function parseSid(text: string): Sid {
  if (!/^[+-]?\d{1,18}$/.test(text)) throw refusal(ErrorCode.MarshallingError);
  return sidOf(BigInt(text));
}

/** The addresses that two servers must not share. Loopback and wildcard addresses may be on different machines. */
function routableAddresses(server: QuorumServer): readonly Address[] {
  const { quorumAddress, electionAddresses, clientAddress, secureClientAddress } = server;
  return [
    quorumAddress,
    ...electionAddresses,
    ...[clientAddress, secureClientAddress].filter((address) => address !== null),
  ].filter((address) => !/^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[[0:]+1?\]):\d+$/.test(address));
}

const split = (text: string | null, separator: string): readonly string[] =>
  (text ?? '')
    .split(separator)
    .map((part) => part.trim())
    .filter((part) => part !== '');

const badArguments = (): Error => refusal(ErrorCode.BadArguments);
