/**
 * Keeps the logs of staged incidents for the unit tests, compressed and without irrelevant lines:
 *
 *   node test/interop/incidents/keep.mjs /tmp/incidents
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';

const KEPT = fileURLToPath(new URL('../../unit/extras/diagnose/incidents/', import.meta.url));
/** Questions of the staging itself, and what a server says of its machine and its settings. */
const SILENT =
  /Processing srvr command|Server environment:(java|os|user)\.|zookeeper\.(?!version=)\S+ ?[=:]|Using .* as |JMX|MBean/;
/** A server repeats some warnings for each of thousands of transactions. */
const REPEATED = /Current zxid \d+ is <=/;
const FEW = 5;

function trimmed(log) {
  let repeatedCount = 0;
  return log
    .split('\n')
    .filter((line) => !SILENT.test(line))
    .filter((line) => !REPEATED.test(line) || ++repeatedCount <= FEW)
    .join('\n');
}

const [from = '/tmp/incidents'] = process.argv.slice(2);
let keptBytes = 0;
for (const name of readdirSync(from)) {
  const target = join(KEPT, name);
  rmSync(target, { recursive: true, force: true });
  mkdirSync(target, { recursive: true });
  for (const file of readdirSync(join(from, name)).filter((each) => each.endsWith('.log'))) {
    const packed = gzipSync(trimmed(readFileSync(join(from, name, file), 'utf8')), { level: 9 });
    keptBytes += packed.length;
    writeFileSync(join(target, `${file}.gz`), packed);
  }
}
console.log(`${Math.ceil(keptBytes / 1024)} kB are in ${KEPT}.`);
