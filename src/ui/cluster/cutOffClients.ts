/** The pills of the sessions that a room's `cut` fault keeps from all servers, until they expire. */

import { tryParseSessionId } from '../../faults/sessionNames.ts';
import type { ClusterState } from '../state/clusterState.svelte.ts';
import type { ClientMark } from './types.ts';

export function markCutOffClients(cluster: ClusterState): readonly ClientMark[] {
  const names = cluster.picture.faults.flatMap((fault) =>
    fault.kind === 'cutOff' ? fault.client : [],
  );
  return [...new Set(names)].flatMap((name) => {
    const id = tryParseSessionId(name);
    const timeout = id === null ? undefined : cluster.sessionTimeout(id);
    if (id === null || timeout === undefined) return [];
    // The top byte of a session's id is the server that created it.
    const server = Number(BigInt.asUintN(8, id >> 56n));
    return {
      id: name,
      label: 'Client',
      server,
      isConnected: false,
      status: 'cut off',
      isFailed: true,
      timeout,
      messages: [],
    };
  });
}
