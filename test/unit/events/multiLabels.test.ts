/** A multi is labelled by what it writes. */

import { expect, it } from 'vitest';
import { Op, type ZooKeeper } from '../../../src/client/zooKeeper.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sessionId, sid, zxid } from '../../../src/core/wire/ids.ts';
import { OpCode } from '../../../src/core/wire/opCodes.ts';
import { recordFromJson, recordToJson } from '../../../src/events/recording/codecs/eventCodec.ts';
import { isRare } from '../../../src/events/recording/thinning.ts';
import { TxnLabels } from '../../../src/events/model/writes/txnLabels.ts';
import { formatTxnLabel } from '../../../src/events/narration/words/writeText.ts';
import { fitLabel } from '../../../src/ui/views/logs/logText.ts';
import { ScriptedEnsemble } from '../../sim/scriptedEnsemble.ts';
import { recorded } from './simulatedEvents.ts';

type Ops = Parameters<ZooKeeper['multi']>[0];

/** Longer than the part of a payload that reaches another tab. */
const JOBS = JSON.stringify({ done: 1042, last: 'x'.repeat(300) });
const JOB = [Op.check('/', -1), Op.setData('/jobs', JOBS)];

/** The label in another tab, which receives the events for which `isKept` holds. */
async function labelOf(ops: Ops, isKept: (record: ProbeRecord) => boolean = () => true) {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, checked: false });
  const records = recorded(ensemble);
  ensemble.startAll();
  await ensemble.untilServing();
  const client = await ensemble.connect(1);
  await ensemble.simulation.settle(client.create('/jobs', new Uint8Array()));
  await ensemble.simulation.settle(Promise.allSettled([client.multi(ops)]));
  await ensemble.simulation.sleep(3_000);
  const labels = new TxnLabels();
  for (const record of records.filter(isKept)) labels.read(recordFromJson(recordToJson(record)));
  return labels.find(ensemble.status(1)?.zxid ?? expect.fail(), Infinity) ?? expect.fail();
}

it.each<[string, Ops]>([
  ['set /jobs done=1042…', JOB],
  ['set /jobs 7 and 1 more', [Op.setData('/jobs', '7'), Op.create('/a', '')]],
  ['delete /jobs', [Op.delete('/jobs')]],
  ['delete /none in a multi', [Op.create('/a', ''), Op.delete('/none')]],
  ['delete /none in a multi', [Op.setData('/jobs', JOBS), Op.delete('/none')]],
  ['multi', [Op.check('/jobs', -1)]],
])('labels a multi "%s"', async (text, ops) => {
  const label = await labelOf(ops);
  expect(formatTxnLabel(label)).toBe(text);
  expect(label.error).toBe(text.includes('/none') ? 'NoNode' : undefined);
});

it('labels it without the events of single writes too', async () => {
  expect(formatTxnLabel(await labelOf(JOB, ({ event }) => isRare(event)))).toBe('set /jobs');
});

it.each([
  ['/lock-0000000112', /…112$/],
  ['/a ', /a␣$/],
])('tells %j from its neighbours in a narrow cell', async (path, end) => {
  expect(fitLabel(await labelOf([Op.create(path, '')]), 7.7)).toMatch(end);
});

it('keeps a job’s number in a narrow cell', async () => {
  expect(fitLabel(await labelOf(JOB), 7.7)).toContain('done=1042');
});

it.each(['/greeting', '/a-name-that-is-far-too-long'])(
  'keeps the slash of %s in a narrow cell',
  async (path) => {
    expect(fitLabel(await labelOf([Op.create(path, '')]), 7.7)).toMatch(/^create \//);
  },
);

it('decodes a label once, and again when a later event reveals more', () => {
  const labels = new TxnLabels();
  const txn = {
    topic: 'txn',
    zxid: zxid(1n),
    sessionId: sessionId(1n),
    txnType: OpCode.create,
  } as const;
  const read = (event: ProbeRecord['event']) =>
    labels.read({ sid: sid(1), timeMs: 1, wallTimeMs: 1, sequence: 1, event });
  read({ ...txn, type: 'applied', path: null });
  expect(labels.find(txn.zxid, Infinity)).toBe(labels.find(txn.zxid, Infinity) ?? expect.fail());
  read({ ...txn, type: 'applied', path: '/a' });
  expect(labels.find(txn.zxid, Infinity)?.path).toBe('/a');
});
