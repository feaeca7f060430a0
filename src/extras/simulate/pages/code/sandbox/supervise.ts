/** The page's end of a sandbox's port. It validates each message, and gives up on a sandbox that hangs or floods it. */

import * as limits from './limits.ts';
import { parseMessage, type Problem, type Progress, type Result } from './messages.ts';

export type Outcome = Result | ({ readonly type: 'problem' } & Problem);

export interface Supervision {
  readonly signal: AbortSignal;
  readonly onprogress: (progress: Progress) => void;
}

export const problem = (title: string, detail: string): Outcome & Problem => ({
  type: 'problem',
  title,
  detail,
  line: null,
});

export const INVALID_RESULT = problem(
  'The result cannot be shown',
  'The sandbox sent a result that is invalid or too large.',
);
const NOT_STARTED = problem(
  'The sandbox did not start',
  'The browser, an extension or this site’s Content Security Policy may be blocking it.',
);
const SILENT = problem(
  'The code stopped responding',
  `It was busy for ${limits.MAX_SILENCE_MS / 1_000} seconds without waiting. This machine may be too busy: run it again. If it stops again, look for a recursion that never ends, or for code that runs out of memory.`,
);
const TOO_SLOW = problem(
  'The run takes too long',
  `One run did not finish within ${limits.MAX_RUN_MS / 1_000} seconds. This machine may be too busy: run it again. If it stops again, look for a wait that never ends, or use fewer requests.`,
);

/** Resolves with null if the signal aborts. */
export function supervise(
  port: Pick<MessagePort, 'onmessage' | 'close'>,
  { signal, onprogress }: Supervision,
): Promise<Outcome | null> {
  return new Promise((resolve) => {
    let hasStarted = false;
    let silentMs = 0;
    let runMs = 0;
    let messageCount = 0;

    // The timeouts count this timer's ticks and not elapsed time. If the page itself was frozen or busy, that time
    // must not count as the sandbox's silence.
    const timer = setInterval(() => {
      messageCount = 0;
      silentMs += limits.HEARTBEAT_MS;
      if (hasStarted) runMs += limits.HEARTBEAT_MS;
      if (silentMs > limits.MAX_START_MS) finish(NOT_STARTED);
      else if (hasStarted && silentMs > limits.MAX_SILENCE_MS) finish(SILENT);
      else if (runMs > limits.MAX_RUN_MS) finish(TOO_SLOW);
    }, limits.HEARTBEAT_MS);

    function finish(outcome: Outcome | null): void {
      clearInterval(timer);
      port.onmessage = null;
      port.close();
      resolve(outcome);
    }

    port.onmessage = ({ data }) => {
      const isFlood = ++messageCount > limits.MAX_MESSAGES_PER_HEARTBEAT;
      const message = isFlood ? null : parseMessage(data);
      hasStarted = true;
      silentMs = 0;
      if (message?.type === 'progress') {
        runMs = 0;
        onprogress(message);
      } else if (message?.type !== 'alive') finish(message ?? INVALID_RESULT);
    };
    signal.addEventListener('abort', () => finish(null));
    if (signal.aborted) finish(null);
  });
}
