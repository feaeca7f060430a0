import { ErrorCode } from 'tabkeeper/client';
import { retry } from 'tabkeeper/recipes';

// Three clients call this twice each. If a session expires, the
// call is repeated with a new session and the same id.
export default async function increment({ zk, id }) {
  for (;;) {
    const { data, stat } = await retry(() => zk.getData('/counter'));
    const next = String(Number(new TextDecoder().decode(data)) + 1);
    try {
      await retry(() => zk.setData('/counter', next, stat.version));
      return;
    } catch (error) {
      // BadVersion: another client was faster, so start again.
      if (error.code !== ErrorCode.BadVersion) throw error;
    }
  }
}
