/** The Worker of a viewer's tab. It only runs the page's timers, which a browser would throttle in a hidden tab. */

import type { TimerRequest } from './workerMessages.ts';

const timers = new Map<number, ReturnType<typeof setTimeout>>();

globalThis.addEventListener('message', ({ data }: MessageEvent<TimerRequest>) => {
  const { timerId } = data;
  if (data.kind === 'setTimer') {
    const fire = (): void => {
      timers.delete(timerId);
      postMessage(timerId);
    };
    timers.set(timerId, setTimeout(fire, data.delayMs));
  } else {
    clearTimeout(timers.get(timerId));
    timers.delete(timerId);
  }
});
