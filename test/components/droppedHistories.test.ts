/** The page says when an old history has been deleted for lack of space. */

import { expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import {
  createHistory,
  dropOldestHistory,
  listHistories,
} from '../../src/platform/browser/disk/oldHistories.ts';
import { deleteRoomData } from '../../src/platform/browser/disk/roomData.ts';
import DroppedHistoriesNotice from '../../src/ui/panels/storage/DroppedHistoriesNotice.svelte';
import { show } from './harness/shown.svelte.ts';

test('a dropped history is named at once, and until that is dismissed', async () => {
  const room = 'dropped-histories';
  onTestFinished(() => deleteRoomData(room));
  await createHistory({ room, sid: 2, folder: 'superseded-1' });
  show(DroppedHistoriesNotice, { room });
  await dropOldestHistory(room);
  const notice = page.getByTestId('history-dropped');
  await expect.element(notice).toMatchTextContent('deleted: Server 2’s data of');
  await notice.getByRole('button').click();
  await expect.element(notice).not.toBeInTheDocument();
  expect(await listHistories(room)).toEqual([]);
});
