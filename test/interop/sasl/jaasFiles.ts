/** JAAS files for one test, and the JVM flags that select them. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Returns a new folder that is removed when the test ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'tabkeeper-sasl-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes a file with these options per section. Since 3.9, ZooKeeper logs in with DIGEST-MD5 only outside FIPS mode. */
export function jaasFlags(sections: Readonly<Record<string, string>>): string[] {
  const file = join(temporaryFolder(), 'jaas.conf');
  const text = Object.entries(sections).map(
    ([name, options]) =>
      `${name} {\n  org.apache.zookeeper.server.auth.DigestLoginModule required // a comment\n  ${options};\n};\n`,
  );
  writeFileSync(file, text.join(''));
  return [`-Djava.security.auth.login.config=${file}`, '-Dzookeeper.fips-mode=false'];
}
