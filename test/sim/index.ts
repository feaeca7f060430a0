/** The parts of the simulator that `npm run sim` and `npm run suite -- mutants` use. */

export { Coverage } from './coverage.ts';
export { failureLines, replayLines, scheduleLines, traceFiles } from './failureText.ts';
export { MUTANTS } from './mutants/mutants.ts';
export { reducedPlan, fullReduction } from './reducedPlan.ts';
export { drawPlan } from './runPlan.ts';
export { runPlan, runSeed } from './runSeed.ts';
export { shrinkPlan } from './shrinkPlan.ts';
