/** Prints one summary for groups that `runSuites.mjs` ran separately: `node scripts/suites/testSummary.mjs quick slow`. */
import { printSummary } from './testResults.mjs';

process.exitCode = printSummary(process.argv.slice(2));
