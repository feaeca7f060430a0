/** The model that `trueHistory.slow.test.ts` replays reports on. These histories occur there only with rare timing. */

import { expect, test } from 'vitest';
import { replayReport } from './replayReport.ts';

const replay = (...between: readonly string[]): readonly string[] =>
  replayReport(
    [
      '1.0 s  a  create /t',
      '1.1 s  a  getData /t and watch: version 0',
      '1.2 s  b  setData /t: outcome unknown, and no reply reached the client',
      ...between,
      '1.5 s  c  setData /t: version 2',
      '       ^ a had no watch on /t: its last one was used up by the notification at 1.3 s',
    ].join('\n'),
  );

test.for(['', ' (on reconnecting)'])(
  'a notification%s uses up its watch, also if the outcome of its cause is unknown',
  (remark) => {
    expect(replay(`1.3 s  a  was notified: NodeDataChanged /t${remark}`)).toEqual([]);
  },
);

test('a watch stays until a notification arrives', () => {
  expect(replay()).toEqual([expect.stringMatching(/^fact: a had no watch/)]);
});
