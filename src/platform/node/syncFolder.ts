/** Makes a folder's entries durable. Windows cannot open a folder for that. */

import { open } from 'node:fs/promises';

export async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}
