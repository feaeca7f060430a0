/** A page that uses `tabkeeper/client`, as of 3.1.0. Change it only by the changelog's upgrade steps. */

import {
  connectToTab,
  type ConnectToTabOptions,
  CreateMode,
  ErrorCode,
  KeeperError,
  type TabWindow,
  type WatchedEvent,
  ZooKeeper,
} from 'tabkeeper/client';

const codeOf = (error: unknown): unknown => (error instanceof KeeperError ? error.code : error);

async function useTab(tab: TabWindow, origin: string): Promise<unknown> {
  const zk: ZooKeeper = await connectToTab(tab, { origin });
  await zk.create('/app', '');
  let changed: (event: WatchedEvent) => void = () => {};
  const change = new Promise<WatchedEvent>((resolve) => (changed = resolve));
  await zk.getChildren('/app', changed);

  const options: ConnectToTabOptions = {
    origin,
    chroot: '/app',
    sessionTimeoutMs: 40_000,
    connectTimeoutMs: 60_000,
    maxReconnectPauseMs: 100,
  };
  const below = await connectToTab(tab, options);
  const created = await below.create('/mine', 'hello', { mode: CreateMode.EPHEMERAL });
  const { name, path } = await change;
  const { data } = await zk.getData('/app/mine');
  await below.close();
  const missing = await zk.getData('/app/mine').catch(codeOf);
  await zk.close();
  const unheard = { origin: 'http://nobody.invalid', connectTimeoutMs: 100 };
  return {
    isClient: zk instanceof ZooKeeper,
    created,
    event: `${name} ${path}`,
    text: new TextDecoder().decode(data ?? undefined),
    isGone: missing === ErrorCode.NoNode,
    state: zk.state,
    givesUp: (await connectToTab(tab, unheard).catch(codeOf)) === ErrorCode.ConnectionLoss,
  };
}

const frame = document.querySelector('iframe');
const output = document.querySelector('output');
if (!frame?.contentWindow || output === null) throw new Error('the page lacks its elements');
output.textContent = await useTab(frame.contentWindow, new URL(frame.src).origin).then(
  (found) => JSON.stringify(found),
  (error: unknown) => (codeOf(error) === ErrorCode.NoAuth ? 'refused' : String(error)),
);
