/** What becomes of the recipes and calls that a test leaves running. Each test checks what the one before has left. */

import {
  joinGroup,
  runForLeader,
  waitForDeletion,
  watchTree,
} from '../../../src/client/recipes/recipes.ts';
import { errorMessage } from '../../../src/core/base/errors.ts';
import { expect, type TabEnsemble, test } from '../../../src/testing/playwright/fixtures.ts';
import { built } from '../harness/built.ts';

test.use({ tabkeeperApp: built('app') });

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(() => 'resolved', errorMessage);

for (const shared of [false, true]) {
  test.describe.serial(shared ? 'a shared ensemble @gate' : 'a test’s own ensemble', () => {
    const options = { servers: 1, observers: 1, ui: false, autoHeal: false, shared } as const;
    const outcomes: Record<string, string> = {};
    const leaveRunning = (name: string, call: Promise<unknown>): void =>
      void outcomeOf(call).then((outcome) => (outcomes[name] = outcome));
    let ensemble: TabEnsemble;
    let stopLeading: (() => void) | undefined;
    const connect = () => ensemble.connect({ server: 1 });

    test.describe(() => {
      test.afterEach(async () => {
        expect(await (await connect()).exists('/workers/a')).not.toBeNull();
        expect(outcomes).toEqual({});
      });

      test('keeps its recipes running through reset() and afterEach', async ({ openEnsemble }) => {
        ensemble = await openEnsemble(options);
        leaveRunning('member', joinGroup(connect, '/workers', 'a'));
        leaveRunning(
          'cache',
          watchTree(connect, '/workers', () => {}),
        );
        await expect(ensemble).toHaveZnode('/workers/a');
        await ensemble.reset();
        await expect(ensemble).toHaveZnode('/workers/a');

        const lead = () => new Promise<void>((resolve) => (stopLeading = resolve));
        leaveRunning('busy leader', runForLeader(connect, '/election', lead));
        await expect.poll(() => stopLeading).toBeDefined();
        const zk = await connect();
        leaveRunning('wait', waitForDeletion(zk, '/zookeeper'));
        leaveRunning('later connect', waitForDeletion(zk, '/zookeeper').catch(connect));

        await ensemble.kill(2);
        const connectInVain = () => ensemble.connect({ server: 2 });
        leaveRunning('connect', connectInVain());
        leaveRunning('connecting member', joinGroup(connectInVain, '/workers', 'b'));
      });
    });

    test('then resolves the recipes, and rejects the other calls', async () => {
      stopLeading?.();
      const refusal = expect.stringContaining(
        shared ? 'is being reset' : 'the ensemble was closed',
      );
      await expect
        .poll(() => outcomes)
        .toEqual({
          member: 'resolved',
          cache: 'resolved',
          'busy leader': 'resolved',
          'connecting member': 'resolved',
          wait: 'SessionExpired for /zookeeper: the client was closed',
          connect: refusal,
          'later connect': refusal,
        });
      expect(await outcomeOf(connect())).toEqual(shared ? 'resolved' : refusal);
    });

    if (shared) {
      test('is the same object in the next test, without the members', async ({ openEnsemble }) => {
        expect(await openEnsemble(options)).toBe(ensemble);
        const zk = await connect();
        for (const path of ['/workers/a', '/workers/b']) expect(await zk.exists(path)).toBeNull();
      });
    }
  });
}
