/** Dynamic reconfiguration of a mixed ensemble, with either implementation leading, while clients keep writing. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ReconfigRequest } from '../../src/core/wire/clientRequests.ts';
import { ErrorCode } from '../../src/core/wire/errorCodes.ts';
import { SUPER_USER } from '../../src/platform/sim/members.ts';
import { DEFAULT_VERSION } from './frame/apache.ts';
import { newClient } from './frame/client.ts';
import { type MixedEnsemble, mixedEnsemble } from './frame/ensemble.ts';
import { RecordedLoad } from './frame/load.ts';
import { until } from './frame/until.ts';
import type { Kind, ServerProcess } from './frame/serverProcess.ts';
import { expectEqualTrees } from './frame/tree.ts';

const OTHER: Readonly<Record<Kind, Kind>> = { apache: 'tabkeeper', tabkeeper: 'apache' };
const BUSY_COUNT = 50;
const NO_CHANGE = {
  joiningServers: null,
  leavingServers: null,
  newMembers: null,
  curConfigId: -1n,
};

const lineOf = ({ sid, seat }: ServerProcess, role = 'participant'): string =>
  seat.configLines
    .find((line) => line.startsWith(`server.${sid}=`))
    ?.replace('participant', role) ?? '';

/** The part of `conf` that lists the server's active configuration. */
const membersOn = async (server: ServerProcess): Promise<string | undefined> =>
  (await server.ask('conf'))?.split('membership: \n')[1]?.trim();

async function send(ensemble: MixedEnsemble, change: Partial<ReconfigRequest>, isSuper = true) {
  const client = newClient([(await ensemble.waitForServing()).clientAddress]);
  try {
    if (isSuper) await client.addAuth('digest', SUPER_USER.credentials);
    return await client.reconfigure({ ...NO_CHANGE, ...change });
  } finally {
    await client.close();
  }
}

/** Waits until every running server serves with the same configuration, which has this line or lacks it. */
async function untilAllHave(
  ensemble: MixedEnsemble,
  line: string,
  isListed = true,
): Promise<string> {
  return until(`every server ${isListed ? 'has' : 'lacks'} ${line}`, async () => {
    const [first, ...others] = await Promise.all(ensemble.running.map(membersOn));
    const isSame = others.every((other) => other === first);
    return first?.includes(line) === isListed && isSame ? first : null;
  });
}

for (const kind of ['apache', 'tabkeeper'] as const) {
  test(`servers join, leave and change roles under a ${kind} leader`, { retry: 0 }, async () => {
    const config = [
      'reconfigEnabled=true',
      `DigestAuthenticationProvider.superDigest=${SUPER_USER.digest}`,
    ];
    const kinds = { 1: OTHER[kind], 2: kind, 3: kind, 4: OTHER[kind] };
    const ensemble = await mixedEnsemble(kinds, { config, startOrder: [] });
    await ensemble.startInOrder([3, 1, 2]);
    await ensemble.waitForServing();
    await ensemble.startInOrder([4]);
    const leader = await ensemble.waitForServing();
    expect(leader.sid).toBe(3);

    for (const [change, code] of [
      [{ leavingServers: '1', curConfigId: 7n }, ErrorCode.BadVersion],
      [{ joiningServers: 'server.5=127.0.0.1:1:2' }, ErrorCode.BadArguments],
      [{ leavingServers: 'one' }, ErrorCode.MarshallingError],
      [{ leavingServers: '1,2,4' }, ErrorCode.BadArguments],
      [{ newMembers: `${lineOf(leader)},server.5=127.0.0.1:1:2;3` }, ErrorCode.NewConfigNoQuorum],
    ] as const) {
      await expect(send(ensemble, change)).rejects.toMatchObject({ code });
    }
    await expect(send(ensemble, { leavingServers: '1' }, false)).rejects.toMatchObject({
      code: ErrorCode.NoAuth,
    });

    const load = new RecordedLoad([ensemble.addresses(), ensemble.addresses()]);
    const step = async (body: () => Promise<void>): Promise<void> => {
      await load.acknowledge(BUSY_COUNT);
      // A 3.8.0 server cannot sync with an Apache leader under load (ZOOKEEPER-4394).
      await (DEFAULT_VERSION === '3.8.0' ? load.pausedDuring(body) : body());
    };

    // Server 4 is removed, and comes back as a new server with an empty disk.
    const joiner = ensemble.server(4);
    await step(async () => {
      const { data, stat } = await send(ensemble, { leavingServers: '4' });
      const members = await untilAllHave(ensemble, lineOf(joiner), false);
      expect(new TextDecoder().decode(data ?? undefined)).toBe(members);
      expect(members).toContain(`version=${stat.mzxid.toString(16)}`);
      await joiner.stop();
      rmSync(join(joiner.dataDir, 'version-2'), { recursive: true });
      joiner.start();
      await untilAllHave(ensemble, lineOf(joiner), false);
      await send(ensemble, { joiningServers: lineOf(joiner) });
      await untilAllHave(ensemble, lineOf(joiner));
    });

    for (const server of [ensemble.server(1), ensemble.server(2)]) {
      for (const [role, mode] of [
        ['observer', 'observer'],
        ['participant', 'follower'],
      ]) {
        await step(async () => {
          await send(ensemble, { joiningServers: lineOf(server, role) });
          await untilAllHave(ensemble, lineOf(server, role));
          await until(
            `server ${server.sid} is ${mode}`,
            async () => (await server.mode()) === mode,
          );
        });
      }
    }

    await step(async () => {
      const current = await ensemble.waitForServing();
      // An Apache leader that removes itself may close the connection before it replies.
      const [reply] = await Promise.allSettled([
        send(ensemble, { leavingServers: `${current.sid}` }),
      ]);
      if (reply.status === 'rejected')
        expect(reply.reason).toMatchObject({ code: ErrorCode.ConnectionLoss });
      await untilAllHave(ensemble, lineOf(current), false);
      await until('the leader has handed over', async () => (await current.mode()) === 'follower');
      await send(ensemble, { joiningServers: lineOf(current) });
      await untilAllHave(ensemble, lineOf(current));
    });
    await load.acknowledge(BUSY_COUNT);
    await load.stop();

    // Each implementation continues with the files that the other one wrote.
    const members = await untilAllHave(ensemble, 'version=');
    await ensemble.stopAll();
    for (const server of ensemble.servers) server.resume(OTHER[server.kind]);
    await ensemble.waitForServing();
    expect(await untilAllHave(ensemble, 'version=')).toBe(members);
    expect(load.missingFrom(await expectEqualTrees(ensemble.running))).toEqual([]);
  });
}
