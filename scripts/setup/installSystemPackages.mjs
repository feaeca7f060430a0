/** Installs the missing packages of `systemPackages.mjs`. `--release` adds those that only `npm run test:release` needs. */
import { parseArgs } from 'node:util';
import { installWithApt } from './apt.mjs';
import { missingFrom, PACKAGE_SETS, RELEASE_PACKAGE_SETS } from './systemPackages.mjs';

const { release } = parseArgs({ options: { release: { type: 'boolean' } } }).values;

// One set at a time, so that an unavailable package affects only the suites that need it.
for (const packages of [...PACKAGE_SETS, ...(release ? RELEASE_PACKAGE_SETS : [])]) {
  const missing = missingFrom(packages);
  if (missing.length > 0 && !(await installWithApt(missing))) process.exitCode = 1;
}
