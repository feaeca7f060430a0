/** The manual's examples for other languages and test runners, against the packed package. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { install, project, removeProject, run, scratch, TABS_LIMIT_MS } from './project.mjs';
import { simulateInJest } from './runners.mjs';

const LIMITED = { timeout: TABS_LIMIT_MS };

beforeAll(install);
afterAll(removeProject);

function runPytest(folder) {
  run('/usr/bin/python3', ['-m', 'pytest', `${folder}/test_lock.py`], LIMITED);
}

function runJUnit(folder) {
  const jars = ['zookeeper', 'junit4', 'hamcrest-core'].map(
    (name) => `/usr/share/java/${name}.jar`,
  );
  const classPath = [...jars, folder].join(':');
  run('javac', ['-cp', classPath, `${folder}/LockTest.java`]);
  run('java', ['-cp', classPath, 'org.junit.runner.JUnitCore', 'LockTest'], LIMITED);
}

test('the example for pytest passes', () => runPytest('recipes'));

test('the example for JUnit passes', () => runJUnit('recipes'));

test.each([
  ['test_lock.py', runPytest, '== 2', '== 1'],
  ['LockTest.java', runJUnit, 'assertEquals(2', 'assertEquals(1'],
])('%s saves the report and the recording of a test that fails', (file, runIn, right, wrong) => {
  const films = join(scratch, 'tabkeeper-films');
  rmSync(films, { recursive: true, force: true });
  mkdirSync(join(scratch, 'broken'), { recursive: true });
  const source = readFileSync(join(scratch, 'recipes', file), 'utf8');
  writeFileSync(join(scratch, 'broken', file), source.replace(right, wrong));
  expect(() => runIn('broken')).toThrow();
  const [page, report, ...others] = readdirSync(films)
    .sort()
    .map((name) => readFileSync(join(films, name), 'utf8'));
  expect(others).toEqual([]);
  expect(page).toContain('"kind":"test"');
  expect(report).toMatch(/loseReply dropped[^]*2 children[^]*The test failed/);
  expect(report.split('The test failed')[0]).not.toMatch(/\/lock|closed its session/);
});

test('the example for C passes', () => {
  run('cc', ['-DTHREADED', 'recipes/lock.c', '-lzookeeper_mt', '-o', 'lock']);
  run('./lock', [], LIMITED);
});

test('simulate() works in Jest', () => simulateInJest(project, scratch));
