/** The cluster that the page shows before the first run. Recording it also loads the simulator ahead of time. */

import { runInSandbox } from '../sandbox/runInSandbox.ts';
import { Replay } from './replay.svelte.ts';

const PROGRAM = 'export default ({ sleep }) => sleep(100);';

/** Returns null if the sandbox does not work. The visitor's first run then says why. */
export async function loadIdleReplay(): Promise<Replay | null> {
  const outcome = await runInSandbox(
    { mode: 'run', code: PROGRAM, checker: '(program) => program', options: {} },
    { signal: new AbortController().signal, onprogress: () => {} },
  );
  if (outcome?.type !== 'result') return null;
  const replay = new Replay(outcome.recording, []);
  replay.show(replay.seenMs);
  return replay;
}
