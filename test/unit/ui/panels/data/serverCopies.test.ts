/** Reading one znode from each server of a simulated ensemble. */

import { expect, test } from 'vitest';
import { ScriptedEnsemble } from '../../../../sim/scriptedEnsemble.ts';
import {
  type ServerCopy,
  readCopy,
  isBehind,
} from '../../../../../src/ui/panels/data/dialogs/serverCopies.ts';

const DATA = new TextEncoder().encode('42');

test('the page reads a znode from each server, and marks a frozen server and one that lacks a change', async () => {
  const ensemble = new ScriptedEnsemble({ seed: 3, participantCount: 3 });
  ensemble.startAll();
  await ensemble.untilServing();
  const client = await ensemble.connect(1);
  await ensemble.simulation.settle(client.create('/hello', DATA));
  const world = ensemble.clientMachine().boot();
  const ask = (sid: number, path: string): Promise<ServerCopy> =>
    ensemble.simulation.settle(readCopy(world, ensemble.clientAddress(sid), path, true));
  const copies = [await ask(1, '/hello'), await ask(2, '/hello'), await ask(3, '/hello')];
  for (const copy of copies) expect(copy).toMatchObject({ kind: 'found', text: '42', version: 0 });
  expect(copies.map((copy) => isBehind(copy, copies))).toEqual([false, false, false]);
  const none = await ask(2, '/nowhere');
  expect(none).toEqual({ kind: 'missing' });
  expect(isBehind(none, [...copies, none])).toBe(true);
  ensemble.machine(2).freeze();
  expect(await ask(2, '/hello')).toEqual({ kind: 'noReply' });
});
