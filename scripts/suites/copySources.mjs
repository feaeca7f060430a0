/** Copies the project as a fresh clone would have it. */
import { cpSync } from 'node:fs';
import { resolve } from 'node:path';

const UNTRACKED = [
  '.git',
  '.svelte-check',
  'node_modules',
  'dist',
  'coverage',
  'test-results',
  'playwright-report',
];

export function copySources(project, to) {
  const excluded = new Set(UNTRACKED.map((name) => resolve(project, name)));
  cpSync(project, to, { recursive: true, filter: (source) => !excluded.has(resolve(source)) });
}
