/** The diagram draws the connections that are open, from the server that opened each. */

import { assert, expect, it } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { buildReplay } from '../../../../../src/events/narration/replay/buildReplay.ts';
import { EnsemblePicture } from '../../../../../src/events/model/servers/ensemblePicture.ts';
import { boxAt, crosses, overlaps } from '../../../../../src/ui/views/cluster/geometry.ts';
import { placePill } from '../../../../../src/ui/views/cluster/labelLayout.ts';
import { layOut } from '../../../../../src/ui/views/cluster/layout.ts';
import { describeCarriers, drawnLinks } from '../../../../../src/ui/views/cluster/peerLinks.ts';
import {
  findMessageCourse,
  hasRoomForStrands,
  layOutStrands,
  placeStrandLabels,
  requestPortLabels,
} from '../../../../../src/ui/views/cluster/strands.ts';
import { momentAt, playRun } from '../../../events/labRun.ts';

const timeline = playRun(['@500 crash 3', '@1500 start 3'], { untilMs: 2_500 });

function draw(atMs: number, width = 54, run = timeline, selectedSids: readonly number[] = []) {
  const moment = momentAt(run, atMs);
  const { servers, area } = layOut({
    area: { width, height: 26 },
    voters: moment.membership.allVoters,
    observers: [],
    lineCount: 1,
    clients: [],
    corner: { width: 0, height: 0 },
  });
  const links = drawnLinks(
    servers,
    { ...moment, selectedSids, faults: [], directionOf: () => 'open' },
    hasRoomForStrands(servers, area),
  );
  return { servers, links, strands: layOutStrands(links), space: { area, obstacles: servers } };
}

it.each([
  [400, '2>1 3>1 3>2', '1>3 2>3'],
  [1_400, '2>1', '1>2'],
  [2_400, '2>1 3>1 3>2', '1>2 3>2'],
])('at %i ms, the election strands are %s and the quorum strands %s', (atMs, ...expected) => {
  const { strands } = draw(atMs);
  const list = (port: string): string =>
    strands
      .filter(({ kind }) => kind === port)
      .map(({ opener, acceptor }) => `${opener}>${acceptor}`)
      .join(' ');
  expect(['election', 'quorum'].map(list)).toEqual(expected);
});

it('a replay has the quorum connection only once the follower has opened it', () => {
  const { steps } = buildReplay(timeline, { kind: 'election', fromMs: 500 });
  const portsAt = (kind: string) =>
    steps
      .find((step) => step.kind === kind)
      ?.connections.get('1,2')
      ?.map(({ port }) => port);
  expect(['vote', 'epoch'].map(portsAt)).toEqual([['election'], ['election', 'quorum']]);
});

it('each message travels on the strand of its port, in both directions', () => {
  const { servers, links, strands, space } = draw(400);
  const rows = timeline.rows
    .filter((row) => row.type === 'message')
    .filter(({ atMs }) => atMs < 400);
  expect(rows.length).toBeGreaterThan(20);
  for (const row of rows) {
    const [from, to] = [servers[row.from - 1], servers[row.to - 1]];
    assert(from && to);
    const pill = placePill({ from, to, labels: [], ...findMessageCourse(row, links) }, 0.5, space);
    assert(pill);
    const under = strands.filter(({ path }) =>
      crosses(path, boxAt(pill, { width: 0.1, height: 0.1 })),
    );
    expect(under.map(({ kind }) => kind)).toEqual([row.kind === 'vote' ? 'election' : 'quorum']);
  }
});

it.each([3, 5])(
  'each kind of strand is labelled once among %i servers, clear of them',
  (voterCount) => {
    const { servers, links, strands, space } = draw(
      400,
      54,
      playRun([], { voterCount, untilMs: 400 }),
      [2],
    );
    const labels = placeStrandLabels(requestPortLabels(strands), links, space);
    expect(labels.map(({ kind }) => kind)).toEqual(['election', 'quorum']);
    expect(labels.filter((label) => servers.some((box) => overlaps(box, label)))).toEqual([]);
  },
);

it('a phone and seven servers keep single lines', () => {
  expect(draw(400, 23).strands).toEqual([]);
  expect(draw(400, 54, playRun([], { voterCount: 7, untilMs: 400 })).strands).toEqual([]);
});

it('names only what carries a working link', () => {
  const picture = new EnsemblePicture(1);
  const { servers } = momentAt(timeline, 400);
  const after = (
    peer: number,
    via: 'webrtc' | 'broadcast' | null,
    state: 'up' | 'down' = 'up',
  ): string => {
    const event = {
      topic: 'room',
      type: 'link',
      peer: sid(peer),
      state,
      via,
      relayed: via === null,
      reason: '',
    } as const;
    picture.read({ sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 0, event });
    return describeCarriers({ picture, servers });
  };
  expect(after(2, 'broadcast')).toBe('Carried by a BroadcastChannel');
  expect(after(2, 'webrtc')).toBe('Carried by WebRTC data channels');
  expect(after(3, null)).toBe('Carried by WebRTC data channels and the relay');
  expect(after(2, 'webrtc', 'down')).toBe('Carried by the relay');
});

it('five voters have election strands only while they vote, or for the selected one', () => {
  const run = playRun(['@500 crash 5'], { voterCount: 5, untilMs: 1_500 });
  const listElection = (atMs: number, selected: readonly number[] = []) =>
    draw(atMs, 54, run, selected)
      .strands.filter(({ kind }) => kind === 'election')
      .map(({ opener, acceptor }) => `${opener}>${acceptor}`);
  expect(listElection(400)).toEqual([]);
  expect(listElection(400, [2])).toEqual(['2>1', '3>2', '4>2', '5>2']);
  const lastVote = run.explained.findLast(({ record }) => record.event.type === 'roundStarted');
  expect(listElection(lastVote?.atMs ?? 0)).toHaveLength(6);
  // Null is the plain line, and an empty list the faint one of "no connection".
  const counts = draw(400, 54, run).links.map(({ connections }) => connections?.length ?? null);
  expect(counts.filter((count) => count === 1)).toHaveLength(4);
  expect(counts.filter((count) => count === null)).toHaveLength(6);
});
