/** What simulated servers log when they refuse or never hear each other, and what `diagnose` makes of it. */

import { describe, expect, test } from 'vitest';
import { sid } from '../../../../../src/core/wire/ids.ts';
import { SUPER_USER } from '../../../../../src/platform/sim/members.ts';
import { reconfig, voterLines } from '../../../platform/sim/traps/reconfigScene.ts';
import { LoggedEnsemble } from './loggedEnsemble.ts';

const RECONFIGURABLE = {
  reconfigEnabled: true,
  standaloneEnabled: false,
  superDigest: SUPER_USER.digest,
};

const linesWith = (ensemble: LoggedEnsemble, text: string): readonly string[] =>
  [...ensemble.logs.values()].flat().filter((line) => line.includes(text));

describe('with reconfigEnabled on only some servers', () => {
  async function mixed(): Promise<LoggedEnsemble> {
    const ensemble = new LoggedEnsemble();
    for (const server of [1, 2]) ensemble.configure(server, RECONFIGURABLE);
    ensemble.start(1, 2);
    await ensemble.untilServing();
    ensemble.start(3);
    await ensemble.untilServing();
    await ensemble.connect(3);
    // A refused follower retries as fast as the network allows.
    ensemble.simulation.network.configure({ latencyMs: [20, 30] });
    await ensemble.simulation.sleep(1_000);
    return ensemble;
  }

  test.each([25_000, 200_000])(
    'the refusal is the first cause after %i ms without a leader',
    async (waitMs) => {
      const ensemble = await mixed();
      ensemble.requestStop(2);
      await ensemble.simulation.sleep(waitMs);
      expect(ensemble.leader()).toBeNull();
      for (const servers of [[1, 3], [1, 2, 3], [3]]) {
        const [first, ...others] = (await ensemble.finding(servers)).causes;
        expect(first?.title).toBe('Server 3 refused a follower that has a later configuration.');
        expect(first?.text).toContain('reconfigEnabled');
        const gone = others.filter(
          ({ kind }) => kind === 'stoppedServer' || kind === 'overlappingRestarts',
        );
        expect(gone.flatMap((cause) => cause.servers)).not.toContain(3);
        const guesses = others.filter(({ text }) => /quorum port|proxy/.test(text));
        expect(guesses.filter(({ certainty }) => certainty !== 'possible')).toEqual([]);
      }
    },
  );

  test('a follower that is refused in every round is reported, although the others serve', async () => {
    const ensemble = await mixed();
    await reconfig(ensemble, 2, { joiningServers: voterLines(1) });
    ensemble.crash(3);
    ensemble.start(3);
    await ensemble.simulation.sleep(100_000);
    expect((await ensemble.finding([2])).summary).toBe(
      'Server 2 refused a follower that has an outdated configuration.',
    );
  });
});

test('every one of many quick reconfigurations is logged', async () => {
  const ensemble = new LoggedEnsemble(4);
  for (const server of ensemble.sids) ensemble.configure(server, RECONFIGURABLE);
  ensemble.startAll();
  await ensemble.untilServing();
  for (let count = 0; count < 7; count++) {
    await reconfig(ensemble, 4, { leavingServers: '1' });
    await ensemble.untilServing();
    await reconfig(ensemble, 4, { joiningServers: voterLines(1) });
    await ensemble.untilServing();
  }
  await reconfig(ensemble, 4, { leavingServers: '2' });
  await ensemble.simulation.sleep(5_000);
  expect((await ensemble.finding()).summary).toContain(
    'After 15 reconfigurations, the voters were servers 1, 3 and 4.',
  );
});

