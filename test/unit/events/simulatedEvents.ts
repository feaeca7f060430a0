/**
 * Records the events of a simulated ensemble: an election, writes, the loss of the leader, and a stale server's return.
 */

import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import type { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';
import { SERVER_TOPICS } from '../../../src/platform/sim/simWorld.ts';

const NO_DATA = new Uint8Array();

export function recorded(ensemble: SimEnsemble): ProbeRecord[] {
  const records: ProbeRecord[] = [];
  ensemble.simulation.subscribe(SERVER_TOPICS, (record) => records.push(record));
  return records;
}

async function write(ensemble: ScriptedEnsemble, sid: number, paths: readonly string[]) {
  const client = await ensemble.connect(sid);
  for (const path of paths) await ensemble.simulation.settle(client.create(path, NO_DATA));
  await ensemble.simulation.settle(client.close());
}

/** Three servers elect 3, write, lose server 1 for twelve more transactions, and lose their leader. */
export async function recordFailover(seed = 7): Promise<readonly ProbeRecord[]> {
  const ensemble = new ScriptedEnsemble({ seed, participantCount: 3 });
  const records = recorded(ensemble);
  ensemble.startAll();
  await ensemble.untilServing();
  await write(ensemble, 1, ['/color', '/shape']);
  ensemble.crash(1);
  await write(
    ensemble,
    2,
    Array.from({ length: 10 }, (_, index) => `/late-${index}`),
  );
  ensemble.start(1);
  await ensemble.untilServing(1, 2, 3);
  ensemble.crash(3);
  await ensemble.untilServing(1, 2);
  // As in tabs, whose clocks start at the wall clock's time.
  return records.map((record) => ({ ...record, wallTimeMs: record.timeMs }));
}
