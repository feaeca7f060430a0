/** `npm run conformance`: writes the table in docs/fidelity.md from the results that the interop suites have saved. */
import { readFileSync, writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { createVitest } from 'vitest/node';
import { readSavedOutcome } from '../../test/interop/frame/conformanceReporter.ts';
import { conformanceText, withConformance } from '../../test/interop/frame/conformanceTable.ts';

const PAGE = 'docs/fidelity.md';

const vitest = await createVitest('test', { project: ['interop*'], watch: false });
const files = (await vitest.globTestSpecifications()).map(({ project, moduleId }) => {
  const file = relative('test/interop', moduleId);
  return { suite: project.name, file, outcome: readSavedOutcome(project.name, file) };
});
await vitest.close();

const missing = files.filter(({ outcome }) => outcome === null);
if (missing.length > 0) {
  console.error(
    'Some files have no results for this version. Run npm run test:all and npm run test:release, or:',
  );
  for (const suite of new Set(missing.map((each) => each.suite))) {
    const names = missing.flatMap((each) => (each.suite === suite ? each.file : []));
    console.error(`  npm run suite -- ${suite} ${names.join(' ')}`);
  }
  process.exit(1);
}
const suites = files.map(({ outcome }) => outcome);
const lastMs = Math.max(...suites.map(({ endedAtMs }) => endedAtMs));
const text = conformanceText({
  day: new Intl.DateTimeFormat('en-GB', { dateStyle: 'long' }).format(lastMs),
  runtimes: suites[0].runtimes,
  suites,
  conversationCount: suites.reduce((sum, { conversationCount }) => sum + conversationCount, 0),
});
writeFileSync(PAGE, withConformance(readFileSync(PAGE, 'utf8'), text));
console.log(`Recorded in ${PAGE}.`);
