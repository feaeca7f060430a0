/** What `scripts/sim/simRecipes.mjs` needs, as one bundle. */

export { search } from '../../../src/simulate/search.ts';
export { nodeHost } from '../../../src/testing/simulateHost.ts';
export { RECIPE_MUTANTS } from '../mutants/recipeMutants.ts';
export { RECIPE_PROGRAMS } from './programs.ts';
