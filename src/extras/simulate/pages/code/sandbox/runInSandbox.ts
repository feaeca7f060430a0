/** Runs one job in a new sandbox. Removing the sandbox's frame also ends its Worker. */

import { FRAME_DOCUMENT, FRAME_SANDBOX } from './frameDocument.ts';
import { MAX_CODE_LENGTH } from './limits.ts';
import { addLoopGuards } from './loopGuards.ts';
import type { Job } from './messages.ts';
import { type Outcome, problem, supervise, type Supervision } from './supervise.ts';
import { loadPart } from '../../../../../ui/base/util/loadPart.ts';

const TOO_LONG = problem(
  'The code is too long',
  `This page runs up to ${MAX_CODE_LENGTH.toLocaleString('en')} characters.`,
);
const NOT_LOADED = problem(
  'The simulator failed to load',
  'Check your connection, then reload the page.',
);

/** Resolves with null if it is cancelled. */
export async function runInSandbox(job: Job, supervision: Supervision): Promise<Outcome | null> {
  if (job.code.length > MAX_CODE_LENGTH) return TOO_LONG;
  const script = await loadPart('the simulator', () => import('virtual:sandbox-worker'), {
    isAction: true,
  }).then(
    (module) => module.default,
    (error: unknown) => void reportError(error),
  );
  if (script === undefined) return NOT_LOADED;
  const { port1, port2 } = new MessageChannel();
  const frame = document.createElement('iframe');
  frame.sandbox.value = FRAME_SANDBOX;
  frame.srcdoc = FRAME_DOCUMENT;
  frame.hidden = true;
  // The target origin must be `*`, because a sandboxed frame's origin is opaque and has no name.
  frame.addEventListener('load', () => frame.contentWindow?.postMessage(script, '*', [port2]), {
    once: true,
  });
  document.body.append(frame);
  try {
    port1.postMessage({ ...job, code: addLoopGuards(job.code) });
    return await supervise(port1, supervision);
  } finally {
    frame.remove();
  }
}
