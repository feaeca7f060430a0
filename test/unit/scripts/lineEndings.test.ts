import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const MIXED = 'one\r\ntwo\n';
const FILES = {
  'src/code.ts': 'one\ntwo\n',
  '.ci/run': 'one\ntwo\n',
  'test/golden/fourlw/answer.txt': MIXED,
  'test/package/released/0.1.0-1/zoo.cfg': MIXED,
  'test/unit/server.log.gz': MIXED,
};

test('git for Windows checks out sources with LF, and recorded files unchanged', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-crlf-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  // In a hook, git's own variables point to the project's repository.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('GIT_')),
  );
  const git = (...args: readonly string[]) =>
    execFileSync('git', ['-c', 'core.autocrlf=true', ...args], { cwd: folder, env, stdio: 'pipe' });
  copyFileSync('.gitattributes', join(folder, '.gitattributes'));
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }

  git('init');
  git('add', '--force', '.');
  git('checkout-index', '--all', '--prefix=checkout/');

  for (const [path, text] of Object.entries(FILES)) {
    expect(readFileSync(join(folder, 'checkout', path), 'utf8'), path).toBe(text);
  }
});
