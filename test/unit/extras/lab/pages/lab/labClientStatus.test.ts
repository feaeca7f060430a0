/** The status that the lab's cluster view shows next to a client. */

import { expect, test } from 'vitest';
import type { LabClientRecord } from '../../../../../../src/extras/lab/labMessages.ts';
import { Playback } from '../../../../../../src/extras/lab/playback.ts';
import { parseRun } from '../../../../../../src/extras/lab/runText.ts';
import { clientsAfter } from '../../../../../../src/extras/lab/pages/lab/clients/clientViews.ts';
import {
  clientMarks,
  parseCommands,
} from '../../../../../../src/extras/lab/pages/lab/labClusterModel.ts';

test('a client that disappears without closing its session is shown as crashed', () => {
  const run = parseRun(
    'tabkeeper run 1\nensemble 3\n@0 start 1 2 3\n@300 client Alice 1\n@400 leave Alice',
  );
  const events: LabClientRecord[] = [];
  const playback: Playback = new Playback(run, {
    record: () => {},
    client: (name, event) => void events.push({ ...playback.position, name, event }),
  });
  playback.playUntil(500);
  const marks = clientMarks(clientsAfter(events), parseCommands(run.commands), [], 500);
  expect(marks).toMatchObject([{ status: 'crashed', isFailed: true }]);
});
