/**
 * A third-party page that uses `tabkeeper/client`. `test/installed/project.mjs` compiles it with the
 * browser export condition.
 */

import {
  connectToTab,
  type ConnectToTabOptions,
  ErrorCode,
  KeeperError,
  type WatchedEvent,
  ZooKeeper,
} from 'tabkeeper/client';
import { withLock } from 'tabkeeper/recipes';

export async function useTab(frame: HTMLIFrameElement, origin: string): Promise<string | null> {
  if (frame.contentWindow === null) return null;
  const options: ConnectToTabOptions = { origin, sessionTimeoutMs: 20_000, chroot: '/app' };
  try {
    const zk: ZooKeeper = await connectToTab(frame.contentWindow, options);
    await zk.create('/a', 'text');
    const { data } = await zk.getData('/a', ({ name, path }: WatchedEvent) => {
      document.title = `${name} ${path}`;
    });
    await zk.close();
    return new TextDecoder().decode(data ?? new Uint8Array());
  } catch (error) {
    if (error instanceof KeeperError && error.code === ErrorCode.NoAuth) return null;
    throw error;
  }
}

export const lazy = (origin: string): ZooKeeper => new ZooKeeper(window.parent, { origin });

export const fencingToken = (zk: ZooKeeper): Promise<bigint> =>
  withLock(zk, '/lock', ({ token }) => token);

// @ts-expect-error Whose tab it is has to be said.
export const wrong = (): Promise<ZooKeeper> => connectToTab(window.parent, {});
