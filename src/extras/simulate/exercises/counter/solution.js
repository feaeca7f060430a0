import { ErrorCode, Op } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

// Each increment creates a receipt in the same transaction, so a
// second attempt can tell that the first one was applied.
export default async function increment({ zk, id }) {
  for (;;) {
    const { data, stat } = await retry(() => zk.getData('/counter'));
    const next = String(Number(new TextDecoder().decode(data)) + 1);
    const receipt = Op.create(`/counter/${id}`);
    const write = Op.setData('/counter', next, stat.version);
    try {
      await retry(() => zk.multi([receipt, write]));
      return;
    } catch (error) {
      if (error.code === ErrorCode.NodeExists) return;
      if (error.code !== ErrorCode.BadVersion) throw error;
    }
  }
}
