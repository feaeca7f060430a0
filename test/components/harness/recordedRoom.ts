/**
 * A newcomer's visit to a real room of three tabs, as server 1 saw it through `window.tabkeeper`: the guide, and then
 * the demo's suggestions. Without a quorum, the znodes are those that were read last.
 */

import { commands } from 'vitest/browser';
import type { CachedTree } from '../../../src/client/recipes/cache.ts';
import type { ActiveFault } from '../../../src/core/ports/command.ts';
import { readFilm } from '../../../src/events/recording/film/film.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { type DemoSnapshot, readSnapshot } from '../../../src/room/demo/snapshot.ts';
import type { Member, RoomFault } from '../../../src/room/membership/admin.ts';
import { ClusterState } from '../../../src/ui/state/clusterState.svelte.ts';
import moments from '../recorded/room.json' with { type: 'json' };

export type MomentName = keyof typeof moments;

interface Moment {
  readonly members: readonly Member[];
  readonly faults: readonly RoomFault[];
  readonly snapshot: DemoSnapshot | null;
}

/** The visit has only partitions, crashes and a cut-off client. */
function toActive({ server, part }: RoomFault): ActiveFault {
  const [kind, subject = ''] = part.split(' ');
  if (kind === 'from') return { server, kind: 'partition', from: Number(subject) };
  return kind === 'session'
    ? { server, kind: 'cutOff', client: subject }
    : { server, kind: 'process', state: 'crashed' };
}

export function readMoment(name: MomentName): Moment {
  const { members, faults, znodes } = moments[name];
  const tree = znodes.map(([path, text, version, owner]) => {
    const data = new TextEncoder().encode(String(text));
    const stat = { version, ephemeralOwner: BigInt(owner ?? 0), dataLength: data.length };
    return [path, { data, stat }] as const;
  });
  return {
    members: members.map((member) => ({
      ...member,
      sid: sid(member.sid),
      kind: 'participant',
      isSelf: member.sid === 1,
      disk: member.presence === 'absent' ? 'none' : 'here',
      serving: member.state === 'LEADING' || member.state === 'FOLLOWING',
      zxid: null,
      loggedZxid: null,
      epoch: null,
      clientCount: 0,
      link: null,
    })) as Member[],
    faults: (faults as RoomFault[]).map((fault) => ({ ...fault, active: toActive(fault) })),
    snapshot: readSnapshot(new Map(tree) as unknown as CachedTree),
  };
}

/** The events of three real tabs (`tabFilms.ts`), until just before the first leader's tab closes. */
export async function readRecordedCluster(): Promise<ClusterState> {
  const packed = await commands.readFile(
    'test/unit/events/replay/recordings/survivor.jsonl.gz',
    'base64',
  );
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  const { self, membership, records } = readFilm(await new Response(stream).text());
  const lost = records.find(
    ({ event }) => event.type === 'state' && event.cause.kind === 'leaderLost',
  );
  const endMs = (lost?.timeMs ?? 0) - 100;
  const cluster = new ClusterState(self, membership, () => endMs);
  cluster.addEvents({
    sid: sid(0),
    records: records.filter(({ timeMs }) => timeMs < endMs),
    missedCount: 0,
  });
  return cluster;
}
