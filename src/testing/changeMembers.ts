/** Changes the members of a test ensemble as an operator would: starts the new servers, reconfigures, and stops the old ones. */

import { ErrorCode, KeeperError } from '../core/wire/errorCodes.ts';
import { sid as sidOf } from '../core/wire/ids.ts';
import type { Members } from '../faults/membershipCommand.ts';
import type { EnsembleServers } from './ensembleServers.ts';
import { findLeader, reachableFrom } from './ensembleStatus.ts';

/** Resolves once the servers serve with the new members. */
export async function changeMembers(servers: EnsembleServers, after: Members): Promise<void> {
  servers.members.checkReconfigurable();
  const wanted = [...after.voters, ...after.observers];
  const joiners = wanted.filter((server) => !servers.ids.includes(server));
  const leavers = servers.ids.filter((server) => !wanted.includes(server));
  try {
    for (const server of joiners) await servers.startJoiner(server);
    await servers.waitForServing();
    await reconfigure(servers, after);
  } catch (error) {
    // The next leader may still commit the change, and needs the new servers for its quorum.
    if (error instanceof KeeperError && error.code === ErrorCode.ConnectionLoss) throw error;
    const { allMembers } = servers.members.verifier;
    const unused = joiners.filter((server) => !allMembers.has(sidOf(server)));
    await servers.discard(unused.filter((server) => servers.ids.includes(server)));
    throw error;
  }
  await servers.discard(leavers);
  await servers.waitForServing();
}

async function reconfigure(servers: EnsembleServers, after: Members): Promise<void> {
  const leader = await servers.waitForLeader();
  const client = await servers.connect(servers.clientAddress(leader), { maxReconnectPauseMs: 50 });
  let version: bigint;
  try {
    version = await servers.members.change(client, after);
  } finally {
    await client.close();
  }
  const isActive = (server: number): boolean => servers.configVersionOf(server) >= version;
  await servers.waiter.until({ what: 'the new configuration' }, () => {
    const current = findLeader(servers);
    return (current !== null && reachableFrom(servers, current).every(isActive)) || null;
  });
}
