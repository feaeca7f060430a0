/** A server's disk in IndexedDB, abandoned in the middle of random calls. */

import 'fake-indexeddb/auto';
import { expect, test } from 'vitest';
import type { DiskCallback } from '../../../../src/core/ports/disk.ts';
import { IndexedDbDisk } from '../../../../src/platform/browser/disk/indexedDbDisk.ts';
import { concat, pattern, seededNumbers } from '../../../acceptance/check.ts';
import { answer, readAll } from './diskCalls.ts';

const META = { diskId: 'a'.repeat(32), trustEmpty: true };

type Files = ReadonlyMap<string, Uint8Array>;

async function filesOf(disk: IndexedDbDisk): Promise<Files> {
  const listed = await answer<readonly { name: string }[]>((done) => disk.list(done));
  const found = new Map<string, Uint8Array>();
  for (const { name } of listed.ok ? listed.value : []) found.set(name, await readAll(disk, name));
  return found;
}

const textOf = (found: Files): string =>
  JSON.stringify(
    [...found].map(([name, bytes]) => [name, Buffer.from(bytes).toString('hex')]).sort(),
  );

/** One call of any kind, and the files as they are after it. `answered` is called if the disk answers that it is durable. */
function callAny(
  disk: IndexedDbDisk,
  before: Files,
  below: (bound: number) => number,
  answered: () => void,
): Files {
  const name = ['log.1', 'log.2', 'currentEpoch'][below(3)] ?? 'log.1';
  const old = before.get(name);
  const after = new Map(before);
  const done: DiskCallback<void> = ({ ok }) => {
    if (ok) answered();
  };
  const bytes = pattern(1 + below(300), below(1000));
  const kind = below(12);
  if (kind < 5) {
    disk.append(name, bytes);
    after.set(name, concat([old ?? new Uint8Array(0), bytes]));
  } else if (kind < 9) disk.flush(done);
  else if (kind === 9) {
    disk.replace(name, [bytes], done);
    after.set(name, bytes);
  } else if (kind === 10 && old !== undefined) {
    const sizeBytes = below(old.length + 1);
    disk.truncate(name, sizeBytes, done);
    after.set(name, old.slice(0, sizeBytes));
  } else {
    disk.remove(name, done);
    after.delete(name);
  }
  return after;
}

test('after a crash during any calls, the files match the last confirmed call or a later one', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const below = seededNumbers(seed * 104_729);
    const databaseName = `crashes/${seed}`;
    let disk = await IndexedDbDisk.open(databaseName, META, 'life 0');
    let now: Files = new Map();
    for (let instance = 1; instance <= 4; instance++) {
      const states = [now];
      let durable = 0;
      for (let calls = below(50); calls >= 0; calls--) {
        const index = states.length;
        now = callAny(disk, now, below, () => (durable = Math.max(durable, index)));
        states.push(now);
        for (let turns = below(6); turns > 0; turns--) {
          await new Promise((resolve) => setImmediate(resolve));
        }
      }
      const answered = durable;
      disk = await IndexedDbDisk.open(databaseName, META, `life ${instance}`);
      now = await filesOf(disk);
      const possible = states.slice(answered).map(textOf);
      expect(possible, `seed ${seed}, life ${instance}`).toContain(textOf(now));
    }
  }
});
