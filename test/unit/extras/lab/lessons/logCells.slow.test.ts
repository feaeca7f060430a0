/** The logs that the lab draws, compared with the files on the simulated disks. */

import { expect, test } from 'vitest';
import type { ProbeRecord } from '../../../../../src/core/ports/probe.ts';
import { sid as sidOf, type Zxid } from '../../../../../src/core/wire/ids.ts';
import { findCell } from '../../../../../src/events/model/writes/logGrid.ts';
import { Timeline } from '../../../../../src/events/model/timeline/timeline.ts';
import { Membership } from '../../../../../src/events/recording/membership.ts';
import { listScripts } from '../../../../../src/extras/lab/lessons/lessonScripts.ts';
import { Playback, type RunPosition } from '../../../../../src/extras/lab/playback.ts';
import {
  buildRuleExampleRun,
  getRunEndMs,
  RULES,
} from '../../../../../src/extras/lab/rules/rules.ts';
import { playScenes } from '../../../../../src/extras/lab/scenes/scenes.ts';
import type { Run } from '../../../../../src/inspect/runs/run.ts';
import { DiskHistory } from '../../../../../src/platform/sim/diskHistory.ts';
import { LESSONS } from './readCourse.ts';

/** Plays the run, and checks every cell wherever `play` calls `check`. */
function findFalseCells(
  run: Run,
  play: (playback: Playback, check: (label: string) => void) => void,
) {
  const membership = Membership.ofCount(run.setup.participantCount);
  const timeline = new Timeline({ self: 0, membership, isLab: true });
  const records: ProbeRecord[] = [];
  const playback = new Playback(run, {
    record: (record) => void records.push(record),
    client: () => {},
  });
  const { ensemble } = playback.world;
  const proposed = new Set<Zxid>();
  const untruths = new Map<string, string>();
  play(playback, (label) => {
    if (records.length === 0) return;
    for (const { event } of records) if (event.type === 'proposed') proposed.add(event.zxid);
    timeline.add({ sid: sidOf(0), records: records.splice(0), missedCount: 0 });
    const { logs } = timeline.logsAt(Infinity);
    for (const [sid, log] of logs) {
      const disk = new DiskHistory(ensemble.machine(sidOf(sid)).disk);
      disk.update({ kind: 'crashed' });
      for (const zxid of proposed) {
        const state = findCell(log, { kind: 'txn', zxid }, [...logs.values()])?.state ?? 'absent';
        const isDrawn = state !== 'absent' && state !== 'removed';
        // A snapshot covers every older zxid, also one that its server never had.
        const isOnDisk = isDrawn ? disk.holds(zxid) : disk.entries.has(zxid);
        const untruth = `server ${sid} has 0x${zxid.toString(16)} ${state}`;
        if (state !== 'unknown' && isDrawn !== isOnDisk && !untruths.has(untruth))
          untruths.set(untruth, `${label}: ${untruth}`);
      }
    }
  });
  return [...untruths.values()];
}

test.each(LESSONS)('in every step of $id, a log’s cell says what is on that disk', ({ lesson }) => {
  const untruths = listScripts(lesson).flatMap((script) => {
    const { run, scenes } = playScenes(script);
    const ends: readonly RunPosition[] = scenes.map(({ end }) => end);
    return findFalseCells(run, (playback, check) => {
      for (const [index, end] of ends.entries()) {
        playback.playTo(end);
        check(`${script.ensemble.text}, scene ${index + 1}`);
      }
    });
  });
  expect([...new Set(untruths)]).toEqual([]);
});

test.each(RULES)('without the rule $id, a log’s cell says what is on that disk', (rule) => {
  const run = buildRuleExampleRun(rule, false);
  const untruths = findFalseCells(run, (playback, check) => {
    // Before each command and at the end, where the user can stop.
    for (const timeMs of [...run.commands.map((command) => command.timeMs), getRunEndMs(run)]) {
      playback.playUntil(timeMs - 0.001);
      check(`${timeMs} ms`);
      playback.playUntil(timeMs);
      check(`after the command at ${timeMs} ms`);
    }
  });
  expect(untruths).toEqual([]);
});
