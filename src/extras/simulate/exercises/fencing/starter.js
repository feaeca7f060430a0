import { withLock } from 'tabkeeper/recipes';

// Two clients call this twice each. The account is in a database:
//   storage.read(token?) returns the balance.
//   storage.write(balance, token?) returns false, and does nothing,
//   if an earlier call had a larger token.
export default async function deposit({ zk, storage }) {
  let isDone = false;
  while (!isDone) {
    await withLock(zk, '/lock', async ({ signal }) => {
      const balance = await storage.read();
      // Write only if the lock is still ours.
      if (signal.aborted) return;
      isDone = await storage.write(balance + 1);
    });
  }
}
