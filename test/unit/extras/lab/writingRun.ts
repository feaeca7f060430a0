/** A run for tests of its continuations: three servers are serving, and Alice sends a write to server 1, a follower. */

import { Playback } from '../../../../src/extras/lab/playback.ts';
import type { Run, RunSetup } from '../../../../src/inspect/runs/run.ts';

const SETUP: RunSetup = {
  participantCount: 3,
  observerCount: 0,
  seed: 7,
  pace: 'quick',
  withoutRule: null,
};

const NO_LISTENER = { record: () => {}, client: () => {} };

/** The run, with these commands that long after the write was sent. */
export function writing(afterMs = 0, ...commands: readonly string[]): Playback {
  const playback = new Playback({ setup: SETUP, commands: [] }, NO_LISTENER);
  playback.do('start 1 2 3');
  playback.playUntil(1_000);
  playback.do('client alice 1');
  playback.playUntil(1_100);
  playback.do('create alice /hello 42');
  if (afterMs > 0) playback.playUntil(1_100 + afterMs);
  for (const command of commands) playback.do(command);
  return playback;
}

export const RUN: Run = writing().run;
/** The index of the write among the commands. */
export const WRITE = RUN.commands.length - 1;
