/** The last zxids in the logs of a simulated room, compared with those that its servers would vote with. */

import { expect, test } from 'vitest';
import { zxidText } from '../../../../src/events/narration/words/zxidText.ts';
import { describeRowEnd } from '../../../../src/ui/views/logs/logRows.ts';
import { WatchedRoom } from './watchedRoom.ts';

test.each([
  ['a new leader that synchronizes a returning server', ['crash 2', 'start 2']],
  ['two elections without a write', ['crash 2', 'start 2', 'crash 3', 'start 3']],
  ['a leader that was cut off', ['partition 2 | 1 3', 'heal']],
  ['a snapshot', ['crash 2', 'wipe 2', 'start 2']],
])('after %s, each row ends with the zxid that its server would vote with', async (_, faults) => {
  const room = new WatchedRoom(1);
  const sids = [1, 2, 3];
  for (const sid of sids) await room.open(sid);
  await room.write(1, 'hello');
  for (const line of faults) {
    expect(await room.fault(1, line)).toBeNull();
    await room.settle();
  }
  const votes = sids.map((sid) => zxidText(room.peer(sid)?.status().loggedZxid ?? expect.fail()));
  for (const viewer of sids) {
    const { rows } = room.page(viewer).read();
    expect(rows.map((row) => describeRowEnd(row)?.text)).toEqual(votes);
  }
});
