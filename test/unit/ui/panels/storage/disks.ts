/** The files of a browser's disk, in three conditions. */

import { expect } from 'vitest';
import { groupFilesByServer } from '../../../../../src/inspect/data/dataFiles.ts';
import { selectStartupFiles } from '../../../../../src/inspect/data/directoryFiles.ts';
import { filesOf, selected } from '../../../core/storage/goldenDisk.ts';

const golden = [...filesOf(selected('client-blocks/server.1/version-2'))];
const [set] = groupFilesByServer(golden.map(([path, bytes]) => ({ path, bytes })));
const healthy = selectStartupFiles(set ?? expect.fail());
const damaged = healthy.map(({ path, bytes }) => ({
  path,
  bytes: path.startsWith('log.') ? bytes.with(60, (bytes[60] ?? 0) ^ 1) : bytes,
}));

export const DISKS = { healthy, damaged, empty: [] };
