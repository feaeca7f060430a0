/** `tabkeeper/testing`. */

export * from '../testing/ensemble.ts';
export type {
  ClientContext,
  ClientEvent,
  Program,
  ProgramContext,
  Remote,
} from '../extras/simulate/program.ts';
export type {
  AccountStep,
  Failure,
  FailureKind,
  FaultKind,
  Progress,
  Recording,
  Schedule,
  ScheduledFault,
  SimulateOptions,
  Summary,
} from '../extras/simulate/results.ts';
export { simulate, SimulationError } from '../extras/simulate/node/simulate.ts';
