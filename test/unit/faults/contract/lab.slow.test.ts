/** The fault scripts in the lab. */

import { test } from 'vitest';
import { createInitialRun } from '../../../../src/inspect/runs/initialRun.ts';
import { Playback } from '../../../../src/extras/lab/playback.ts';
import type { SimEnsemble } from '../../../../src/platform/sim/ensemble.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { KeeperError } from '../../../../src/core/wire/errorCodes.ts';
import { ScriptedClient } from '../../../sim/scriptedClient.ts';
import { type ClientEvent, type Platform, runScript, type Write } from './runScript.ts';
import { scriptsFor } from './scripts.ts';

for (const script of scriptsFor('lab')) {
  test(script.title, async () => runScript(script, await startLab()));
}

async function startLab(): Promise<Platform> {
  const events: ClientEvent[] = [];
  const playback = new Playback(
    { setup: createInitialRun({ pace: 'real', seed: 7 }).setup, commands: [] },
    {
      record: () => {},
      client: (_name, event) => {
        if (event.type === 'connected') events.push('connected');
        if (event.type === 'lost') events.push(event.expired ? 'expired' : 'disconnected');
      },
    },
  );
  const { ensemble } = playback.world;
  const { simulation } = ensemble;
  playback.do('start 1 2 3');
  await ensemble.untilServing();
  const trueWallMs = ensemble.machine(1).world?.clock.wallTime() ?? 0;
  const wallOffsetMs = trueWallMs - simulation.time.nowMs;
  return {
    name: 'lab',
    leader: Number(ensemble.leader()),
    fault: (line) => {
      playback.do(line);
      return Promise.resolve(null);
    },
    write: async (server, limitMs) => {
      let result: Write | null | undefined;
      const written = timedWrite(ensemble, server, wallOffsetMs).then((write) => (result = write));
      return (await simulation.until(() => result !== undefined, limitMs)) ? written : null;
    },
    connect: async (server) => {
      playback.do(`client Alice ${server}`);
      await ensemble.until(() => events.includes('connected'), 'Alice connects');
      return { name: 'Alice', events: () => Promise.resolve(events.slice(1)) };
    },
    elapse: (durationMs) => simulation.sleep(durationMs),
  };
}

async function timedWrite(
  ensemble: SimEnsemble,
  server: number,
  wallOffsetMs: number,
): Promise<Write | null> {
  const { time } = ensemble.simulation;
  const client = new ScriptedClient(ensemble.clientMachine().boot(), 4_000);
  try {
    await client.connect(ensemble.clientAddress(server));
    const startMs = time.nowMs;
    const path = await client.create('/write-', new Uint8Array(), CreateMode.PERSISTENT_SEQUENTIAL);
    const tookMs = time.nowMs - startMs;
    const { stat } = await client.getData(path);
    return { tookMs, clockAheadMs: Number(stat.ctime) - (time.nowMs + wallOffsetMs) };
  } catch (error) {
    if (error instanceof KeeperError) return null;
    throw error;
  }
}
