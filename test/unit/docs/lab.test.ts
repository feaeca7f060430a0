/**
 * The lab and faults pages list every command in the syntax that the lab accepts, and the lab page
 * states the right limits.
 */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { COMMAND_VERBS } from '../../../src/faults/command.ts';
import { parseRunLine } from '../../../src/extras/lab/commands.ts';
import {
  MAX_DATA_BYTES,
  MAX_COMMANDS_COUNT,
  MAX_RUN_LENGTH,
  MAX_SERVERS_COUNT,
} from '../../../src/inspect/runs/runLimits.ts';
import { parseRun } from '../../../src/extras/lab/runText.ts';
import { LONGEST_LINK_LENGTH } from '../../../src/extras/lab/pages/lab/share/runSharing.ts';

const read = (name: string): string =>
  readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8');
const page = read('lab.md');
const [faults = ''] = read('faults.md').split('\n## ');
const commands = `${faults}\n${page.split('## Commands')[1]?.split('\n## ')[0] ?? ''}`;

test('the tables list every command in the syntax that the lab accepts', () => {
  const written = [...commands.matchAll(/^\| (?:`([^`]+)`|<code>([^<]+)<\/code>)/gm)].map(
    ([, code, html = '']) => code?.replace('\\|', '|') ?? html.replace('&#124;', '|'),
  );
  for (const command of written) expect(() => parseRunLine(command, 3)).not.toThrow();
  expect(new Set(written.map((command) => command.split(' ')[0]))).toEqual(new Set(COMMAND_VERBS));
});

test('the lab opens the run on the page', () => {
  const text = /```\n(tabkeeper run[\s\S]*?)```/.exec(page)?.[1] ?? '';
  expect(parseRun(text).commands).toHaveLength(4);
});

test('the page states the same limits as the code', () => {
  const limits = page.split('| Limit')[1] ?? '';
  for (const limit of [
    `${MAX_DATA_BYTES / 1024 ** 2} MiB`,
    `${MAX_RUN_LENGTH / 1024 ** 2} MiB`,
    MAX_COMMANDS_COUNT.toLocaleString('en'),
    `${MAX_SERVERS_COUNT} each`,
    `${LONGEST_LINK_LENGTH / 1024} KiB`,
  ]) {
    expect(limits).toMatch(new RegExp(`\\| ${limit}\\b`));
  }
  const [, days = ''] = /simulated time +\| (\d+) days/.exec(limits) ?? [];
  const endMs = Number(days) * 24 * 60 * 60 * 1_000;
  const runUntil = (timeMs: number) => parseRun(`tabkeeper run 1\nensemble 3\n@${timeMs} start 1`);
  expect(runUntil(endMs).commands).toHaveLength(1);
  expect(() => runUntil(endMs + 1)).toThrow('the time or event count is too large');
});
