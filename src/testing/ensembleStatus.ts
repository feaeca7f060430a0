/** Reads the state of a test ensemble: each server's status, who can reach whom, and who leads. */

import { epoch as asEpoch, sid as sidOf, zxid as asZxid, zxidToString } from '../core/wire/ids.ts';
import { canCommit, type QuorumRules } from '../events/model/index.ts';
import { majorityOf } from '../events/recording/index.ts';
import { type FaultState, getLinkDelayMs, getProcessState } from '../faults/faultState.ts';
import type { EnsembleMembers } from './ensembleMembers.ts';
import type { ServerStatus } from './serverStatus.ts';
import type { TestServer } from './testServer.ts';

interface Servers {
  readonly ids: readonly number[];
  readonly faults: FaultState;
  readonly members: EnsembleMembers;
  get(server: number): TestServer;
}

const DOWN = {
  state: 'LOOKING',
  leader: null,
  epoch: asEpoch(0),
  zxid: asZxid(0n),
  serving: false,
  readOnly: false,
} as const;

export function statusOf(servers: Servers, server: number): ServerStatus {
  const { host, stopReason } = servers.get(server);
  const instance = host.instance?.failpoints.isHalted === true ? null : host.instance;
  const { state, leader, epoch, zxid, serving, readOnly } = instance?.peer?.status() ?? DOWN;
  return {
    server,
    sid: server,
    running: instance !== null && stopReason === null,
    state,
    leader: leader === null ? null : Number(leader),
    epoch: Number(epoch),
    zxid: zxidToString(zxid),
    serving,
    readOnly: readOnly === true,
    frozen: getProcessState(servers.faults, server) === 'frozen',
    stopped: stopReason,
  };
}

/** The serving leader. One that has lost its quorum does not count, even before it notices. */
export function findLeader(servers: Servers): number | null {
  const running = servers.ids
    .map((server) => statusOf(servers, server))
    .filter((status) => status.running && !status.frozen);
  const rules: QuorumRules = {
    reaches: (one, other) => reachableFrom(servers, one).includes(other),
    isQuorum: (sids) => servers.members.verifier.containsQuorum(new Set(sids.map(sidOf))),
  };
  return running.find((status) => canCommit(status, running, rules))?.sid ?? null;
}

/** Returns `wanted` if they all serve under the leader, and null otherwise. An empty list means all that can reach it. */
export function findServing(servers: Servers, wanted: readonly number[]): readonly number[] | null {
  const leader = findLeader(servers);
  if (leader === null) return null;
  const reachable = reachableFrom(servers, leader);
  const asked = wanted.length > 0 ? wanted : reachable;
  const leaderEpoch = statusOf(servers, leader).epoch;
  const servesUnderLeader = (server: number): boolean => {
    const { serving, leader: theirs, epoch } = statusOf(servers, server);
    return reachable.includes(server) && serving && theirs === leader && epoch === leaderEpoch;
  };
  return asked.every(servesUnderLeader) ? asked : null;
}

const hasQuorum = (servers: Servers, server: number): boolean =>
  servers.members.verifier.containsQuorum(new Set(reachableFrom(servers, server).map(sidOf)));

/** The running servers that this one can reach, including itself. A frozen one reaches nobody. */
export function reachableFrom(servers: Servers, server: number): readonly number[] {
  const isActive = (one: number): boolean => {
    const { running, frozen } = statusOf(servers, one);
    return running && !frozen;
  };
  const delivers = (from: number, to: number): boolean =>
    getLinkDelayMs(servers.faults, from, to) !== Infinity;
  return servers.ids.filter(
    (other) =>
      isActive(server) && isActive(other) && delivers(server, other) && delivers(other, server),
  );
}

/** The end of a timeout's message: why there is no quorum, if so, and the state of each server. */
export function describeServers(servers: Servers): string {
  const states = servers.ids.map((server) => {
    const { running, state, serving, stopped } = statusOf(servers, server);
    const summary = running ? `${state}${serving ? ', serving' : ''}` : 'down';
    return `${server}: ${stopped ?? summary}`;
  });
  return `${explainMissingQuorum(servers)} (${states.join('; ')})`;
}

/** Returns an empty string if a server has a quorum. */
function explainMissingQuorum(servers: Servers): string {
  const running = servers.ids.filter((server) => statusOf(servers, server).running);
  if (running.some((server) => hasQuorum(servers, server))) return '';
  const groups = new Set(running.map((server) => reachableFrom(servers, server).join(', ')));
  const count = servers.members.current.voters.length;
  const needed = `${majorityOf(count)} of ${count} voters have to run and reach each other`;
  return `, but no group has a majority: ${needed}; the groups are ${[...groups].join(' | ') || 'none'}`;
}
