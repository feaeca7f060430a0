import { retry } from 'tabkeeper/recipes';

// Five clients queue for a lock. Each has already created its znode
// `mine`, such as /lock/n-0000000003. Return when it is the first.
export default async function waitForTurn({ zk, mine }) {
  let wake;
  zk.on('state', () => wake());
  for (;;) {
    const changed = new Promise((resolve) => (wake = resolve));
    const list = () => zk.getChildren('/lock', wake);
    const { children } = await retry(list);
    const queue = children.sort().map((name) => `/lock/${name}`);
    if (queue[0] === mine) return;
    await changed;
  }
}
