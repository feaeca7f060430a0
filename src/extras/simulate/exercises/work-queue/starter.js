import { ErrorCode } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

// Two workers run this. One whose session expires is restarted.
export default async function ({ zk, handle }) {
  for (;;) {
    const { children } = await retry(() => zk.getChildren('/tasks'));
    const [task] = children.sort();
    if (task === undefined) return;
    try {
      // Only one worker can delete a task, and that one handles it.
      await retry(() => zk.delete(`/tasks/${task}`));
    } catch (error) {
      if (error.code === ErrorCode.NoNode) continue;
      throw error;
    }
    await handle(task);
  }
}
