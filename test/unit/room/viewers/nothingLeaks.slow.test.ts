/** No value, name or hash that a client without credentials could never read reaches a viewer, on any path. */

import { expect, test } from 'vitest';
import { AddWatchMode } from '../../../../src/core/wire/watchTypes.ts';
import { CreateMode } from '../../../../src/core/wire/createModes.ts';
import { SimRandom } from '../../../../src/platform/sim/simRandom.ts';
import { ANY_SERVER } from '../../../../src/room/membership/seats/seats.ts';
import { OPEN_ACL_UNSAFE, Perms } from '../../../../src/core/wire/dataRecords.ts';
import { Op } from '../../../../src/client/multi.ts';
import { READ_ONLY_COMMANDS } from '../../../../src/room/membership/readOnlyCommands.ts';
import type { ZooKeeper } from '../../../../src/client/zooKeeper.ts';
import { askFourLetterWord } from '../../../../src/client/fourLetterWord.ts';
import { childPath } from '../../../../src/core/tree/paths.ts';
import { generateDigest } from '../../../../src/core/tree/passwordDigest.ts';
import { recordViewersBytes } from './receivedBytes.ts';
import { openViewedRoom, type ViewedRoom } from './viewedRoom.ts';

const FIRST_SEED = Number(process.env['TEST_SEED'] ?? 1);
const SEED_COUNT = process.env['TEST_FULL'] === '1' ? 60 : 4;
const LOGIN = 'SECRETuser:password';
const HASH = generateDigest(LOGIN).split(':')[1] ?? '';
const STAFF = [{ perms: Perms.ALL, id: { scheme: 'digest', id: generateDigest(LOGIN) } }];
const AS_STAFF = { acl: STAFF };
const FAULTS = [
  'crash 1',
  'crash 3',
  'freeze 2',
  'partition 3 | 1 2',
  'partition 2 | 1 3',
  'break 1 3',
];

/** Sends all requests at once, as a pipelining client does. Any of them may be refused or lost. */
type Burst = (zk: ZooKeeper, dir: string, secret: string) => Promise<unknown>[];

/** Each works in a new directory. Whatever subset of a burst is applied, `secret` never becomes readable. */
const BURSTS: Record<string, Burst> = {
  'public writes': (zk, dir) => [
    zk.create(dir),
    zk.create(`${dir}/OPENname`, 'value'),
    zk.setData(`${dir}/OPENname`, 'other'),
  ],
  'a protected value': (zk, dir, secret) => [
    zk.create(dir, secret, AS_STAFF),
    zk.setData(dir, secret),
  ],
  'a protected directory': (zk, dir, secret) => [
    zk.create(dir, '', AS_STAFF),
    zk.create(`${dir}/${secret}`, secret, AS_STAFF),
    zk.getData(`${dir}/${secret}`, () => {}),
    zk.setData(`${dir}/${secret}`, secret),
    zk.create(`${dir}/${secret}/${secret}`, '', { ...AS_STAFF, mode: CreateMode.EPHEMERAL }),
    zk.create(`${dir}/${secret}`),
    zk.sync(`${dir}/${secret}`),
  ],
  'a multi': (zk, dir, secret) => [
    zk.multi([
      Op.create(`${dir}OPEN`),
      Op.create(dir, secret, AS_STAFF),
      Op.create(`${dir}/${secret}`, secret, AS_STAFF),
    ]),
    zk.multi([Op.delete(`${dir}/${secret}`), Op.delete(dir), Op.create(dir)]),
  ],
  'a multi that replaces a public directory for a moment': (zk, dir, secret) => {
    const replace = [
      Op.delete(dir),
      Op.create(dir, '', AS_STAFF),
      Op.create(`${dir}/${secret}`, '', AS_STAFF),
    ];
    return [
      zk.create(dir),
      zk.multi([...replace, Op.create(`${dir}/${secret}`)]),
      zk.multi([...replace, Op.delete(`${dir}/${secret}`), Op.delete(dir), Op.create(dir)]),
    ];
  },
  'a quota': (zk, dir, secret) => [
    zk.create(dir, '', AS_STAFF),
    zk.create(`${dir}/${secret}`, '', AS_STAFF),
    zk.create(`/zookeeper/quota${dir}`, '', AS_STAFF),
    zk.create(`/zookeeper/quota${dir}/${secret}`, '', AS_STAFF),
    zk.create(`/zookeeper/quota${dir}/${secret}/zookeeper_limits`, 'not a quota', AS_STAFF),
  ],
};

/** A later request of one connection is applied only if the earlier ones were, so `secret` is never in an open directory. */
const protectThenReopen: Burst = (zk, dir, secret) => [
  zk.setACL(dir, STAFF),
  zk.create(`${dir}/${secret}`, secret, AS_STAFF),
  zk.delete(`${dir}/${secret}`),
  zk.setACL(dir, OPEN_ACL_UNSAFE),
];

/** Asks for all that the client port gives without credentials. */
function pry(viewed: ViewedRoom, viewer: ViewedRoom['voters'][0]): Promise<unknown> {
  const zk = viewed.connect(viewer);
  const read = async (path: string): Promise<unknown> => {
    const [listed] = await Promise.allSettled([
      zk.getChildren(path),
      zk.getData(path),
      zk.getACL(path),
    ]);
    const children = listed.status === 'fulfilled' ? listed.value.children : [];
    return Promise.all(children.map((name) => read(childPath(path, name))));
  };
  const words = READ_ONLY_COMMANDS.map((word) =>
    askFourLetterWord(viewer.present.clientWorld, ANY_SERVER, word),
  );
  return Promise.allSettled([
    zk.addWatch('/', AddWatchMode.PERSISTENT_RECURSIVE, () => {}),
    read('/'),
    ...words,
  ]);
}

