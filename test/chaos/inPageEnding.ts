/** The final checks' code inside a tab. Each function is sent to the page as text. */

export interface SessionStatus {
  /** 0 if the tab has no seat yet. */
  readonly sid: number;
  readonly voters: readonly number[];
  readonly serving: boolean;
  readonly connected: boolean;
  readonly leader: number | null;
  readonly epoch: number;
  readonly session: string;
  /** Problems that a server must never report. */
  readonly problems: readonly string[];
}

export function readSessionStatus(): SessionStatus {
  const room = globalThis.tabkeeper;
  if (room === undefined) throw new Error('this tab has no seat yet');
  const { sid, serving, leader, epoch, servers, stopped } = room.status();
  const events = room.events.flatMap(({ event }) => {
    if (event.topic !== 'storage') return [];
    if (event.type === 'digestMismatch')
      return [`its tree differs at 0x${event.zxid.toString(16)}`];
    if (event.type === 'snapshotRejected') return [`${event.file}: ${event.reason}`];
    return event.type === 'failed' ? [`${event.file}: ${event.message}`] : [];
  });
  return {
    sid,
    voters: servers,
    serving,
    connected: room.client.state === 'connected',
    leader,
    epoch,
    session: BigInt.asUintN(64, room.client.sessionId).toString(16),
    problems: stopped === null ? events : [stopped, ...events],
  };
}

export interface NodeDump {
  readonly value: string;
  readonly owner: string;
  /** Data and every field of the stat. */
  readonly text: string;
}

/** Returns every node under `root`, by path, once the tab's server has caught up. */
export async function dumpTree(root: string): Promise<Record<string, NodeDump>> {
  const client = globalThis.tabkeeper?.client;
  if (client === undefined) throw new Error('this tab has no seat yet');
  await client.sync('/');
  const nodes: Record<string, NodeDump> = {};
  const batch = 100;
  const visit = async (path: string): Promise<string[]> => {
    const { data, stat } = await client.getData(path);
    const { children } = await client.getChildren(path);
    const value = new TextDecoder().decode(data ?? new Uint8Array());
    // Each server has its own mtime for the configuration (`config-mtime` in docs/fidelity.md).
    const shared = path === '/zookeeper/config' ? { ...stat, mtime: 0 } : stat;
    const fields = Object.entries(shared).map(([name, field]) => `${name} ${field}`);
    const owner = BigInt.asUintN(64, stat.ephemeralOwner).toString(16);
    nodes[path] = { value, owner, text: [`"${value}"`, ...fields].join(', ') };
    return children.map((name) => (path === '/' ? `/${name}` : `${path}/${name}`));
  };
  let paths = [root];
  while (paths.length > 0) {
    const next: string[] = [];
    for (let at = 0; at < paths.length; at += batch) {
      const below = await Promise.all(paths.slice(at, at + batch).map(visit));
      next.push(...below.flat());
    }
    paths = next;
  }
  return nodes;
}
