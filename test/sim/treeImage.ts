/** Reads a server's whole tree through a client, in a form that can be compared. */

import { assert } from '../../src/core/base/assert.ts';
import type { SimEnsemble } from '../../src/platform/sim/ensemble.ts';
import { ErrorCode, hasCode, KeeperError } from '../../src/core/wire/errorCodes.ts';
import type { Stat } from '../../src/core/wire/dataRecords.ts';
import type { Sid } from '../../src/core/wire/ids.ts';
import { ScriptedClient } from './scriptedClient.ts';

/** Reading a tree is retried only if the leader changes meanwhile. */
const MAX_READS_COUNT = 3;

/** By path. */
export type TreeImage = ReadonlyMap<string, NodeImage>;

interface NodeImage {
  /** Null for a node without data. */
  readonly data: Uint8Array | null;
  readonly stat: Stat;
  /** Data, stat, ACL and children's names in one line. */
  readonly text: string;
}

/** Reads the server's whole tree after a `sync`. */
export async function readServerTree(ensemble: SimEnsemble, sid: Sid | number): Promise<TreeImage> {
  for (let attempt = 1; ; attempt++) {
    const client = new ScriptedClient(ensemble.clientMachine().boot());
    try {
      await ensemble.simulation.settle(client.connect(ensemble.clientAddress(sid)));
      const image = await ensemble.simulation.settle(readTree(client));
      await ensemble.simulation.settle(client.close());
      return image;
    } catch (error) {
      if (!(error instanceof KeeperError) || attempt === MAX_READS_COUNT) throw error;
      client.disconnect();
      await ensemble.untilServing(sid);
    }
  }
}

/** Returns the tree that all running servers show. Throws if they differ. */
export async function checkTreesEqual(ensemble: SimEnsemble): Promise<TreeImage> {
  await ensemble.untilServing();
  const images: { readonly sid: Sid; readonly image: TreeImage }[] = [];
  for (const sid of ensemble.running)
    images.push({ sid, image: await readServerTree(ensemble, sid) });
  const [first, ...others] = images;
  assert(first !== undefined, 'some server runs');
  for (const { sid, image } of others) {
    const found = differences(first.image, image);
    if (found.length === 0) continue;
    throw new Error(
      `seed ${ensemble.simulation.seed}: servers ${first.sid} and ${sid} differ: ${found.slice(0, 5).join('; ')}`,
    );
  }
  ensemble.invariants.checkCommittedDurable();
  return first.image;
}

async function readTree(client: ScriptedClient): Promise<TreeImage> {
  await client.sync('/');
  const image = new Map<string, NodeImage>();
  const waiting = ['/'];
  for (let path = waiting.shift(); path !== undefined; path = waiting.shift()) {
    const node = await readNode(client, path);
    if (node === null) continue;
    image.set(path, node.image);
    const prefix = path === '/' ? '/' : `${path}/`;
    waiting.push(...node.children.map((name) => prefix + name));
  }
  return image;
}

async function readNode(client: ScriptedClient, path: string) {
  try {
    // Sent together, so that nothing comes between them in this session.
    const [{ data, stat }, children, acl] = await Promise.all([
      client.getData(path),
      client.getChildren(path),
      client.getACL(path),
    ]);
    const names = [...children].sort();
    // As in ZooKeeper, a server that learns a configuration without its transaction sets this time itself.
    const shared = path === '/zookeeper/config' ? { ...stat, mtime: 0 } : stat;
    const fields = Object.entries(shared).map(([name, value]) => `${name}=${String(value)}`);
    const text = `${hex(data)} ${fields.join(' ')} ${JSON.stringify(acl)} [${names.join(' ')}]`;
    return { image: { data, stat, text }, children: names };
  } catch (error) {
    // The node was deleted after its parent had listed it.
    if (hasCode(error, ErrorCode.NoNode)) return null;
    throw error;
  }
}

/** Describes the differences between two trees; empty if they are equal. */
function differences(left: TreeImage, right: TreeImage): readonly string[] {
  const found: string[] = [];
  for (const [path, { text }] of left) {
    const other = right.get(path);
    if (other === undefined) found.push(`${path} is only in the first`);
    else if (other.text !== text) found.push(`${path}: ${text} and ${other.text}`);
  }
  for (const path of right.keys()) if (!left.has(path)) found.push(`${path} is only in the second`);
  return found;
}

function hex(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null';
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
