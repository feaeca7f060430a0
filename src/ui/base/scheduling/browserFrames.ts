/** The browser's frames and timers. A hidden page has no frames, but tests and screen readers still read it. */

import { flushSync } from 'svelte';

export interface Frames {
  now(): number;
  after(delayMs: number, task: () => void): void;
  /** Runs `task` in the next frame, or without one if the page is hidden. */
  next(task: () => void): void;
  /** Runs `task` once this frame is completely drawn. */
  drawn(task: () => void): void;
  /** Runs `drawing` and applies all its effects to the page before it returns. */
  draw(drawing: () => void): void;
}

const channel = new MessageChannel();
const tasks: (() => void)[] = [];
channel.port1.onmessage = () => tasks.shift()?.();

/** Uses a message, since a timer would fire later. */
function inNextTask(task: () => void): void {
  tasks.push(task);
  channel.port2.postMessage(null);
}

function inNextFrame(task: () => void): void {
  const run = (): void => {
    cancelAnimationFrame(frame);
    document.removeEventListener('visibilitychange', run);
    task();
  };
  const frame = requestAnimationFrame(run);
  document.addEventListener('visibilitychange', run);
}

export const browserFrames: Frames = {
  now: () => performance.now(),
  after: (delayMs, task) => void setTimeout(task, delayMs),
  next: (task) => (document.hidden ? inNextTask(task) : inNextFrame(task)),
  drawn: inNextTask,
  draw: (drawing) => flushSync(drawing),
};