async function signIn(viewed: ViewedRoom, tab: ViewedRoom['voters'][0]): Promise<ZooKeeper> {
  const zk = viewed.connect(tab);
  await viewed.finish(zk.addAuth('digest', LOGIN));
  return zk;
}

function expectNoSecret(bytes: string): void {
  expect(bytes.match(/.{0,200}SECRET.{0,40}/)?.[0]).toBeUndefined();
  expect(bytes).not.toContain(HASH);
}

test.each(Array.from({ length: SEED_COUNT }, (_, index) => FIRST_SEED + index))(
  'random writes, ACL changes, faults and arrivals show viewers no secret (seed %i)',
  async (seed) => {
    const viewed = await openViewedRoom(seed);
    const { room, voters } = viewed;
    const plan = new SimRandom(seed, 'plan');
    const readBytes = recordViewersBytes(room);
    const viewers = [await viewed.addViewer()];
    const heal = () => viewed.finish(voters[0].seated.control.fault('heal'));
    const bursts = [...Object.values(BURSTS), protectThenReopen];
    for (let step = 0; step < 2 * bursts.length; step++) {
      const [dir, burst] = [`/d${step}`, bursts[(seed + step) % bursts.length] as Burst];
      await viewed.serve(...voters);
      const zk = await signIn(viewed, plan.pick(voters));
      if (burst === protectThenReopen) await viewed.finish(zk.create(dir));
      const done = Promise.allSettled(burst(zk, dir, `SECRET${step}`));
      if (plan.chance(0.3)) {
        await room.run(plan.between(0, 20));
        void voters[0].seated.control.fault(plan.pick(FAULTS), 20_000);
      }
      await room.run(plan.pick([50, 1_500]));
      // The host's own browser can open a viewer's link too.
      if (plan.chance(0.3))
        viewers.push(await viewed.addViewer(plan.chance(0.3) ? viewed.host : undefined));
      void pry(viewed, plan.pick(viewers));
      await room.run(plan.pick([500, 3_000]));
      await heal();
      await viewed.finish(Promise.allSettled([done, zk.close()]));
    }
    await viewed.serve(...voters);
    await viewed.finish(pry(viewed, await viewed.addViewer()));
    await room.run(5_000);

    expectNoSecret(readBytes());
    // The search would find a mark on each path.
    expect(readBytes('events')).toMatch(/PAST[^]*OPENname/);
    expect(readBytes('sockets')).toContain('OPENname');
    expect(readBytes('keepAlive')).toContain('"path":"/d');
  },
);

test.each([
  ...Object.entries(BURSTS),
  ['a directory that is opened again', protectThenReopen] as const,
])(
  'neither a viewer who watches %s nor one who comes just after it gets a secret',
  async (_name, burst) => {
    const viewed = await openViewedRoom();
    const readBytes = recordViewersBytes(viewed.room);
    await viewed.addViewer();
    await viewed.room.run(2_000);
    for (const [index, tab] of viewed.voters.entries()) {
      const zk = await signIn(viewed, tab);
      if (burst === protectThenReopen) await viewed.finish(zk.create(`/d${index}`));
      await viewed.finish(Promise.allSettled(burst(zk, `/d${index}`, 'SECRET')));
    }
    const late = await viewed.addViewer();
    await viewed.room.run(5_000);
    await viewed.finish(pry(viewed, late));
    expect(readBytes()).toContain('PAST');
    expectNoSecret(readBytes());
  },
);

test('protecting a znode hides the names of its earlier children from later viewers', async () => {
  const viewed = await openViewedRoom();
  const zk = await signIn(viewed, viewed.leader());
  for (const path of ['/staff', '/staff/SECRET', '/OPENname']) await viewed.finish(zk.create(path));
  await viewed.room.run(2_000);
  await viewed.finish(zk.setACL('/staff', STAFF));
  await viewed.room.run(1_000);
  const readBytes = recordViewersBytes(viewed.room);
  await viewed.addViewer();
  await viewed.room.run(5_000);
  expect(readBytes()).toMatch(/PAST[^]*\/staff\/…/);
  expect(readBytes()).toContain('/OPENname');
  expectNoSecret(readBytes());
});

test('a server that was down while a znode was protected does not pass its children’s names on', async () => {
  const viewed = await openViewedRoom();
  const zk = await signIn(viewed, viewed.leader());
  for (const path of ['/staff', '/staff/SECRET']) await viewed.finish(zk.create(path));
  await viewed.room.run(2_000);
  const stale = viewed.voters.find(({ isLeader }) => !isLeader) ?? expect.fail();
  await viewed.finish(stale.seated.control.fault(`crash ${stale.sid}`));
  await viewed.finish(zk.setACL('/staff', STAFF));
  for (const tab of viewed.voters) if (tab !== stale) tab.close();
  const readBytes = recordViewersBytes(viewed.room);
  await viewed.addViewer();
  await viewed.room.run(5_000);
  expect(readBytes()).toContain('PAST');
  expectNoSecret(readBytes());
});
