import { readFileSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { MUTANTS } from '../../../sim/mutants/mutants.ts';

test('there are enough mutants, each with its own name', () => {
  expect(MUTANTS.length).toBeGreaterThanOrEqual(25);
  expect(new Set(MUTANTS.map(({ name }) => name)).size).toBe(MUTANTS.length);
});

/** Apache ZooKeeper issues that each need a regression scenario. */
const TRAPS = [
  335, 1154, 1277, 1324, 1549, 1783, 2172, 2778, 2819, 2845, 2872, 3023, 3642, 3814, 3829, 3911,
  4394, 4643, 4646, 4685, 4712, 4785, 4837, 4882, 4925, 5094,
];

const TRAPS_DIR = new URL('./traps/', import.meta.url);

test.each(TRAPS)('the traps include a scenario for ZOOKEEPER-%i', (issue) => {
  const sources = readdirSync(TRAPS_DIR).map((name) =>
    readFileSync(new URL(name, TRAPS_DIR), 'utf8'),
  );
  expect(sources.join('\n')).toMatch(new RegExp(`\\(ZOOKEEPER-(\\d+, )*${issue}[,)]`));
});

test('the code that each mutant replaces exists exactly once', () => {
  for (const mutant of MUTANTS) {
    for (const { file, from } of [mutant, ...(mutant.also ?? [])]) {
      const source = readFileSync(new URL(`../../../../src/${file}`, import.meta.url), 'utf8');
      expect(source.split(from).length, `${mutant.name}: ${file}`).toBe(2);
    }
  }
});
