/** Measures what a tab keeps in memory and on disk. */

/** The live heap and buffers of the DevTools target that `send` talks to. */
async function liveMb(send) {
  await send('HeapProfiler.collectGarbage');
  const heap = await send('Runtime.getHeapUsage');
  return (heap.usedSize + heap.embedderHeapUsedSize + heap.backingStorageSize) / 1e6;
}

/** Playwright has no DevTools session for a Worker, so the page's session forwards the commands. */
async function attachToWorker(session) {
  const attached = new Promise((resolve) => session.once('Target.attachedToTarget', resolve));
  await session.send('Target.setAutoAttach', {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    filter: [{ type: 'worker' }],
  });
  const { sessionId } = await attached;
  const resolvers = [];
  session.on('Target.receivedMessageFromTarget', ({ message }) => {
    const reply = JSON.parse(message);
    // The Worker also sends events, which have no id.
    resolvers[reply.id]?.(reply);
  });
  return async (method) => {
    const message = JSON.stringify({ id: resolvers.length, method });
    const reply = new Promise((resolve) => resolvers.push(resolve));
    await session.send('Target.sendMessageToTarget', { sessionId, message });
    const { result, error } = await reply;
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  };
}

/** In MB. IndexedDB holds the disks of all tabs of the browser. */
export async function sampleMemory(page) {
  const session = await page.context().newCDPSession(page);
  const sample = {
    page: await liveMb((method) => session.send(method)),
    Worker: await liveMb(await attachToWorker(session)),
    IndexedDB: (await page.evaluate(() => navigator.storage.estimate())).usage / 1e6,
  };
  await session.detach();
  return sample;
}
