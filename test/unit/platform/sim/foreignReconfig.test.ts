/** Restored data that contains another ensemble's reconfiguration must not change this ensemble's members. */

import { expect, it, vi } from 'vitest';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import { CONFIG_FILE } from '../../../../src/core/storage/configStore.ts';
import { CONFIG_NODE } from '../../../../src/core/tree/paths.ts';
import { decodeUtf8, encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { reconfig, reconfigurable, untilVoters, voterLines } from './traps/reconfigScene.ts';

// Simulations are CPU-bound, so allow for a busy machine.
vi.setConfig({ testTimeout: 60_000 });

type Files = ReadonlyMap<string, Uint8Array>;

const ROOM: Partial<PeerConfig> = { reconfigEnabled: true, restrictedReconfig: true };

/** Like a downloaded zip, it has the logs, snapshots and epochs, and no configuration. */
const backUp = (ensemble: ScriptedEnsemble): Files =>
  new Map([...ensemble.machine(3).disk.durableFiles()].filter(([name]) => name !== CONFIG_FILE));

function restore(ensemble: ScriptedEnsemble, sid: number, files: Files): void {
  for (const [name, bytes] of files) ensemble.machine(sid).disk.put(name, bytes);
}

/** An ensemble in which server 4 has replaced server 1 or 2. */
async function replaceVoter(sid: number) {
  const ensemble = await reconfigurable({ observers: 1, config: ROOM });
  const client = await ensemble.connect(3);
  await ensemble.simulation.settle(client.create('/before', encodeUtf8('')));
  await ensemble.simulation.sleep(100);
  const before = backUp(ensemble);
  await reconfig(ensemble, 3, { joiningServers: voterLines(4), leavingServers: String(sid) });
  await untilVoters(
    ensemble,
    [1, 2, 3, 4].filter((voter) => voter !== sid),
  );
  await ensemble.simulation.settle(client.create('/after', encodeUtf8('')));
  await ensemble.simulation.sleep(100);
  return { ensemble, before, after: backUp(ensemble) };
}

const emptyRoom = (): ScriptedEnsemble =>
  new ScriptedEnsemble({
    seed: 2,
    participantCount: 3,
    observerCount: 1,
    config: ROOM,
    checked: false,
  });

const configNodeOf = (ensemble: ScriptedEnsemble, sid: number): string =>
  decodeUtf8(ensemble.memory(sid)?.getNode(CONFIG_NODE)?.data ?? new Uint8Array());

it('a server that receives it in a DIFF never saves it, so a crash cannot make it count', async () => {
  const { before, after } = await replaceVoter(1);
  const room = emptyRoom();
  restore(room, 1, before);
  for (const sid of [2, 3]) restore(room, sid, after);
  const seen: string[] = [];
  room.simulation.subscribe(['peer', 'zab'], ({ sid, event }) => {
    if (event.type === 'synchronizing' && sid === 1n) seen.push(event.sync);
    if (event.type === 'membership') seen.push(`server ${sid} saved ${event.next?.voters.join()}`);
  });
  room.startAll();
  await untilVoters(room, [1, 2, 3]);
  expect(seen).toEqual(['DIFF']);
  expect(room.memory(1)?.getNode('/after')).toBeDefined();
  for (const sid of [1, 2, 3, 4]) {
    expect(configNodeOf(room, sid)).toBe(room.verifier.toString());
  }
});

it('does not stay in /zookeeper/config if it has the zxid of this ensemble’s own change', async () => {
  const [own, other] = [await replaceVoter(1), await replaceVoter(2)];
  expect(own.ensemble.verifier.version).toBe(other.ensemble.verifier.version);
  const room = emptyRoom();
  const ownConfig = own.ensemble.machine(3).disk.durable(CONFIG_FILE) ?? new Uint8Array();
  for (const sid of [2, 3]) restore(room, sid, new Map(other.after).set(CONFIG_FILE, ownConfig));
  room.start(2, 3);
  await untilVoters(room, [2, 3, 4]);
  expect(configNodeOf(room, 2)).toBe(own.ensemble.verifier.toString());
});
