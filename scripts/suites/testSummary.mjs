/** Prints one summary for tiers that `runSuites.mjs` ran separately: `node scripts/suites/testSummary.mjs quick gate`. */
import { printSummary } from './testResults.mjs';

process.exitCode = printSummary(process.argv.slice(2));
