/** Adds up exit statuses and the JSON reports of Vitest and Playwright. Their own reporters show messages and durations. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** The suffix keeps the report of the suite `package` from being named `package.json`, which Node would read as a manifest. */
export const reportFile = (suite) => resolve(`test-results/${suite}.report.json`);
export const summaryFile = (group) =>
  resolve(`test-results/${group.replace(':', '-')}.summary.json`);

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const NO_TESTS = { passed: 0, failed: 0, skipped: 0, failures: [], flaky: [] };

function writeJson(file, value) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(value));
}

const withFailure = (result, message, count = 1) => ({
  ...result,
  failed: result.failed + count,
  failures: [...result.failures, message],
});

function readVitest({ testResults, numPassedTests, numPendingTests, numTodoTests }) {
  const [failures, flaky] = [[], []];
  for (const { name, status, assertionResults } of testResults) {
    // The suite `unit-slow` runs in a copy of the project.
    const file = name.slice(name.lastIndexOf('/test/') + 1);
    const namesOf = (matches) =>
      assertionResults.filter(matches).map((test) => `${file} > ${test.fullName}`);
    const failed = namesOf((test) => test.status === 'failed');
    // A file also fails if it cannot be loaded or if one of its hooks throws.
    failures.push(...(status === 'failed' && failed.length === 0 ? [file] : failed));
    // A test that passes on a retry keeps the errors of its earlier attempts.
    flaky.push(...namesOf((test) => test.status === 'passed' && test.failureMessages.length > 0));
  }
  const [passed, skipped] = [numPassedTests - flaky.length, numPendingTests + numTodoTests];
  return { passed, failed: failures.length, skipped, failures, flaky };
}

const specsOf = (suite) => [...(suite.specs ?? []), ...(suite.suites ?? []).flatMap(specsOf)];

function readPlaywright({ stats, errors, suites }) {
  const specs = suites.flatMap(specsOf);
  const namesOf = (matches) => specs.filter(matches).map(({ file, title }) => `${file} > ${title}`);
  return {
    passed: stats.expected,
    failed: stats.unexpected + errors.length,
    skipped: stats.skipped,
    failures: [...errors.map(() => 'an error outside the tests'), ...namesOf((spec) => !spec.ok)],
    flaky: namesOf((spec) => spec.tests[0]?.status === 'flaky'),
  };
}

/** Writes the report of a suite that cannot run on this machine. */
export const reportSkippedSuite = (file) => writeJson(file, { isSuiteSkipped: true });

function readResult({ status, report }) {
  if (report === undefined) {
    return status === 0
      ? { ...NO_TESTS, passed: 1 }
      : withFailure(NO_TESTS, `exit status ${status}`);
  }

  let json;
  try {
    json = readJson(report);
  } catch (error) {
    return withFailure(NO_TESTS, `exit status ${status} and no readable report (${error.message})`);
  }
  if (json.isSuiteSkipped) return { ...NO_TESTS, skipped: 1 };
  const result = 'stats' in json ? readPlaywright(json) : readVitest(json);
  if (result.failed > 0 || (status === 0 && result.passed > 0)) return result;
  return withFailure(result, `exit status ${status} after ${result.passed} passed tests`);
}

/** The counts and the names of the failed and flaky tests of one script. Without a `report` file it counts as one test. */
export function resultOf({ script, status, report }) {
  let result = readResult({ status, report });
  if (process.env.CI === 'true' && result.skipped > 0) {
    const message = `${result.skipped} skipped, which is not allowed when CI=true`;
    result = withFailure({ ...result, skipped: 0 }, message, result.skipped);
  }
  const named = (message) => `${script}: ${message}`;
  const [failures, flaky] = [result.failures.map(named), result.flaky.map(named)];
  return { ...result, failures, flaky };
}

/** A suite that did not run to its end counts as one failure. `reason` is a sentence for the user. */
export const unfinishedResult = (reason) => ({ ...NO_TESTS, failed: 1, reason });

export const saveResults = (group, results) => writeJson(summaryFile(group), results);

function describeCounts({ passed, failed, skipped, reason }) {
  if (reason !== undefined) return 'not run';
  const outcome = failed > 0 ? `${failed} of ${passed + failed} FAILED` : `${passed} passed`;
  return skipped > 0 ? `${outcome} (${skipped} skipped)` : outcome;
}

function printSuites(suites) {
  const rows = suites.map((suite) => [
    suite.name,
    describeCounts(suite),
    suite.seconds === undefined ? '' : `${suite.seconds} s`,
    suite.purpose,
  ]);
  const width = (column) => Math.max(...rows.map((row) => row[column].length));
  for (const [name, counts, time, purpose] of rows) {
    const cells = [name.padEnd(width(0)), counts.padStart(width(1)), time.padStart(width(2))];
    console.log([...cells, purpose].join('  '));
  }
}

/** Prints what failed in these groups, how to run it again, a line for each suite, and then `N passed, N failed`. Returns the exit status. */
export function printSummary(groups) {
  const results = groups.flatMap((group) =>
    existsSync(summaryFile(group))
      ? readJson(summaryFile(group))
      : { ...withFailure(NO_TESTS, `the ${group} suites did not finish`), rerunName: group },
  );
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map((count) =>
    results.reduce((sum, result) => sum + result[count], 0),
  );
  const all = (field) => results.flatMap((result) => result[field] ?? []);
  console.log(all('tail').join('\n'));
  for (const test of all('flaky')) console.log(`Flaky, and not counted: ${test}`);
  for (const failure of all('failures')) console.log(`Failed: ${failure}`);
  for (const reason of new Set(all('reason'))) {
    const names = results.filter((result) => result.reason === reason).map(({ name }) => name);
    console.log(`Not run: ${names.join(', ')}. ${reason}`);
  }
  const again = results.filter((result) => result.failed > 0).map(({ rerunName }) => rerunName);
  if (failed > 0) console.log(`\nTo run these again: npm run suite -- ${again.join(',')}\n`);
  // A group that did not finish has saved no suites.
  printSuites(results.filter(({ name }) => name !== undefined));
  console.log(`\n${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  return failed > 0 ? 1 : 0;
}
