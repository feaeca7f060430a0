/** Benchmark code for the lab's page. Each function is serialised into the page, so it can use nothing outside itself. */

/** Init script: records the time of the first paint, and of the first frame in which the lab's time advances. */
export function noteMotion() {
  const motion = { paintedMs: null, movesMs: null };
  globalThis.benchMotion = motion;
  new PerformanceObserver((list) => {
    for (const { name, startTime } of list.getEntries()) {
      if (name === 'first-contentful-paint') motion.paintedMs = startTime;
    }
  }).observe({ type: 'paint', buffered: true });
  let first = null;
  requestAnimationFrame(function look(nowMs) {
    const text = document.querySelector('[data-testid=time]')?.textContent ?? null;
    const hasCluster = document.querySelector('[data-testid=member]') !== null;
    if (hasCluster) first ??= text;
    if (hasCluster && text !== first) motion.movesMs = nowMs;
    else requestAnimationFrame(look);
  });
}

/** Init script: adds a client that writes 100 times a second to every run of five servers. */
export function loadServers() {
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function postLoaded(request, ...rest) {
    if (request.type !== 'open' || request.run.setup.participantCount !== 5) {
      return post.call(this, request, ...rest);
    }
    const timed = (timeMs, command) => ({ timeMs, eventCount: Infinity, command });
    const writes = Array.from({ length: 2_000 }, (_, index) =>
      timed(400 + index * 10, `create load /n${index} ${index}`),
    );
    const commands = [...request.run.commands, timed(300, 'client load 1'), ...writes];
    return post.call(this, { ...request, run: { ...request.run, commands } }, ...rest);
  };
}

/** Times two seeks to event `eventCount` in a new Worker, in a run with 200 writes a second. */
export async function measureSeek({ workerUrl, eventCount }) {
  const timed = (timeMs, command) => ({ timeMs, eventCount: Infinity, command });
  const writes = Array.from({ length: 9_000 }, (_, index) =>
    timed(400 + index * 5, `create load /n${index} ${index}`),
  );
  const setup = { participantCount: 3, observerCount: 0, seed: 7, pace: 'quick' };
  const run = {
    setup: { ...setup, withoutRule: null, build: null },
    commands: [timed(0, 'start 1 2 3'), timed(300, 'client load 1'), ...writes],
  };
  const worker = new Worker(workerUrl, { type: 'module' });
  const started = (id) =>
    new Promise((resolve) => {
      worker.onmessage = ({ data }) => {
        if (data.type === 'started' && data.id === id) resolve(data.position);
      };
    });
  worker.postMessage({ type: 'open', id: 1, run, untilMs: 500 });
  await started(1);
  const position = { eventCount, commandCount: 0, timeMs: 0 };
  const go = async (id) => {
    const startMs = performance.now();
    worker.postMessage({ type: 'execute', id, position, command: null, aheadMs: 0 });
    const reached = await started(id);
    if (reached.eventCount !== eventCount) throw new Error(`it came to ${reached.eventCount}`);
    return performance.now() - startMs;
  };
  const firstMs = await go(2);
  const againMs = await go(3);
  worker.terminate();
  return { firstMs, againMs };
}

/** Times the first and the last of 100 continuations in a new Worker. */
export async function askContinuations({ workerUrl, fault }) {
  const timed = (timeMs, command) => ({ timeMs, eventCount: Infinity, command });
  const setup = { participantCount: 3, observerCount: 0, seed: 7, pace: 'quick' };
  const run = {
    setup: { ...setup, withoutRule: null, build: null },
    commands: [
      timed(0, 'start 1 2 3'),
      timed(300, 'client alice 1'),
      timed(400, 'create alice /hello 42'),
    ],
  };
  const position = { eventCount: 300, commandCount: 3, timeMs: 0 };
  const worker = new Worker(workerUrl, { type: 'module' });
  const startMs = performance.now();
  let firstMs = null;
  let count = 0;
  await new Promise((resolve, reject) => {
    // Comlink's messages, written by hand because this function cannot import in the page.
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => {
      firstMs ??= performance.now() - startMs;
      if (++count === 100) resolve();
    };
    worker.onmessage = ({ data }) => {
      if (data.name === 'throw') reject(new Error(data.value.value.message));
    };
    const argumentList = [
      { type: 'RAW', value: 1 },
      { type: 'RAW', value: { run, position, fault, count: 100 } },
      { type: 'HANDLER', name: 'proxy', value: port2 },
    ];
    worker.postMessage({ id: 'call', type: 'APPLY', path: ['continuations'], argumentList }, [
      port2,
    ]);
  });
  worker.terminate();
  return { firstMs, allMs: performance.now() - startMs };
}
