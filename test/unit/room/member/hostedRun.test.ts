import { assert, expect, onTestFinished, test, vi } from 'vitest';
import { HostedServer } from '../../../../src/room/member/hostedServer.ts';
import { scene } from '../scene.ts';

test.each([
  ['FOLLOWING', 2],
  ['OBSERVING', 3],
])(
  'a server that freezes while %s says where its log ends only once it has synchronized',
  async (state, earlierCount) => {
    const { room, a, open, serve, write } = scene(3);
    const first = await open(a);
    for (let count = 1; count < earlierCount; count++) await open(a);
    await write(first);
    const listen = vi.spyOn(HostedServer.prototype, 'listen');
    onTestFinished(() => listen.mockRestore());
    const learner = room.open(a, { sid: null });
    const { server } = learner;
    const readEndWhileFrozen = async () => {
      const handler = listen.mock.lastCall?.[0];
      assert(handler !== undefined);
      const report = vi.spyOn(handler, 'status');
      await server.setCondition({ ...server.host.condition, isFrozen: true });
      const logEnd = report.mock.lastCall?.[0].logEnd;
      await server.setCondition({ ...server.host.condition, isFrozen: false });
      return logEnd;
    };
    const status = () => server.run?.peer?.status();
    for (let ms = 0; ms < 10_000 && status()?.state !== state; ms++) await room.run(1);
    expect(status()).toMatchObject({ state, serving: false });
    // The leader's history may still reach its disk.
    expect(await readEndWhileFrozen()).toMatchObject({ lacksAfter: null });

    await serve(learner);
    await write(first);
    const zxid = first.server.run?.peer?.db.lastDurableZxid;
    expect(await readEndWhileFrozen()).toEqual({ hasUpTo: zxid, lacksAfter: zxid });
  },
);
