import { describe, expect, it } from 'vitest';
import type { ClientOptions } from '../../../src/client/clientOptions.ts';
import { waitForSession } from '../../../src/client/connecting.ts';
import { readOnlyOptions } from '../../../src/client/readOnlyMode.ts';
import { ZooKeeper } from '../../../src/client/zooKeeper.ts';
import { CreateMode } from '../../../src/core/wire/createModes.ts';
import { ErrorCode } from '../../../src/core/wire/errorCodes.ts';
import { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';

/** Three servers in read-only mode, of which server 3 leads, and `/x` with the data 1. */
async function setUp(localSessionsEnabled = true) {
  const config = { readOnlyModeEnabled: true, localSessionsEnabled, maxSessionTimeoutMs: 60_000 };
  const ensemble = new SimEnsemble({ seed: 7, participantCount: 3, config });
  const { simulation } = ensemble;
  ensemble.startAll();
  await ensemble.untilServing();
  const settle = <T>(promise: Promise<T>): Promise<T> => simulation.settle(promise);
  const open = (sids: readonly number[], options: ClientOptions = { canBeReadOnly: true }) =>
    new ZooKeeper(ensemble.clientMachine().boot(), {
      addresses: sids.map((sid) => ensemble.clientAddress(sid)),
      sessionTimeoutMs: 30_000,
      maxReconnectPauseMs: 50,
      ...options,
      ...readOnlyOptions(options),
    });
  const writer = open([3], {});
  await settle(writer.create('/x', '1'));
  await settle(writer.close());
  expect(ensemble.leader()).toBe(3n);
  const untilReadOnly = (sid: number) =>
    ensemble.until(() => ensemble.status(sid)?.readOnly === true, `server ${sid} is read-only`);
  const loseQuorum = async (): Promise<void> => {
    ensemble.crash(1);
    ensemble.crash(2);
    await untilReadOnly(3);
  };
  const read = async (zk: ZooKeeper): Promise<string> =>
    new TextDecoder().decode((await settle(zk.getData('/x'))).data ?? undefined);
  return { ensemble, simulation, settle, open, untilReadOnly, loseQuorum, read };
}

describe('a client with canBeReadOnly', () => {
  it('reads without a quorum, is refused writes, and opens a session once there is one', async () => {
    const { ensemble, settle, open, loseQuorum, read } = await setUp();
    await loseQuorum();
    const zk = open([1, 2, 3]);
    await settle(waitForSession(zk, ensemble.clientMachine().boot().clock, 5_000, 'the servers'));
    expect([zk.readOnly, zk.state, zk.sessionId]).toEqual([true, 'connecting', 0n]);
    expect(await read(zk)).toBe('1');
    await expect(settle(zk.setData('/x', '2'))).rejects.toMatchObject({
      code: ErrorCode.NotReadOnly,
    });
    ensemble.start(1);
    await settle(zk.connected());
    expect(zk.readOnly).toBe(false);
    await settle(zk.create('/e', null, { mode: CreateMode.EPHEMERAL }));
  });

  it('keeps its session, ephemeral znodes and watches through an outage', async () => {
    const { ensemble, settle, open, loseQuorum, read } = await setUp();
    const zk = open([1, 2, 3]);
    await settle(zk.create('/lock', null, { mode: CreateMode.EPHEMERAL }));
    const { sessionId } = zk;
    const seen: unknown[] = [];
    await settle(zk.getData('/x', ({ name }) => void seen.push(name)));
    await loseQuorum();
    zk.on('state', (state) => seen.push(state));
    zk.on('readOnly', (readOnly) => seen.push(readOnly));
    expect(await read(zk)).toBe('1');
    expect([zk.state, zk.sessionId]).toEqual(['disconnected', sessionId]);
    ensemble.start(1);
    await settle(zk.connected());
    expect(await settle(zk.getEphemerals())).toEqual(['/lock']);
    await settle(zk.setData('/x', '2'));
    expect(zk.sessionId).toBe(sessionId);
    expect(seen).toEqual([true, false, 'connected', 'NodeDataChanged']);
  });

  it('moves to a server with a quorum while its own is still read-only', async () => {
    const { ensemble, settle, open, loseQuorum, read } = await setUp();
    await loseQuorum();
    const zk = open([1, 2, 3]);
    await read(zk);
    ensemble.partition([1, 2], [3]);
    ensemble.start(1, 2);
    await settle(zk.connected());
    await settle(zk.setData('/x', '2'));
    expect(ensemble.status(3)?.readOnly).toBe(true);
  });

  it('is accepted again after it has read a write that is then discarded', async () => {
    const { ensemble, settle, open, untilReadOnly, read } = await setUp();
    const zk = open([3]);
    await settle(zk.connected());
    ensemble.partition([1, 2], [3]);
    await expect(settle(zk.setData('/x', 'lost'))).rejects.toMatchObject({
      code: ErrorCode.ConnectionLoss,
    });
    await untilReadOnly(3);
    expect(await read(zk)).toBe('lost');
    ensemble.heal();
    await settle(zk.connected());
    expect(await read(zk)).toBe('1');
  });

  it('does not believe a read-only server that has never heard of its session', async () => {
    const { ensemble, settle, open, untilReadOnly, read } = await setUp();
    ensemble.partition([1], [2, 3]);
    await untilReadOnly(1);
    const owner = open([3], {});
    await settle(owner.connected());
    const zk = open([1], { canBeReadOnly: true, session: owner.session });
    expect(await read(zk)).toBe('1');
    ensemble.heal();
    await settle(zk.connected());
    expect(zk.sessionId).toBe(owner.sessionId);
  });

  it('stops asking the servers once it is closed', async () => {
    const { simulation, settle, open, loseQuorum, read } = await setUp();
    await loseQuorum();
    const zk = open([3]);
    await read(zk);
    await settle(zk.close());
    expect([zk.state, zk.readOnly]).toEqual(['closed', false]);
    const opened: unknown[] = [];
    simulation.subscribe(['connection'], ({ event }) => {
      if (event.topic === 'connection' && event.type === 'opened' && event.port === 'client') {
        opened.push(event);
      }
    });
    simulation.time.runFor(10_000);
    expect(opened).toEqual([]);
  });

  it('names the missing setting if the server cannot open local sessions', async () => {
    const { ensemble, open, loseQuorum } = await setUp(false);
    await loseQuorum();
    const zk = open([3]);
    await ensemble.until(() => zk.lossReason !== null, 'the client is refused');
    expect(zk.lossReason).toContain('localSessionsEnabled=true');
  });

  it('must be asked for with a boolean', () => {
    expect(() => readOnlyOptions({ canBeReadOnly: 'false' as never })).toThrow('canBeReadOnly');
  });
});

it('a client without canBeReadOnly waits for a quorum', async () => {
  const { ensemble, simulation, settle, open, loseQuorum } = await setUp();
  await loseQuorum();
  const zk = open([3], {});
  simulation.time.runFor(5_000);
  expect([zk.readOnly, zk.state]).toEqual([false, 'connecting']);
  ensemble.start(1);
  await settle(zk.connected());
});
