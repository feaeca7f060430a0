/** Starts a lab for the calling component, and stops it when the component is destroyed. */

import { onDestroy } from 'svelte';
import type { Run } from '../../../../inspect/runs/run.ts';
import { LabState, type RunView } from '../lab/labState.svelte.ts';

export function startLab(run: Run | null, view: RunView | null = null): LabState {
  const worker = new Worker(new URL('../../labWorker.ts', import.meta.url), {
    type: 'module',
  });
  onDestroy(() => worker.terminate());
  return new LabState(worker, run, view);
}
