/** Runs the table in `test/package/failures` in one test runner, and checks every failure's report. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { gunzipSync } from 'node:zlib';

const LIMIT_MS = 400_000;
const SOURCE = join(import.meta.dirname, '../package/failures');

/** Each runs its file in `cwd`, and returns every test's title and errors. */
const RUNNERS = {
  'node:test': {
    file: 'nodeTest.mjs',
    run(node, files) {
      const reporter = '--test-reporter=./failures/nodeReporter.mjs';
      node('--test', reporter, '--test-reporter-destination=tests.json', ...files);
    },
  },
  vitest: {
    file: 'vitest.mjs',
    run(node, include, cwd) {
      const config = {
        test: { include, globals: true, reporters: 'json', outputFile: 'tests.json' },
      };
      writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify(config)};`);
      node(join(import.meta.dirname, '../../node_modules/vitest/vitest.mjs'), 'run', '--no-cache');
    },
    read: ({ testResults }) =>
      testResults
        .flatMap(({ assertionResults }) => assertionResults)
        .map(({ title, status, failureMessages }) => ({
          title,
          errors: status === 'passed' ? '' : failureMessages.join('\n'),
        })),
  },
  playwright: {
    file: 'playwright.mjs',
    run(node, testMatch, cwd, use) {
      const reporter = './failures/playwrightReporter.mjs';
      const config = { testMatch, workers: 1, reporter, outputDir: 'results', use };
      writeFileSync(
        join(cwd, 'playwright.config.mjs'),
        `export default ${JSON.stringify(config)};`,
      );
      node(join(cwd, '../node_modules/@playwright/test/cli.js'), 'test');
    },
  },
};

const listCreated = (text) =>
  [...text.matchAll(/app:? +create (\/[\w-]+)/g)].map(([, path]) => path);

/** Each recording's errors and znodes. Its report must have the same znodes. */
function readRecordings(cwd) {
  const films = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.film.gz') && !file.includes('attachments'),
  );
  return films.map((file) => {
    const lines = gunzipSync(readFileSync(join(cwd, file)))
      .toString()
      .split('\n')
      .slice(1);
    const notes = lines.map((line) => JSON.parse(line).event).filter(({ type }) => type === 'note');
    const created = listCreated(notes.map(({ text }) => text).join('\n'));
    const report = readFileSync(join(cwd, file.replace(/\.film\.gz$/, '.txt')), 'utf8');
    assert.deepEqual(listCreated(report), created, `the report beside ${file}`);
    assert.match(report, /-- +The test failed/, `the report beside ${file}`);
    const errors = notes.filter(({ failed }) => failed).map(({ text }) => text);
    // A check in a fixture, such as that for a missing await, fails the test only after the cleanup.
    if (!/the \w+ check|unawaited/.test([...errors, ...created].join()))
      assert.doesNotMatch(report, /closed its session[^]*The test failed/, file);
    return { created: created.join(), errors: errors.join('\n') };
  });
}

function listProblems({ title, errors, not, recordings }, allTests, saved) {
  const tests = allTests.filter((test) => test.title === title);
  const texts = tests.map((test) => stripVTControlCharacters(test.errors));
  const hasErrors =
    texts.length === errors.length &&
    errors.every((pattern) => texts.some((text) => pattern.test(text) && !not?.test(text)));
  const lacking = recordings.filter(
    ([pattern, ...created]) =>
      !saved.some((each) => each.created === created.join() && pattern.test(each.errors)),
  );
  const attached = tests.flatMap((test) => test.attached ?? []);
  const count = attached.filter((name) => name.startsWith('what-happened')).length;
  const strayStep = tests
    .flatMap((test) => test.stepFiles ?? [])
    .find((file) => basename(file) !== RUNNERS.playwright.file);
  return [
    ...(hasErrors ? [] : [`its errors are ${JSON.stringify(texts)}`]),
    ...lacking.map((recording) => `no recording has ${recording.join(' ')}`),
    ...(tests[0]?.attached && count !== 3 * recordings.length ? [`it has ${attached}`] : []),
    ...(strayStep === undefined ? [] : [`its step points to ${strayStep}`]),
  ].map((problem) => `"${title}": ${problem}`);
}

/** `project` has Tabkeeper and Playwright installed. `use` is for Playwright's configuration. */
export async function checkFailures(project, runner, use = {}) {
  const cwd = join(project, `failures-${runner.replace(':', '-')}`);
  const { file, run, read = (tests) => tests } = RUNNERS[runner];
  cpSync(SOURCE, join(cwd, 'failures'), { recursive: true });
  mkdirSync(join(cwd, 'twin'));
  cpSync(join(SOURCE, file), join(cwd, 'twin', file));
  let output = '';
  const node = (...args) => {
    const options = { cwd, encoding: 'utf8', timeout: LIMIT_MS };
    const { error, stdout, stderr } = spawnSync(process.execPath, args, options);
    output = stdout + stderr;
    if (error) throw new Error(`${error.message}\n${output}`);
  };
  try {
    run(node, [`failures/${file}`, `twin/${file}`], cwd, use);
    const { CASES } = await import(pathToFileURL(join(cwd, 'failures/cases.mjs')).href);
    const cases = CASES.filter(({ runners = [runner] }) => runners.includes(runner));
    const tests = read(JSON.parse(readFileSync(join(cwd, 'tests.json'), 'utf8')));
    const saved = readRecordings(cwd);
    const problems = cases.flatMap((each) => listProblems(each, tests, saved));
    if (saved.length !== cases.flatMap(({ recordings }) => recordings).length)
      problems.push(`there are ${saved.length} recordings`);
    if (problems.length > 0)
      throw new Error([output, JSON.stringify(saved), ...problems].join('\n'));
  } finally {
    // Other runners in this project would take the files for their tests.
    rmSync(cwd, { recursive: true });
  }
}
