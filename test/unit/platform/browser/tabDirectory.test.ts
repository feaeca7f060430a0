/** A tab stops its server while somebody works on the data directory. */

import { describe, expect, test } from 'vitest';
import {
  type DirectoryServer,
  TabDirectory,
} from '../../../../src/platform/browser/tabDirectory.ts';

class FakeServer implements DirectoryServer {
  running = true;
  release = (): Promise<void> => Promise.resolve();
  mayRestore = true;
  readonly owners: string[] = [];
  readonly told: string[] = [];
  stopped = (): void => undefined;

  newOwner(): string {
    this.owners.push(`owner ${this.owners.length + 1}`);
    return this.owners.at(-1) ?? '';
  }

  start(): void {
    this.told.push('start');
    this.running = true;
  }

  stop(): void {
    this.told.push('stop');
    this.running = false;
    this.stopped();
  }

  takeSnapshot(): void {
    this.told.push('takeSnapshot');
  }

  cancelSnapshot(): void {
    this.told.push('cancelSnapshot');
  }
}

function directoryOf(server: FakeServer): TabDirectory {
  const directory = new TabDirectory('a database', 'a disk', server);
  server.stopped = () => directory.serverStopped();
  return directory;
}

describe('work on a server’s files', () => {
  test('is refused to a tab whose link does not allow it', async () => {
    const server = new FakeServer();
    server.mayRestore = false;
    const refused = directoryOf(server).whileStopped(() => Promise.resolve(), true);
    await expect(refused).rejects.toThrow('link does not let it restore');
    expect(server.told).toEqual([]);
  });

  test('stops the server first, and tells it the new owner of its files', async () => {
    const server = new FakeServer();
    let owner = '';
    await directoryOf(server).whileStopped((given) => {
      owner = given;
      expect(server.running).toBe(false);
      return Promise.resolve();
    }, false);
    expect(server.told).toEqual(['stop']);
    expect(server.owners).toEqual([owner]);
  });

  test('starts the server again when the work fails', async () => {
    const server = new FakeServer();
    const failing = directoryOf(server).whileStopped(
      () => Promise.reject(new Error('no room')),
      false,
    );
    await expect(failing).rejects.toThrow('no room');
    expect(server.told).toEqual(['stop', 'start']);
  });

  test('refuses a second piece of work at the same time', async () => {
    const directory = directoryOf(new FakeServer());
    await directory.whileStopped(async () => {
      await expect(directory.whileStopped(() => Promise.resolve(), true)).rejects.toThrow(
        'operation on this server’s files is in progress',
      );
    }, true);
  });
});
