/** `tabkeeper diagnose` on files and folders. */

import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { IncidentHost } from '../../../../../src/extras/diagnose/incidentHost.ts';
import { runDiagnose } from '../../../../../src/extras/diagnose/node/diagnoseCommand.ts';
import { findInputs } from '../../../../../src/extras/diagnose/node/diagnoseInputs.ts';
import { file, serverLog, START } from '../serverLogs.ts';

const SLOW_DISK = 'test/unit/extras/diagnose/incidents/slow-disk';
const HEALTHY = serverLog(1, START[0] ?? []);

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'diagnose-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function diagnose(...args: readonly string[]): Promise<string> {
  const printed: string[] = [];
  vi.spyOn(console, 'log').mockImplementation((text: string) => void printed.push(text));
  await runDiagnose(args);
  return printed.join('\n');
}

test('--json gives the same result as the page', async () => {
  const { finding } = await new IncidentHost().read(
    readdirSync(SLOW_DISK).map((name) =>
      file(name, new Uint8Array(readFileSync(join(SLOW_DISK, name)))),
    ),
    () => {},
  );
  expect(finding.causes[0]?.kind).toBe('slowDisk');
  expect(JSON.parse(await diagnose(SLOW_DISK, '--json'))).toMatchObject({
    outcome: 'found',
    summary: finding.summary,
    causes: finding.causes.map(({ kind, certainty, title, text, remedy, servers }) => ({
      kind,
      certainty,
      title,
      text: `${text} ${remedy}`,
      servers,
    })),
  });
  expect(process.exitCode).toBeUndefined();
});

test('the text report cites the file and line of the evidence', async () => {
  const report = await diagnose(SLOW_DISK);
  expect(report).toMatch(/^(Certain|Likely): .*disk/m);
  expect(report).toMatch(/slow-disk\/server\.\d\.log\.gz:\d+: .*fsync-ing the write ahead log/);
});

test('folders are searched recursively, and a file that is reached twice counts once', async () => {
  mkdirSync(join(folder, 'logs'));
  const log = write('logs/zk.log', HEALTHY);
  write('lib.jar', 'PK\x03\x04');
  symlinkSync(folder, join(folder, 'logs/loop'), 'junction');
  expect(JSON.parse(await diagnose(folder, log, '--json'))).toMatchObject({
    outcome: 'nothingWrong',
    files: [{ path: expect.stringMatching(/logs\/zk\.log$/), kind: 'log', server: 1 }],
  });
});

test('the files that macOS and Windows add are not read, even if a shell’s pattern names them', async () => {
  mkdirSync(join(folder, '__MACOSX'));
  write('zk.log', HEALTHY);
  for (const name of ['__MACOSX/._zk.log', '._zk.log', '.DS_Store']) write(name, 'Mac OS X');
  const inputs = await findInputs([folder, write('Thumbs.db', '')], () => Promise.resolve(folder));
  expect(inputs).toMatchObject([{ path: expect.stringMatching(/\/zk\.log$/) }]);
});

test('"-" reads standard input', async () => {
  const stdin = Readable.from([Buffer.from(HEALTHY)]) as typeof process.stdin;
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin);
  expect(await diagnose('-')).toContain('standard input: log, server 1, 12 lines');
});

test('a log that grows while it is read is read up to its size at the start', async () => {
  const log = write('zk.log', HEALTHY.repeat(500));
  const inputs = await findInputs([log], () => Promise.resolve(folder));
  const { files } = await new IncidentHost().read(inputs, () => appendFileSync(log, HEALTHY));
  expect(files).toMatchObject([{ lineCount: 12 * 500 }]);
});

test('control characters in a log never reach the terminal', async () => {
  const message = 'Odd \x1b]0;title\x07 \x1b[2J \x9b1m \x7f \u202e \b path';
  const log = write('zk.log', serverLog(1, [`03:00:00.000 ERROR ${message}`]));
  const [text, json] = [await diagnose(log), await diagnose(log, '--json')];
  expect(text).toContain('1 x ERROR Odd \\u001b]0;title\\u0007');
  expect(text + json).toMatch(/^[\n -~‘’“”]*$/);
  expect(JSON.parse(json)).toMatchObject({ unexplained: [{ message }] });
});

test('a missing path, an empty folder and an unknown option are errors', async () => {
  const missing = join(folder, 'gone.log');
  await expect(diagnose(SLOW_DISK, missing)).rejects.toThrow(
    `Cannot read ${missing}: no such file`,
  );
  await expect(diagnose(folder)).rejects.toThrow(`There are no files in ${folder}.`);
  await expect(diagnose(SLOW_DISK, '--yaml')).rejects.toThrow("Unknown option '--yaml'");
});

test('without a path, it says what it needs and exits with status 2', async () => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => {});
  expect(await diagnose('--json')).toBe('');
  expect(error).toHaveBeenCalledWith(expect.stringContaining('needs log files or folders'));
  expect(process.exitCode).toBe(2);
});
