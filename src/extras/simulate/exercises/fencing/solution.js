import { withLock } from 'tabkeeper/recipes';

// Each holder's token is larger than the last one's, so the storage
// can refuse a former holder. The read carries the token too, or a
// late write could land between the new holder's read and write.
export default async function deposit({ zk, storage }) {
  let isDone = false;
  while (!isDone) {
    await withLock(zk, '/lock', async ({ token }) => {
      const balance = await storage.read(token);
      isDone = await storage.write(balance + 1, token);
    });
  }
}
