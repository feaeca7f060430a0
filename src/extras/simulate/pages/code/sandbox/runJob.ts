/** Runs a program in the simulator, and keeps what the page needs of the outcome. */

import type { Program } from '../../../program.ts';
import type * as Results from '../../../results.ts';
import { recordRun, search } from '../../../search.ts';
import { MAX_ENTRY_COUNT, MAX_OUTPUT_COUNT, MAX_STEP_COUNT } from './limits.ts';
import type { Failure, Job, Recording, Result } from './messages.ts';

export async function runJob(
  mode: Job['mode'],
  program: Program,
  options: Results.SimulateOptions,
): Promise<Result> {
  const searched = mode === 'search' ? await search(program, options) : null;
  const found = searched?.failure ?? null;
  const { recording, failure } =
    found === null
      ? await recordRun(program, options)
      : { recording: found.recording, failure: found };
  return {
    type: 'result',
    runCount: searched?.summary.runs ?? 1,
    faultCount: Object.values(searched?.summary.faults ?? {}).reduce((sum, each) => sum + each, 0),
    failure: failure === null ? null : convertFailure(failure),
    recording: convertRecording(recording),
  };
}

const withLine = <Entry extends { readonly source: Results.SourceLine | null }>(
  entry: Entry,
): Entry & { line: number | null } => ({ ...entry, line: entry.source?.line ?? null });

const convertFailure = (failure: Results.Failure): Failure => ({
  ...failure,
  faultCount: failure.schedule.faults.length,
  account: failure.account.slice(-MAX_STEP_COUNT).map(withLine),
});

const convertRecording = (recording: Results.Recording): Recording => ({
  ...recording,
  clients: recording.clients.slice(0, MAX_ENTRY_COUNT),
  waits: recording.waits.slice(0, MAX_ENTRY_COUNT).map(withLine),
  znodes: recording.znodes.slice(0, MAX_ENTRY_COUNT),
  output: recording.output.slice(0, MAX_OUTPUT_COUNT),
});
