/** What `reconfig` does when nothing fails. The traps in `test/unit/platform/sim/traps` interrupt it. */

import { describe, expect, test, vi } from 'vitest';
import { CONFIG_FILE } from '../../../../src/core/storage/configStore.ts';
import { ErrorCode } from '../../../../src/core/wire/errorCodes.ts';
import { decodeUtf8, encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { serverLine } from '../../../../src/platform/sim/members.ts';
import type { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import {
  observerLines,
  reconfig,
  reconfigurable,
  untilVoters,
  voterLines,
  votersOf,
} from '../../platform/sim/traps/reconfigScene.ts';
import { countOf, fill } from '../../platform/sim/traps/scene.ts';

vi.setConfig({ testTimeout: 60_000 });

const statesOf = (ensemble: ScriptedEnsemble) =>
  ensemble.sids.map((sid) => ensemble.status(sid)?.state);

async function configOn(ensemble: ScriptedEnsemble, sid: number): Promise<string> {
  const client = await ensemble.connect(sid);
  const { data } = await ensemble.simulation.settle(client.getData('/zookeeper/config'));
  return decodeUtf8(data ?? new Uint8Array());
}

describe('a reconfiguration', () => {
  test('grows three voters to five and back, without interrupting a client', async () => {
    const ensemble = await reconfigurable({ joiners: 2 });
    const client = await ensemble.connect(1);
    await reconfig(ensemble, 2, { joiningServers: voterLines(4, 5) });
    await fill(ensemble, client, '/n-', 2);
    await untilVoters(ensemble, [1, 2, 3, 4, 5]);
    await reconfig(ensemble, 2, { leavingServers: '4, 5' });
    await fill(ensemble, client, '/m-', 2);
    await untilVoters(ensemble, [1, 2, 3]);
    // Removed servers keep following until they are stopped.
    expect(countOf(await ensemble.tree(5), '/m-')).toBe(2);
  });

  test('has its zxid as its version, in the reply and in every /zookeeper/config', async () => {
    const ensemble = await reconfigurable({ observers: 1 });
    const text = await reconfig(ensemble, 4, { leavingServers: '1' });
    const zxid = ensemble.status(3)?.zxid.toString(16);
    const lines = `${voterLines(2, 3)},${observerLines(4)},version=${zxid}`;
    expect(text).toBe(lines.replaceAll(',', '\n'));
    for (const sid of [1, 2, 3, 4]) expect(await configOn(ensemble, sid)).toBe(text);
  });

  test('fires a watch on /zookeeper/config', async () => {
    const ensemble = await reconfigurable();
    const client = await ensemble.connect(1);
    await ensemble.simulation.settle(client.getData('/zookeeper/config', true));
    await reconfig(ensemble, 2, { leavingServers: '2' });
    await ensemble.simulation.sleep(50);
    expect(client.events).toMatchObject([{ path: '/zookeeper/config' }]);
  });

  test.each([0, 2_191])(
    'swaps a voter and an observer under the same leader (observerMasterPort=%i)',
    async (observerMasterPort) => {
      const config = { observerMasterPort, syncEnabled: false };
      const ensemble = await reconfigurable({ observers: 1, config });
      await reconfig(ensemble, 2, { joiningServers: `${observerLines(1)},${voterLines(4)}` });
      await untilVoters(ensemble, [2, 3, 4]);
      expect(statesOf(ensemble)).toEqual(['OBSERVING', 'FOLLOWING', 'LEADING', 'FOLLOWING']);
      expect(ensemble.invariants.lastEpoch).toBe(1n);
    },
  );

  test('turns the leader into an observer', async () => {
    const ensemble = await reconfigurable();
    await reconfig(ensemble, 1, { joiningServers: observerLines(3) });
    await untilVoters(ensemble, [1, 2]);
    expect(ensemble.status(3)?.state).toBe('OBSERVING');
  });

  test('moves a client port and keeps its connections', async () => {
    const ensemble = await reconfigurable();
    const client = await ensemble.connect(1);
    const ports = { quorum: 2_888, election: 3_888, client: 2_999 };
    await reconfig(ensemble, 2, { joiningServers: serverLine(1, 'participant', ports) });
    await fill(ensemble, client, '/n-', 1);
    const { simulation } = ensemble;
    await simulation.settle(ensemble.client().connect('server-1:2999'));
    await expect(simulation.settle(ensemble.client().connect('server-1:2181'))).rejects.toThrow();
  });

  test('moves all quorum and election ports, and the next election uses them', async () => {
    const ensemble = await reconfigurable();
    const ports = { quorum: 4_888, election: 5_888, client: 2_181 };
    const lines = [1, 2, 3].map((sid) => serverLine(sid, 'participant', ports));
    await reconfig(ensemble, 1, { newMembers: lines.join(',') });
    await ensemble.simulation.sleep(50);
    await ensemble.untilServing();
    for (const sid of [1, 2]) ensemble.crash(sid);
    ensemble.start(1, 2);
    await ensemble.untilServing();
    expect(await configOn(ensemble, 1)).toContain('server-3:4888:5888');
  });

  test('replaces a majority with groups, after which increments are refused', async () => {
    const ensemble = await reconfigurable();
    const newMembers = `${voterLines(1, 2, 3)},group.1=1:2:3,weight.3=0`;
    await reconfig(ensemble, 1, { newMembers });
    await ensemble.simulation.sleep(50);
    await ensemble.untilServing();
    // A server with weight 0 never leads.
    expect(ensemble.leader()).not.toBe(3n);
    await expect(reconfig(ensemble, 1, { leavingServers: '3' })).rejects.toMatchObject({
      code: ErrorCode.BadArguments,
    });
  });

  test('grows a single server into an ensemble if standaloneEnabled=false', async () => {
    const ensemble = await reconfigurable({ voters: 1, joiners: 2 });
    await reconfig(ensemble, 1, { joiningServers: voterLines(2, 3) });
    await untilVoters(ensemble, [1, 2, 3]);
    ensemble.crash(1);
    await ensemble.untilServing();
  });
});

describe('reconfig is refused', () => {
  test.each([
    ['for another version', { leavingServers: '1', curConfigId: 7n }, 'BadVersion'],
    ['without a client port', { joiningServers: 'server.4=h:1:2' }, 'BadArguments'],
    ['for a malformed line', { joiningServers: 'server.4' }, 'BadArguments'],
    ['for an address in use', { joiningServers: 'server.4=server-1:2888:1;2' }, 'BadArguments'],
    ['for an id that is no number', { leavingServers: 'one' }, 'MarshallingError'],
    ['for a negative id', { joiningServers: 'server.-4=h:1:2;3' }, 'BadArguments'],
    [
      'for a setting among the members',
      { newMembers: `${voterLines(2, 3)},tickTime=1` },
      'BadArguments',
    ],
    ['for several addresses', { joiningServers: 'server.4=a:1:2|b:1:2;3' }, 'BadArguments'],
    ['without voters', { leavingServers: '1,2,3' }, 'BadArguments'],
    ['for one voter if standaloneEnabled=true', { leavingServers: '1,2' }, 'BadArguments'],
  ] as const)('%s', async (_, request, error) => {
    const ensemble = await reconfigurable({ config: { standaloneEnabled: true } });
    await expect(reconfig(ensemble, 1, request)).rejects.toMatchObject({ code: ErrorCode[error] });
    expect(votersOf(ensemble, 3)).toEqual([1, 2, 3]);
  });

  test('for a client that is not the super user', async () => {
    const ensemble = await reconfigurable();
    const client = await ensemble.connect(1);
    const reply = ensemble.simulation.settle(client.reconfig({ leavingServers: '2' }));
    await expect(reply).rejects.toMatchObject({ code: ErrorCode.NoAuth });
    expect(
      await reconfig(ensemble, 1, { leavingServers: '2', curConfigId: 0x1_0000_0000n }),
    ).not.toContain('server.2');
  });

  test('without reconfigEnabled', async () => {
    const ensemble = await reconfigurable({ config: { reconfigEnabled: false } });
    await expect(reconfig(ensemble, 1, { leavingServers: '2' })).rejects.toMatchObject({
      code: ErrorCode.ReconfigDisabled,
    });
  });
});

describe('the configuration in a data directory', () => {
  const restartWith = async (text: string) => {
    const ensemble = await reconfigurable();
    ensemble.crash(1);
    ensemble.machine(1).disk.put(CONFIG_FILE, encodeUtf8(text));
    ensemble.start(1);
    await ensemble.simulation.sleep(5);
    return ensemble;
  };

  test('opens in format 1', async () => {
    const members = voterLines(1, 2, 3).replaceAll(',', '\n');
    const ensemble = await restartWith(
      `# Tabkeeper dynamic configuration, format 1\n\n${members}\nversion=100000000\n`,
    );
    expect(ensemble.loadedPeer(1)?.quorumVerifier().version).toBe(0x1_0000_0000n);
  });

  test('stops the server if it is damaged, instead of falling back to the initial members', async () => {
    const ensemble = await restartWith('# Tabkeeper dynamic configuration, format 1\n\nserver.1=');
    expect(ensemble.exitReason(1)).toContain('dynamicConfig cannot be read');
  });
});