describe('election connections that close without a vote', () => {
  const WARNING = 'keep closing without a vote';

  /** A proxy accepts and closes for each server that is down. */
  function behindProxies(): LoggedEnsemble {
    const ensemble = new LoggedEnsemble();
    for (const server of ensemble.sids)
      ensemble.simulation.network.addProxy(ensemble.machine(server).name);
    return ensemble;
  }

  test('get a warning with the peer and its address, once a minute, and are diagnosed', async () => {
    const ensemble = behindProxies();
    ensemble.start(3);
    await ensemble.simulation.sleep(35_000);
    expect((await ensemble.finding()).summary).toBe(
      'Server 3 found no leader: the election connections kept closing.',
    );
    await ensemble.simulation.sleep(45_000);
    expect(linesWith(ensemble, WARNING)).toEqual(
      [1, 2].map(() =>
        expect.stringMatching(/ WARN .* to server (\d) at server-\1:3888 keep closing/),
      ),
    );
    await ensemble.simulation.sleep(60_000);
    expect(linesWith(ensemble, WARNING)).toHaveLength(4);
  });

  test('get none if the peers start a little later or restart, even behind proxies', async () => {
    const ensemble = behindProxies();
    ensemble.start(3);
    await ensemble.simulation.sleep(20_000);
    ensemble.start(2);
    // Server 1 stays down through all these elections.
    for (let count = 0; count < 8; count++) {
      await ensemble.untilServing();
      ensemble.crash(2);
      await ensemble.simulation.sleep(15_000);
      ensemble.start(2);
    }
    expect(linesWith(ensemble, WARNING)).toEqual([]);
  });

  test('get none if a peer votes each time before it restarts', async () => {
    const ensemble = new LoggedEnsemble(5);
    ensemble.simulation.network.addProxy(ensemble.machine(1).name);
    ensemble.start(5);
    for (let count = 0; count < 10; count++) {
      ensemble.start(1);
      await ensemble.simulation.sleep(2_000);
      ensemble.crash(1);
      await ensemble.simulation.sleep(5_000);
    }
    expect(linesWith(ensemble, WARNING)).toEqual([]);
  });

  test('get none without a proxy, however late the peers start', async () => {
    const ensemble = new LoggedEnsemble();
    ensemble.start(3);
    await ensemble.simulation.sleep(600_000);
    expect(linesWith(ensemble, WARNING)).toEqual([]);
  });

  test('are no cause if the peers behind the proxies then start', async () => {
    const ensemble = behindProxies();
    ensemble.start(3);
    await ensemble.simulation.sleep(60_000);
    ensemble.start(1, 2);
    await ensemble.untilServing();
    expect(linesWith(ensemble, WARNING)).not.toEqual([]);
    expect((await ensemble.finding()).outcome).toBe('nothingWrong');
  });
});

test('a leader with leaderServes=no says why it refuses a client, and that is no trouble', async () => {
  const ensemble = new LoggedEnsemble();
  for (const server of ensemble.sids) ensemble.configure(server, { leaderServes: false });
  const refuse = async (): Promise<void> => {
    await expect(ensemble.connect(3)).rejects.toThrow();
    await ensemble.simulation.sleep(60_000);
  };
  ensemble.startAll();
  await ensemble.simulation.sleep(10_000);
  await refuse();
  expect(linesWith(ensemble, 'Refused a client')).toEqual([
    expect.stringContaining('this server is the leader, and leaderServes=no'),
  ]);
  expect((await ensemble.finding()).outcome).toBe('nothingWrong');

  for (const server of [1, 2]) ensemble.crash(server);
  await ensemble.simulation.sleep(20_000);
  await refuse();
  expect(linesWith(ensemble, 'Refused a client').at(-1)).toContain('is not part of a quorum');
});

test('a server whose member list lacks the leader keeps saying so, without flooding its log', async () => {
  const ensemble = new LoggedEnsemble(4);
  ensemble.configure(1, { quorumVerifier: new LoggedEnsemble(3).configOf(sid(1)).quorumVerifier });
  ensemble.start(2, 3, 4);
  await ensemble.untilServing();
  ensemble.start(1);
  await ensemble.simulation.sleep(300_000);
  const warnings = linesWith(ensemble, 'WARN [myid:1]');
  expect(warnings[0]).toMatch(
    /Ignoring the vote of server \d for server 4, which is not a voter in this server's configuration/,
  );
  expect(warnings.length).toBeLessThan(15);
  for (const servers of [[1], [1, 2, 3, 4]])
    expect((await ensemble.finding(servers)).causes).toMatchObject([{ kind: 'wrongMembers' }]);
});
