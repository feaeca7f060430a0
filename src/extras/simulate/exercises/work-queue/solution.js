import { CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

// A task stays in the queue until it is done. An ephemeral claim
// keeps other workers away, and goes if its worker's session does.
export default async function ({ zk, handle, sleep }) {
  const mode = CreateMode.EPHEMERAL;
  const allow = (code) => (error) => {
    if (error.code !== code) throw error;
  };
  for (;;) {
    const { children } = await retry(() => zk.getChildren('/tasks'));
    if (children.length === 0) return;
    for (const task of children.sort()) {
      const path = `/tasks/${task}`;
      const claim = () => zk.create(`/claims/${task}`, '', { mode });
      await retry(claim).catch(allow(ErrorCode.NodeExists));
      // NodeExists can also follow this worker's own lost reply.
      const stat = await retry(() => zk.exists(`/claims/${task}`));
      if (stat?.ephemeralOwner !== zk.sessionId) continue;
      // Another worker may have finished it since it was listed.
      if (!(await retry(() => zk.exists(path)))) continue;
      await handle(task);
      const remove = () => zk.delete(path);
      await retry(remove).catch(allow(ErrorCode.NoNode));
    }
    await sleep(500);
  }
}
