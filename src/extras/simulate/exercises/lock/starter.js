import { CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry, waitForDeletion } from 'tabkeeper/recipes';

// Three clients call this twice each. If a session expires, the
// call is repeated with a new session.
export default async function ({ zk, work }) {
  const mode = CreateMode.EPHEMERAL_SEQUENTIAL;
  const mine = await retry(() => zk.create('/lock/n-', '', { mode }));
  for (;;) {
    const { children } = await retry(() => zk.getChildren('/lock'));
    const queue = children.sort().map((name) => `/lock/${name}`);
    const ahead = queue[queue.indexOf(mine) - 1];
    if (ahead === undefined) break;
    await waitForDeletion(zk, ahead);
  }
  await work();
  await retry(() => zk.delete(mine)).catch((error) => {
    if (error.code !== ErrorCode.NoNode) throw error;
  });
}
