/** What `scripts/sim/simRecipes.mjs` needs, as one bundle. */

export { search } from '../../../src/extras/simulate/search.ts';
export { nodeHost } from '../../../src/extras/simulate/node/simulateHost.ts';
export { RECIPE_MUTANTS } from '../mutants/recipeMutants.ts';
export { RECIPE_PROGRAMS } from './programs.ts';
