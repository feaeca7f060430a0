/** Finding the files of a drop or a file dialog. */

import { expect, test } from 'vitest';
import { foundInDrop, foundInList } from '../../../../../src/ui/base/util/droppedFiles.ts';

test('the files that macOS and Windows add are left out of a chosen or dropped folder', async () => {
  const files = ['.DS_Store', '._log.1', 'log.1', 'log.1:Zone.Identifier', 'my._notes'].map(
    (name) => new File(['text'], name),
  );
  const entries = files.map((file) => ({
    isFile: true,
    name: file.name,
    fullPath: `/data/${file.name}`,
    file: (done: (found: File) => void) => done(file),
  }));
  const createReader = () => ({
    readEntries: (done: (batch: unknown) => void) => done(entries.splice(0)),
  });
  const folder = { isDirectory: true, name: 'data', fullPath: '/data', createReader };
  const drop = { items: [{ webkitGetAsEntry: () => folder }] } as unknown as DataTransfer;

  expect(foundInList(files).map(({ path }) => path)).toEqual(['log.1', 'my._notes']);
  expect((await foundInDrop(drop)).map(({ path }) => path)).toEqual([
    'data/log.1',
    'data/my._notes',
  ]);
});
