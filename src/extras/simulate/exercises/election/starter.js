import { CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry, waitForDeletion } from 'tabkeeper/recipes';

// Three clients run this. One whose session expires is restarted.
export default async function ({ zk, startLeading, stopLeading }) {
  const mode = CreateMode.EPHEMERAL;
  const create = () => zk.create('/leader', '', { mode });
  for (;;) {
    await retry(create).catch((error) => {
      if (error.code !== ErrorCode.NodeExists) throw error;
    });
    const stat = await retry(() => zk.exists('/leader'));
    if (stat?.ephemeralOwner === zk.sessionId) startLeading();
    try {
      // Rejects when this client learns that its session expired.
      await waitForDeletion(zk, '/leader');
    } finally {
      stopLeading();
    }
  }
}
