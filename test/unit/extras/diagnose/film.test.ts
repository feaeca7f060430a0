/** The replay of a recorded incident, built from the servers' logs alone. */

import { openAsBlob, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { IncidentHost } from '../../../../src/extras/diagnose/incidentHost.ts';
import { Membership } from '../../../../src/events/recording/membership.ts';
import type { LoggedBatch } from '../../../../src/extras/diagnose/incident.ts';
import { Timeline } from '../../../../src/events/model/timeline/timeline.ts';
import sample from '../../../../src/entries/inspector/samples/incident.json' with { type: 'json' };
import { wordExplanation } from '../../../../src/events/narration/sentences/explanationText.ts';

interface Stage {
  readonly timeline: Timeline;
  readonly host: IncidentHost;
  readonly film: readonly LoggedBatch[];
}

async function stageOf(recording: string): Promise<Stage> {
  const folder = join(import.meta.dirname, 'incidents', recording);
  const files = readdirSync(folder).map(async (path) => ({
    path,
    content: await openAsBlob(join(folder, path)),
  }));
  const host = new IncidentHost();
  const { film, voterCount } = await host.read(await Promise.all(files), () => {});
  const timeline = new Timeline({ self: 1, membership: Membership.ofCount(voterCount ?? 0) });
  for (const batch of film) timeline.add(batch);
  return { timeline, host, film };
}

const turnsIn = (timeline: Timeline): readonly string[] =>
  timeline.explained.flatMap(({ why }) =>
    why?.weight === 'turn' ? wordExplanation(why).sentence : [],
  );

test('the replay shows overlapping restarts until a quorum is back', async () => {
  const { timeline } = await stageOf('overlapping-restarts');
  const turns = turnsIn(timeline);
  const gone = turns.findIndex((turn) => turn.startsWith('Server 1 stopped:'));
  expect(turns.slice(gone, gone + 10)).toEqual([
    'Server 1 stopped: its log has no further lines until the restart.',
    'Server 2 stopped: its log has no further lines until the restart.',
    'Server 3 stopped serving clients: it lost its quorum and stepped down.',
    'Server 1 was started.',
    'Server 2 was started.',
    'Server 1 started and began looking for a leader.',
    'Server 1 became a follower of server 3.',
    'Server 3 won the election with the votes of servers 1 and 3.',
    'Server 3 became the leader of epoch 2, with a quorum in sync.',
    'Server 3 started serving clients.',
  ]);
  const end = timeline.pictureAt(timeline.span?.toMs ?? 0);
  expect([...end.servers].map(([sid, { state, epoch }]) => [sid, state, epoch]).sort()).toEqual([
    [1, 'FOLLOWING', 2n],
    [2, 'FOLLOWING', 2n],
    [3, 'LEADING', 2n],
  ]);
});

test('the replay includes a pause, although no log line mentions it', async () => {
  const { timeline } = await stageOf('paused-process');
  expect(turnsIn(timeline)).toContain(
    'Server 3 went silent. Diagnosis: Server 3 was paused for 12 s.',
  );
});

test.each([
  ['paused-process', ['logged']],
  ['overlapping-restarts', ['stopped', 'stopped']],
])('in %s, events that no line reports are marked as inferred', async (recording, types) => {
  const { film } = await stageOf(recording);
  const inferred = film.flatMap(({ records }) => records.filter(({ isInferred }) => isInferred));
  expect(inferred.map(({ event }) => event.type)).toEqual(types);
});

test('a snapshot names the server that it is sent to', async () => {
  const files = Object.entries(sample).map(([path, lines]) => ({
    path,
    content: new Blob([lines.join('\n')]),
  }));
  const { film } = await new IncidentHost().read(files, () => {});
  const texts = film.flatMap(({ records }) =>
    records.flatMap(({ event }) => (event.type === 'logged' ? event.text : [])),
  );
  expect(texts).toContain('Sent server 3 a full snapshot (SNAP), up to 0x200000000.');
});

test('each event links to its log line and the lines around it', async () => {
  const { film, host } = await stageOf('cut-link');
  const lost = film[0]?.records.find(
    ({ event }) => event.type === 'state' && event.cause.kind === 'leaderLost',
  );
  if (lost === undefined) throw new Error('server 1 never lost its leader');
  const { line, text } = lost.place;
  expect(text).toMatch(/ LOOKING$/);
  const { from, lines } = await host.linesAround(lost.place, 2, 1);
  expect({ from, shown: lines[2], count: lines.length }).toEqual({
    from: line - 2,
    shown: text,
    count: 4,
  });
});
