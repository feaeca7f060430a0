/** The AdminServer's commands about the ensemble: its leader, members, observers and Zab state. */

import { ANY_IPV4_HOST, joinHostPort } from '../config/hostPort.ts';
import type { QuorumServer } from '../config/quorumServer.ts';
import { FollowerZooKeeperServer } from '../quorum/learner/followerZooKeeperServer.ts';
import { LeaderZooKeeperServer } from '../quorum/leader/leaderZooKeeperServer.ts';
import type { LearnerHandler } from '../quorum/leader/learnerHandler.ts';
import { QuorumPeer } from '../quorum/quorumPeer.ts';
import type { ZooKeeperServer } from '../server/zooKeeperServer.ts';
import { counterOf, epochOf, zxidToString } from '../wire/ids.ts';
import type { CommandContext, ReportCommand, Serving } from './command.ts';
import type { JsonObject } from './json.ts';

export const ENSEMBLE_COMMANDS: readonly ReportCommand[] = [
  { names: ['leader', 'lead'], run: leader },
  { names: ['voting_view'], run: votingView },
  {
    names: ['observers', 'obsr'],
    run({ server }) {
      const observers = observersOf(server);
      return { synced_observers: observers.length, observers: observers.map(observerInfo) };
    },
  },
  {
    names: ['observer_connection_stat_reset', 'orst'],
    run({ server }) {
      for (const observer of observersOf(server)) observer.stream.resetStats();
      return {};
    },
  },
];

function leader({ peer, server }: CommandContext): JsonObject {
  if (!(peer instanceof QuorumPeer) || server.mode === 'read-only') {
    return { error: 'server is not initialized' };
  }
  const { leader: leaderId, servers } = peer.status();
  const endpoints = servers.find(({ sid }) => sid === leaderId)?.endpoints ?? [];
  return {
    is_leader: server.mode === 'leader',
    leader_id: leaderId ?? -1,
    leader_ip: endpoints.map(({ host }) => host).join('|'),
  };
}

type PortName = 'quorumPort' | 'electionPort';

const addressesOf = ({ endpoints }: QuorumServer, port: PortName): readonly string[] =>
  endpoints.map((endpoint) => joinHostPort(endpoint.host, endpoint[port]));

function votingView({ peer, server }: CommandContext): JsonObject {
  const isMember = peer instanceof QuorumPeer && server.mode !== 'read-only';
  const voters = isMember ? [...peer.quorumVerifier().votingMembers.values()] : [];
  const describe = (voter: QuorumServer): JsonObject => ({
    server_addresses: addressesOf(voter, 'quorumPort'),
    election_addresses: addressesOf(voter, 'electionPort'),
    client_address: voter.clientAddress ?? '',
    learner_type: voter.type,
  });
  return {
    current_config: Object.fromEntries(voters.map((voter) => [String(voter.sid), describe(voter)])),
  };
}

const observersOf = (server: ZooKeeperServer): readonly LearnerHandler[] =>
  server instanceof LeaderZooKeeperServer || server instanceof FollowerZooKeeperServer
    ? [...server.observers]
    : [];

function observerInfo({ sid, stream, establishedMs, queuedCount }: LearnerHandler): JsonObject {
  const { connection, stats } = stream;
  return {
    remote_socket_address: connection === null ? '<null>' : `/${connection.remoteAddress}`,
    sid,
    established: establishedMs,
    queued_packets: queuedCount,
    queued_packets_size: connection?.bufferedBytes ?? 0,
    packets_received: stats.receivedCount,
    packets_sent: stats.sentCount,
    requests: stats.requestCount,
    last_zxid: stats.lastSentZxid,
  };
}

/** The `zabstate` command, which also answers while the server is not serving. */
export function zabState(serving: Serving | null): JsonObject {
  const outside = { voting: false, zabstate: '' };
  if (serving === null) return outside;
  const { peer, server } = serving;
  if (!(peer instanceof QuorumPeer) || server.mode === 'read-only') return outside;
  const { allMembers, votingMembers } = peer.quorumVerifier();
  const self = allMembers.get(peer.sid);
  const zxid = server.lastProcessedZxid;
  return {
    myid: peer.sid,
    is_leader: server.mode === 'leader',
    quorum_address: self === undefined ? null : multipleAddresses(self, 'quorumPort'),
    election_address: self === undefined ? null : multipleAddresses(self, 'electionPort'),
    client_address: self?.clientAddress ?? peer.config.clientAddress,
    voting: votingMembers.has(peer.sid),
    last_zxid: zxidToString(zxid),
    zab_epoch: epochOf(zxid),
    zab_counter: counterOf(zxid),
    zabstate: peer.zabState().toLowerCase(),
  };
}

/** The properties of ZooKeeper's `MultipleAddresses`. A server can reach its own addresses. */
function multipleAddresses(self: QuorumServer, port: PortName): JsonObject {
  const all = addressesOf(self, port);
  const first = all[0] ?? null;
  const ports = [...new Set(self.endpoints.map((endpoint) => endpoint[port]))];
  return {
    empty: false,
    all_addresses: all,
    wildcard_addresses: ports.map((number) => joinHostPort(ANY_IPV4_HOST, number)),
    all_ports: ports,
    all_host_strings: self.endpoints.map(({ host }) => host),
    reachable_address: first,
    all_reachable_addresses: all,
    all_reachable_addresses_or_all: all,
    reachable_or_one: first,
    one: first,
  };
}
