/** Runs the last release's Playwright specs, and opens every release's browser data, against the packed package. Arguments go to Playwright. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { runVisibly } from '../../scripts/setup/programs.mjs';
import { configureSpecs, playwrightCli } from './playwright.mjs';
import {
  compilePages,
  install,
  installed,
  LAST_RELEASE,
  removeProject,
  scratch,
} from './project.mjs';

const testDir = `released/${LAST_RELEASE}/examples`;

/** The release's example specs that today's manual still has, with the same helpers and applications. The suite `examples` runs them. */
function findUnchangedSpecs() {
  const read = (file) => (existsSync(file) ? readFileSync(file, 'utf8') : null);
  const files = readdirSync(join(scratch, testDir), { recursive: true })
    .filter((name) => extname(name) !== '')
    .map((name) => ({ name, text: read(join(scratch, testDir, name)) }));
  const changed = new Set(
    files.filter(
      ({ name, text }) => text !== read(join(installed, 'docs/examples/playwright', name)),
    ),
  );
  // A file that names a changed helper or application has changed too. The loop visits what it adds.
  for (const { name } of changed) {
    const stem = basename(name, extname(name));
    for (const file of files) if (file.text.includes(stem)) changed.add(file);
  }
  return files
    .filter((file) => file.name.endsWith('.spec.ts') && !changed.has(file))
    .map(({ name }) => name);
}

try {
  install();
  compilePages();
  // The examples find their applications in their own test directory.
  const projects = [{ testIgnore: 'examples/*' }, { testDir, testIgnore: findUnchangedSpecs() }];
  configureSpecs('released', { projects, report: process.env.TEST_REPORT });
  process.exitCode = runVisibly('node', [playwrightCli, 'test', ...process.argv.slice(2)], {
    cwd: scratch,
  });
} finally {
  removeProject();
}
