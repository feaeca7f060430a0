/** What the transaction logs call the demo's writes. */

import { expect, it } from 'vitest';
import type { TxnLabel } from '../../../../../src/events/txns/txnLabels.ts';
import { nameDemoWrite } from '../../../../../src/ui/panels/demo/writeNames.ts';

const QUEUED = new Map([['/demo/lock/a', 'Carol']]);

it.each<[string, string, Partial<TxnLabel>, string | undefined]>([
  ['create', '/demo', { laterCount: 7 }, 'demo starts'],
  ['create', '/demo/workers/Carol', {}, 'Carol joins'],
  ['create', '/demo/lock/a', {}, 'Carol queues'],
  ['create', '/demo/lock/b', {}, 'worker queues'],
  ['delete', '/demo/lock/a', { session: 'close' }, 'Carol leaves'],
  ['delete', '/demo/workers/Otter', { session: 'close' }, 'Otter leaves'],
  ['set', '/demo/jobs', { excerpt: 'done=8' }, 'job 8'],
  ['set', '/demo/jobs', {}, 'job count'],
  ['set', '/demo/colour', { value: 'teal' }, 'colour teal'],
  ['create', '/demo/microphone/a', {}, 'phone queues'],
  ['delete', '/demo/microphone/a', {}, 'turn ends'],
  ['set', '/demo/step', { value: '2' }, 'folded'],
  ['set', '/demo/workers/Carol', {}, 'folded'],
  ['write', '', { path: null, isFailed: true }, undefined],
  ['create', '/demo/workers/Carol', { isFailed: true }, undefined],
  ['create', '/demo', {}, undefined],
  ['setACL', '/demo/lock/a', {}, undefined],
  ['set', '/demos/jobs', { excerpt: 'done=8' }, undefined],
])('%s %s %o is %s', (action, path, rest, text) => {
  const name = nameDemoWrite({ action, path, value: null, session: null, ...rest }, QUEUED);
  expect(name?.isMinor === true ? 'folded' : name?.text).toBe(text);
});
