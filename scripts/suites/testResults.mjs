/** Turns exit statuses and the JSON reports of Vitest and Playwright into one summary. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/** How much the summary repeats of a failed test's message, and of a failed script's output. */
const MESSAGE_LINES = 14;
const OUTPUT_LINES = 30;
/** The summary names the files that took at least this long. `DURATIONS_FILE` has them all. */
const SLOW_FILE_MS = 20_000;
const DURATIONS_FILE = 'test-results/durations.txt';

export const reportFile = (script) => resolve(`test-results/${script}.json`);
export const summaryFile = (group) => reportFile(`${group}.summary`);

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));
const firstLines = (message = '') =>
  stripVTControlCharacters(message).split(/\n+/).slice(0, MESSAGE_LINES).join('\n');
const NO_TESTS = { passed: 0, failed: 0, skipped: 0, failures: [], flaky: [], files: [] };

function writeJson(file, value) {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(value));
}

const withFailure = (result, message, count = 1) => ({
  ...result,
  failed: result.failed + count,
  failures: [...result.failures, message],
});

const describeTest = (test) => `${test.fullName}: ${firstLines(test.failureMessages[0])}`;

function readVitest({ testResults, numPassedTests, numPendingTests, numTodoTests }) {
  const failures = testResults.flatMap(({ name, status, message, assertionResults }) => {
    const failed = assertionResults.filter((test) => test.status === 'failed');
    // A file also fails if it cannot be loaded or if one of its hooks throws.
    if (status === 'failed' && failed.length === 0) return [`${name}: ${firstLines(message)}`];
    return failed.map(describeTest);
  });
  // A test that passes on a retry keeps the errors of its earlier attempts.
  const flaky = testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .filter((test) => test.status === 'passed' && test.failureMessages.length > 0)
    .map(describeTest);
  const skipped = numPendingTests + numTodoTests;
  return {
    passed: numPassedTests - flaky.length,
    failed: failures.length,
    skipped,
    failures,
    flaky,
    files: testResults.map(({ name = '', startTime, endTime }) => ({
      // The suite `unit-slow` runs in a copy of the project.
      name: name.slice(name.lastIndexOf('/test/') + 1),
      durationMs: endTime - startTime,
    })),
  };
}

const specsOf = (suite) => [...(suite.specs ?? []), ...(suite.suites ?? []).flatMap(specsOf)];

const describeSpecs = (suites, matches) =>
  suites
    .flatMap(specsOf)
    .filter(matches)
    .map((spec) => `${spec.title}: ${firstLines(spec.tests[0]?.results[0]?.error?.message)}`);

/** Includes retries, but not `beforeAll`, which Playwright does not report. */
const durationOf = (suite) =>
  specsOf(suite)
    .flatMap((spec) => spec.tests)
    .flatMap((test) => test.results)
    .reduce((sum, { duration }) => sum + duration, 0);

const readPlaywright = ({ stats, errors, suites }) => ({
  passed: stats.expected,
  failed: stats.unexpected + errors.length,
  skipped: stats.skipped,
  failures: [
    ...errors.map((error) => firstLines(error.message)),
    ...describeSpecs(suites, (spec) => !spec.ok),
  ],
  flaky: describeSpecs(suites, (spec) => spec.tests[0]?.status === 'flaky'),
  files: suites.map((suite) => ({ name: suite.file, durationMs: durationOf(suite) })),
});

/** Writes the report of a suite that cannot run on this machine. */
export const reportSkippedSuite = (file) => writeJson(file, { isSuiteSkipped: true });

function readResult({ status, output, report }) {
  const tail = output.trimEnd().split('\n').slice(-OUTPUT_LINES).join('\n');
  const fail = (result, reason) => withFailure(result, `${reason}\n${tail}`.trimEnd());
  if (report === undefined) {
    return status === 0 ? { ...NO_TESTS, passed: 1 } : fail(NO_TESTS, `exit status ${status}`);
  }

  let json;
  try {
    json = readJson(report);
  } catch (error) {
    return fail(NO_TESTS, `exit status ${status} and no readable report (${error.message})`);
  }
  if (json.isSuiteSkipped) return { ...NO_TESTS, skipped: 1 };
  const result = 'stats' in json ? readPlaywright(json) : readVitest(json);
  if (result.failed > 0 || (status === 0 && result.passed > 0)) return result;
  return fail(result, `exit status ${status} after ${result.passed} passed tests`);
}

/** The counts, failure messages and durations of one script. Without a `report` file it counts as one test. */
export function resultOf({ script, status, output, report, durationMs }) {
  let result = readResult({ status, output, report });
  if (process.env.CI === 'true' && result.skipped > 0) {
    const message = `${result.skipped} skipped, which is not allowed when CI=true`;
    result = withFailure({ ...result, skipped: 0 }, message, result.skipped);
  }
  const named = (message) => `${script}: ${message}`;
  const [failures, flaky] = [result.failures.map(named), result.flaky.map(named)];
  return { ...result, script, durationMs, failures, flaky };
}

export const saveResults = (group, results) => writeJson(summaryFile(group), results);

/** A line for each script, followed by its files that took at least `minFileMs`. The longest come first. */
function describeDurations(results, minFileMs) {
  const longestFirst = (items) => items.toSorted((one, other) => other.durationMs - one.durationMs);
  const line = (durationMs, name) => `${(durationMs / 1000).toFixed(1).padStart(7)} s  ${name}\n`;
  return longestFirst(results.filter(({ script }) => script !== undefined))
    .flatMap(({ script, durationMs, files }) => [
      line(durationMs, script),
      ...longestFirst(files)
        .filter((file) => file.durationMs >= minFileMs)
        .map((file) => line(file.durationMs, `  ${file.name}`)),
    ])
    .join('');
}

/** Prints the durations and the flaky and failed tests of these groups, and then `N passed, N failed`. Returns the exit status. */
export function printSummary(groups) {
  const results = groups.flatMap((group) =>
    existsSync(summaryFile(group))
      ? readJson(summaryFile(group))
      : withFailure(NO_TESTS, `the ${group} suites did not finish`),
  );
  const [passed, failed, skipped] = ['passed', 'failed', 'skipped'].map((count) =>
    results.reduce((sum, result) => sum + result[count], 0),
  );
  mkdirSync(dirname(DURATIONS_FILE), { recursive: true });
  writeFileSync(DURATIONS_FILE, describeDurations(results, 0));
  console.log(`\n${describeDurations(results, SLOW_FILE_MS)}${DURATIONS_FILE} lists every file.`);
  const flaky = results.flatMap((result) => result.flaky);
  for (const test of flaky) console.log(`\nFlaky: ${test}`);
  for (const failure of results.flatMap(({ failures }) => failures)) {
    console.log(`\nFailed: ${failure}`);
  }
  if (flaky.length > 0) console.log(`\n${flaky.length} flaky (needed a retry), not counted below`);
  console.log(`\n${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
  return failed > 0 ? 1 : 0;
}
