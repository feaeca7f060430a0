/** What viewers may write for the demo while they cannot edit. */

import { expect, it, vi } from 'vitest';
import { Op } from '../../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { READ_ACL_UNSAFE } from '../../../../src/core/wire/dataRecords.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import type { MultiOp } from '../../../../src/core/wire/multiRecords.ts';
import { OpCode } from '../../../../src/core/wire/opCodes.ts';
import { createDemo } from '../../../../src/room/demo/director.ts';
import { TestDemo } from './testDemo.ts';

const EPHEMERAL = { mode: CreateMode.EPHEMERAL };
const LOCK = '/demo/microphone/_c_01234567-0123-4123-8123-0123456789ab-lock-';
const entry = (name: string) => Op.create(`/demo/workers/${name}`, null, EPHEMERAL);
const contender = (path = LOCK) => Op.create(path, null, { mode: CreateMode.EPHEMERAL_SEQUENTIAL });

async function open() {
  const demo = await TestDemo.open();
  const [host, viewer] = [demo.client(), demo.client(true)];
  await demo.settle(createDemo(host));
  await demo.settle(host.multi([entry('Heron')]));
  const codeOf = (...ops: MultiOp[]) =>
    viewer.multi(ops).then(
      () => 0,
      ({ code }: { code: number }) => code,
    );
  return { demo, host, codeOf };
}

it('a viewer may have one znode under each parent, also with requests in flight, and delete its own', async () => {
  const { demo, codeOf } = await open();
  const codes = [
    codeOf(entry('Otter'), contender()),
    codeOf(entry('Fox')),
    codeOf(contender()),
    codeOf(Op.delete('/demo/workers/Otter'), entry('Fox-2')),
  ];
  expect(await demo.settle(Promise.all(codes))).toEqual([0, ErrorCode.NoAuth, ErrorCode.NoAuth, 0]);
});

it.each<[string, MultiOp[]]>([
  ['two entries in one multi', [entry('Otter'), entry('Fox')]],
  ['two places in the queue in one multi', [contender(), contender()]],
  ['a name of its own', [entry('Hello')]],
  ['a worker’s name', [entry('Alice')]],
  ['a lock name of its own', [contender('/demo/microphone/hello-lock-')]],
  ['the workers’ lock', [contender(LOCK.replace('microphone', 'lock'))]],
  ['the head of the queue', [Op.create(LOCK, null, EPHEMERAL)]],
  ['data', [Op.create('/demo/workers/Otter', 'x', EPHEMERAL)]],
  ['data afterwards', [entry('Otter'), Op.setData('/demo/workers/Otter', 'x')]],
  ['a persistent znode', [Op.create('/demo/workers/Otter', null)]],
  ['another ACL', [Op.create('/demo/workers/Otter', null, { ...EPHEMERAL, acl: READ_ACL_UNSAFE })]],
  ['another parent', [Op.create('/demo/Otter', null, EPHEMERAL)]],
  ['another client’s entry', [Op.delete('/demo/workers/Heron')]],
  ['an entry that does not exist', [Op.delete('/demo/workers/Fox')]],
  ['the microphone itself', [Op.delete('/demo/microphone')]],
  ['the colour', [Op.setData('/demo/colour', '')]],
])('a viewer is refused %s', async (_what, ops) => {
  const { demo, codeOf } = await open();
  expect(await demo.settle(codeOf(...ops))).toBe(ErrorCode.NoAuth);
});

it('a viewer cannot end another’s turn, and gets NoNode for a turn that is gone', async () => {
  const { demo, host, codeOf } = await open();
  const turn = await demo.settle(
    host.create(LOCK, null, { mode: CreateMode.EPHEMERAL_SEQUENTIAL }),
  );
  expect(await demo.settle(codeOf(Op.delete(turn)))).toBe(ErrorCode.NoAuth);
  await demo.settle(host.delete(turn));
  expect(await demo.settle(codeOf(Op.delete(turn)))).toBe(ErrorCode.NoNode);
});

it.each([
  ['a user’s own /demo', Op.setData('/demo', 'mine')],
  ['a demo that has been stopped', Op.delete('/demo/colour')],
])('a viewer cannot write to %s', async (_what, change) => {
  const { demo, host, codeOf } = await open();
  await demo.settle(host.multi([change]));
  expect(await demo.settle(codeOf(entry('Otter')))).toBe(ErrorCode.NoAuth);
});

it('a viewer is refused a container that has the ephemeral flag', async () => {
  const { demo } = await open();
  const op = { ...entry('Otter'), type: OpCode.createContainer };
  const spy = vi.spyOn(Op, 'create').mockReturnValue(op);
  const created = demo.client(true).create(op.path, null, EPHEMERAL);
  spy.mockRestore();
  await expect(demo.settle(created)).rejects.toMatchObject({ code: ErrorCode.NoAuth });
});
