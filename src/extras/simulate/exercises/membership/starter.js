import { CreateMode, ErrorCode } from 'tabkeeper/client';

// Three clients run this once, and keep running after it returns.
// `zk` is the client's first session; connect() opens another.
export default async function ({ zk, connect, name, log }) {
  async function register() {
    try {
      const mode = CreateMode.EPHEMERAL;
      await zk.create(`/members/${name}`, '', { mode });
    } catch (error) {
      if (error.code !== ErrorCode.NodeExists) log(error.message);
    }
  }

  // The client reconnects by itself. Register again when it does.
  zk.on('state', (state) => {
    if (state === 'connected') void register();
  });
  await register();
}
