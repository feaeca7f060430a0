import { retry, waitForDeletion } from 'tabkeeper/recipes';

// Each client watches only the znode just ahead of its own, so a
// release wakes one client.
export default async function waitForTurn({ zk, mine }) {
  for (;;) {
    const { children } = await retry(() => zk.getChildren('/lock'));
    const queue = children.sort().map((name) => `/lock/${name}`);
    const ahead = queue[queue.indexOf(mine) - 1];
    if (ahead === undefined) return;
    // That client may leave before its turn, so look again after.
    await waitForDeletion(zk, ahead);
  }
}
