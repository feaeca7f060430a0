/**
 * Stages incidents with real ZooKeeper servers, each under a minute, and keeps what the servers wrote:
 *
 *   node test/interop/incidents/stage.mjs slow-disk healthy
 *   node test/interop/incidents/stage.mjs --out /tmp/incidents       all of them
 */
import { parseArgs } from 'node:util';
import * as incidents from './incidents.ts';

const { values, positionals } = parseArgs({
  options: { out: { type: 'string', default: '/tmp/incidents' } },
  allowPositionals: true,
});
const unknown = positionals.filter((name) => !incidents.incidentNames.includes(name));
if (unknown.length > 0) {
  console.error(
    `No such incident: ${unknown.join(', ')}. There are: ${incidents.incidentNames.join(', ')}.`,
  );
  process.exit(2);
}
for (const name of positionals.length > 0 ? positionals : incidents.incidentNames) {
  console.log(name);
  await incidents.stage(name, values.out);
}
console.log(`The files are in ${values.out}.`);
// Clients whose servers are gone would go on trying.
process.exit();
