/** What the transaction logs call the demo's writes. */

import { expect, it } from 'vitest';
import type { TxnLabel } from '../../../../../src/events/model/writes/txnLabels.ts';
import { nameDemoWrite } from '../../../../../src/ui/panels/demo/writeNames.ts';
import { OpCode } from '../../../../../src/core/wire/opCodes.ts';

const QUEUED = new Map([['/demo/lock/a', 'Carol']]);

it.each<[keyof typeof OpCode, string, Partial<TxnLabel>, string | undefined]>([
  ['create', '/demo', { laterCount: 7 }, 'demo starts'],
  ['create', '/demo/workers/Carol', {}, 'Carol joins'],
  ['create', '/demo/lock/a', {}, 'Carol queues'],
  ['create', '/demo/lock/b', {}, 'worker queues'],
  ['delete', '/demo/lock/a', { session: 'close' }, 'Carol leaves'],
  ['delete', '/demo/workers/Otter', { session: 'close' }, 'Otter leaves'],
  ['setData', '/demo/jobs', { excerpt: 'done=8' }, 'job 8'],
  ['setData', '/demo/jobs', {}, 'job count'],
  ['setData', '/demo/colour', { value: 'teal' }, 'colour teal'],
  ['create', '/demo/microphone/a', {}, 'phone queues'],
  ['delete', '/demo/microphone/a', {}, 'turn ends'],
  ['setData', '/demo/step', { value: '2' }, 'folded'],
  ['setData', '/demo/workers/Carol', {}, 'folded'],
  ['error', '', { path: null, isFailed: true }, undefined],
  ['create', '/demo/workers/Carol', { isFailed: true }, undefined],
  ['create', '/demo', {}, undefined],
  ['setACL', '/demo/lock/a', {}, undefined],
  ['setData', '/demos/jobs', { excerpt: 'done=8' }, undefined],
])('%s %s %o is %s', (action, path, rest, text) => {
  const name = nameDemoWrite(
    { op: OpCode[action], path, value: null, session: null, ...rest },
    QUEUED,
  );
  expect(name?.isMinor === true ? 'folded' : name?.text).toBe(text);
});
