import { CreateMode, ErrorCode } from 'tabkeeper/client';
import { retry, waitForDeletion } from 'tabkeeper/recipes';

// An expired session never reconnects, so it has to be replaced.
export default async function ({ zk, connect, name }) {
  const path = `/members/${name}`;
  const mode = CreateMode.EPHEMERAL;
  const create = () => zk.create(path, '', { mode });
  for (;;) {
    try {
      await retry(create).catch((error) => {
        if (error.code !== ErrorCode.NodeExists) throw error;
      });
      await waitForDeletion(zk, path);
    } catch (error) {
      if (error.code !== ErrorCode.SessionExpired) throw error;
      zk = await retry(connect);
    }
  }
}
