/** Every command in the docs names scripts, steps, files and options that exist. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { SUITES, TIERS } from '../../../scripts/suites/suites.mjs';
import { USAGE } from '../../../src/cli/commandHelp.ts';
import { readCommand } from '../../../src/cli/commandLine.ts';
import { DOC_PAGES, shellLinesOf } from './docPages.ts';

const { scripts }: { readonly scripts: Readonly<Record<string, string>> } = JSON.parse(
  readFileSync('package.json', 'utf8'),
);

const flagsIn = (words: readonly string[]): readonly string[] =>
  words.filter((word) => /^--\w/.test(word));

/** What is wrong with these words behind `tabkeeper`. */
function programProblem(words: readonly string[]): string | undefined {
  const command = readCommand(words, undefined);
  if (command.kind === 'bad') return command.problem;
  if (!('args' in command)) return undefined;
  const usage = USAGE.split('\n\n').find((text) => text.startsWith(`tabkeeper ${command.kind} `));
  return flagsIn(words).find(
    (flag) => !usage?.includes(`[${flag}`) && !usage?.includes(` ${flag} `),
  );
}

/** What is wrong with `npm run <name>` and these words behind it. */
function scriptProblem(name: string, words: readonly string[]): string | undefined {
  const [, suite] = name === 'suite' ? words : [];
  if (suite !== undefined && /^--help$|^</.test(suite)) return undefined;
  if (suite !== undefined && Object.hasOwn(TIERS, suite)) return undefined;
  const script =
    suite === undefined
      ? scripts[name]
      : SUITES.find((one) => one.name === suite)?.command.join(' ');
  if (script === undefined) return `there is no "${suite ?? name}"`;
  const [, benchmark] = name === 'bench' ? words : [];
  // The last command of a script receives the arguments.
  const file =
    benchmark === undefined || benchmark.startsWith('<')
      ? /scripts\/\S+\.mjs/.exec(script.split(' -- ').at(-1) ?? '')?.[0]
      : `scripts/bench/${benchmark}.mjs`;
  if (file === undefined) return undefined;
  if (!existsSync(file)) return `there is no ${file}`;
  const source = readFileSync(file, 'utf8');
  const isOption = (flag: string): boolean =>
    new RegExp(`^ +'?${flag.slice(2)}'?: \\{ type:`, 'm').test(source);
  return flagsIn(words).find((flag) => !isOption(flag));
}

/** What is wrong with these words behind `npm test`. */
function filterProblem([dashes, filter = '']: readonly string[]): string | undefined {
  if (dashes !== '--') return dashes;
  const files = readdirSync('test/unit', { recursive: true, encoding: 'utf8' });
  return files.some((file) => file.includes(filter)) ? undefined : filter;
}

const isMissing = (path: string): boolean => path.includes('/') && !existsSync(path);

const OURS = /^(?:(?:npx --no-install |node bin\/)?tabkeeper(?:\.js)?|npm start(?: --)?)(?: |$)/;

/** "`tabkeeper server` runs ..." names a command without its arguments; `tabkeeper run 1` begins a file. */
const isOnlyName = (line: string): boolean => /^tabkeeper(?: \w+$| run )/.test(line);

/** Undefined when nothing is wrong, or when the line is no command of ours. */
function problemOf(line: string): string | undefined {
  const [command = ''] = line.replace(/^(?:[A-Z_]+=\S* )+/, '').split(' > ');
  const wordsOf = (text: string): string[] => text.match(/"[^"]*"|\S+/g) ?? [];
  const [program, verb, ...rest] = wordsOf(command);
  if (isOnlyName(line)) return undefined;
  if (
    /^npx (?:-y |--yes )?tabkeeper|^npm (?:i|install|add) (?:-\S+ )*tabkeeper(?:@| |$)/.test(
      command,
    )
  )
    return 'this could download a package that is not ours';
  if (OURS.test(command)) return programProblem(wordsOf(command.replace(OURS, '')));
  if (program === 'npm' && verb === 'test') return filterProblem(rest);
  if (program === 'npm' && verb === 'run') return scriptProblem(rest[0] ?? '', rest.slice(1));
  if (program === 'npx' || program === 'node') return [verb ?? '', ...rest].find(isMissing);
  return undefined;
}

const written = [...DOC_PAGES, 'CHANGELOG.md'].flatMap((page) =>
  shellLinesOf(page).map((line) => ({ page, line, problem: problemOf(line) })),
);

test('the docs name only commands and options that exist', () => {
  expect(written.filter(({ line }) => /^(?:npm|npx|node) /.test(line)).length).toBeGreaterThan(60);
  expect(written.filter(({ problem }) => problem !== undefined)).toEqual([]);
});

test.each([
  ['npx tabkeeper'],
  ['npm install --save-dev tabkeeper'],
  ['npx --no-install tabkeeper --hots'],
  ['npx --no-install tabkeeper join "http://a/#room=b" --dat my-room'],
  ['npm start -- --hots'],
  ['npm run bench -- tab'],
  ['npm run bench -- server --olny set100'],
  ['npm run sim -- --seed 7'],
  ['npm test -- units'],
  ['npx vitest run test/unit/lesson'],
  ['UPDATE_TRANSCRIPTS=1 npm run test:units'],
  ['npm run suite -- units'],
  ['npm run suite -- sim-rooms --seed 7'],
])('%s would be found', (line) => {
  expect(problemOf(line)).toBeDefined();
});
