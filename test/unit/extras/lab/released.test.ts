/** Runs and lessons that release 0.1.0-2 saved play to their end with the same outcome. Their exact events may differ. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readRunFile } from '../../../../src/inspect/readRunFile.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import type { Run } from '../../../../src/inspect/runs/run.ts';
import { playScenes } from '../../../../src/extras/lab/scenes/scenes.ts';
import { parseSharedRun } from '../../../../src/extras/lab/sharedRun.ts';
import { compareServerTrees } from '../../../../src/extras/lab/treeComparison.ts';
import { listScripts } from '../../../../src/extras/lab/lessons/lessonScripts.ts';
import { parseLesson } from '../../../../src/extras/lab/lessons/lessonText.ts';

const RELEASED = new URL('../../../package/released/0.1.0-2/data/', import.meta.url);
const read = (name: string) => readFileSync(new URL(name, RELEASED));

/** The znode's data on each running server, 20 s into the run. */
function dataAtTheEnd(run: Run, path: string) {
  const playback = new Playback(run, { record: () => {}, client: () => {} });
  playback.playUntil(20_000);
  const { sids, rows } = compareServerTrees(playback.world.ensemble);
  return { sids, data: rows.find((row) => row.path === path)?.data };
}

test('a run in format 1 keeps its write on the servers that survive its faults', () => {
  const { run } = parseSharedRun(read('run.txt').toString());
  expect(dataAtTheEnd(run, '/hello')).toEqual({ sids: [1, 2, 3, 4], data: Array(4).fill('42') });
});

test('a run in format 2 starts with its data, and copies it to the server that had none', async () => {
  const { text, disks } = await readRunFile(new Uint8Array(read('run.zip')));
  const { run } = parseSharedRun(text, disks);
  expect(dataAtTheEnd(run, '/app')).toEqual({ sids: [1, 2, 3], data: Array(3).fill('version 29') });
});

test('a lesson reaches every fact that it states', () => {
  const lesson = parseLesson(read('lesson.txt').toString());
  const [main, wrongAnswer] = listScripts(lesson).map((script) => playScenes(script));
  const servers = main?.scenes.at(-1)?.snapshots.at(-1)?.servers ?? [];
  expect(servers.filter(({ isDown }) => !isDown).map(({ sid }) => sid)).toEqual([2, 3]);
  expect(wrongAnswer?.run.setup.withoutRule).toBe('everybody');
});
