/** The work of finding causes grows with the length of the logs, not with its square. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { findCauses } from '../../../../src/inspect/logs/causes/finding.ts';
import { MergedLog } from '../../../../src/inspect/logs/causes/mergedLog.ts';
import { groupIntoLanes } from '../../../../src/inspect/logs/lanes.ts';
import { LogReader, type LogSource } from '../../../../src/inspect/logs/logReader.ts';

const RECORDINGS = join(import.meta.dirname, 'incidents');
const DAY_MS = 24 * 60 * 60_000;

function readSources(incident: string): readonly LogSource[] {
  return readdirSync(join(RECORDINGS, incident)).flatMap((name) => {
    const reader = new LogReader();
    reader.push(gunzipSync(readFileSync(join(RECORDINGS, incident, name))));
    return reader.end().map((source) => ({ ...source, myid: Number(source.myid) }));
  });
}

function repeat(source: LogSource, count: number, stepMs: number): LogSource {
  const shiftsMs = Array.from({ length: count }, (_, at) => at * stepMs);
  return {
    ...source,
    facts: shiftsMs.flatMap((ms) =>
      source.facts.map((fact) => ({ ...fact, timeMs: fact.timeMs + ms })),
    ),
    silences: shiftsMs.flatMap((ms) =>
      source.silences.map((each) => ({ ...each, fromMs: each.fromMs + ms, toMs: each.toMs + ms })),
    ),
    lastMs: source.lastMs + (count - 1) * stepMs,
  };
}

/** How often the analysis reads a property of an entry or a silence. */
function countReads(sources: readonly LogSource[]): number {
  const { lanes } = groupIntoLanes(
    sources.map((source, file) => ({ file, path: `${file}.log`, source, chosenMyid: null })),
    new Map(),
  );
  const log = new MergedLog(lanes, new Map(), [], 3, [], new Map());
  let count = 0;
  for (const each of [...log.all, ...log.silences]) {
    for (const [key, value] of Object.entries<unknown>({ ...each })) {
      Object.defineProperty(each, key, {
        get() {
          count++;
          return value;
        },
      });
    }
  }
  findCauses(log);
  return count;
}

test.each(readdirSync(RECORDINGS))(
  '%s: eight times the log is about eight times the work',
  (name) => {
    const all = readSources(name);
    for (const sources of [all, all.slice(-1)]) {
      for (const stepMs of [DAY_MS, 0]) {
        const work = (count: number): number =>
          countReads(sources.map((source) => repeat(source, count, stepMs)));
        // Binary searches add a logarithmic factor. Quadratic growth would approach 64.
        expect
          .soft(work(40) / work(5), `${sources.length} logs, ${stepMs} ms apart`)
          .toBeLessThan(13);
      }
    }
  },
);
