/** The manual's examples for other languages and test runners, against the packed package. */
import { afterAll, beforeAll, test } from 'vitest';
import { install, project, removeProject, run, scratch, TABS_LIMIT_MS } from './project.mjs';
import { simulateInJest } from './runners.mjs';

const LIMITED = { timeout: TABS_LIMIT_MS };

beforeAll(install);
afterAll(removeProject);

test('the example for pytest passes', () => {
  run('/usr/bin/python3', ['-m', 'pytest', 'recipes/test_lock.py'], LIMITED);
});

test('the example for JUnit passes', () => {
  const jars = ['zookeeper', 'junit4', 'hamcrest-core'].map(
    (name) => `/usr/share/java/${name}.jar`,
  );
  const classPath = [...jars, 'recipes'].join(':');
  run('javac', ['-cp', classPath, 'recipes/LockTest.java']);
  run('java', ['-cp', classPath, 'org.junit.runner.JUnitCore', 'LockTest'], LIMITED);
});

test('the example for C passes', () => {
  run('cc', ['-DTHREADED', 'recipes/lock.c', '-lzookeeper_mt', '-o', 'lock']);
  run('./lock', [], LIMITED);
});

test('simulate() works in Jest', () => simulateInJest(project, scratch));
