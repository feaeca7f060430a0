import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { askFourLetterWord } from '../../../../src/client/fourLetterWord.ts';
import { FrameReader } from '../../../../src/client/frameReader.ts';
import { buildLengthPrefixedFrame } from '../../../../src/client/requestFrame.ts';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import {
  readConnectResponse,
  writeConnectRequest,
} from '../../../../src/core/wire/connectRecords.ts';
import { sessionId, zxid } from '../../../../src/core/wire/ids.ts';
import { JuteReader } from '../../../../src/core/wire/jute.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import {
  bytesOf,
  Correspondence,
  decodeFrame,
  difference,
  goldenEntries,
} from '../server/goldenFrames.ts';

const ENABLED = { readOnlyModeEnabled: true, localSessionsEnabled: true };
/** Time for a request and its reply. */
const REPLY_MS = 20;

/** Server 1 is left alone with `/cherry` and the session of `owner`, and has just started an election. */
async function withoutQuorum(config: Partial<PeerConfig>) {
  const ensemble = new ScriptedEnsemble({
    seed: 1,
    participantCount: 3,
    config: { maxSessionTimeoutMs: 10_000, ...config },
  });
  const { simulation } = ensemble;
  ensemble.startAll();
  await ensemble.untilServing();
  const owner = await ensemble.connect(1);
  await simulation.settle(owner.create('/cherry', new TextEncoder().encode('ro')));
  ensemble.crash(2);
  ensemble.crash(3);
  await ensemble.until(() => ensemble.status(1)?.state === 'LOOKING', 'server 1 has no leader');
  const world = ensemble.clientMachine().boot();
  const address = ensemble.clientAddress(1);
  const ask = (word: string) => simulation.settle(askFourLetterWord(world, address, word));
  const dial = () => {
    const link = { frames: new FrameReader(Infinity), isClosed: false };
    const connection = world.network.connect(address, 'client', {
      opened: () => {},
      received: (bytes) => link.frames.push(bytes),
      drained: () => {},
      closed: () => (link.isClosed = true),
    });
    const send = (bytes: Uint8Array): void => {
      connection.write(bytes);
      simulation.time.runFor(REPLY_MS);
    };
    return Object.assign(link, { send });
  };
  /** `response` is null if the server gives none. */
  const connect = (id = sessionId(0n), passwd: Uint8Array | null = new Uint8Array(16)) => {
    const link = dial();
    const request = { protocolVersion: 0, lastZxidSeen: zxid(0n), timeOut: 1_000, readOnly: true };
    link.send(
      buildLengthPrefixedFrame((writer) =>
        writeConnectRequest(writer, { ...request, sessionId: id, passwd }),
      ),
    );
    const frame = link.frames.next();
    return { link, response: frame && readConnectResponse(new JuteReader(frame)) };
  };
  return { ensemble, time: simulation.time, owner, ask, dial, connect };
}

async function readOnlyServer(config: Partial<PeerConfig> = {}) {
  const bench = await withoutQuorum({ ...ENABLED, fourLetterWordWhitelist: ['*'], ...config });
  await bench.ensemble.until(() => bench.ensemble.status(1)?.readOnly === true, 'it is read-only');
  return bench;
}

describe('a server without a leader', () => {
  it.for([
    [200, 2_000],
    [3_000, 3_000],
  ] as const)('with tickTime=%i becomes read-only after %i ms', async ([tickTimeMs, graceMs]) => {
    const { time, ask } = await withoutQuorum({ ...ENABLED, tickTimeMs });
    time.runFor(graceMs - 100);
    expect(await ask('isro')).toBe('null');
    time.runFor(200);
    expect(await ask('isro')).toBe('ro');
  });

  it('stays closed unless read-only mode is enabled', async () => {
    const { time, ask, connect } = await withoutQuorum({ localSessionsEnabled: true });
    time.runFor(10_000);
    expect(connect().response).toBeNull();
    expect(await ask('isro')).toContain('not in the whitelist');
  });

  it('never becomes read-only if the election ends in time', async () => {
    const { ensemble, time, ask } = await withoutQuorum(ENABLED);
    ensemble.start(2);
    time.runFor(10_000);
    expect(await ask('isro')).toBe('rw');
  });
});

describe('a read-only server', () => {
  const recorded = goldenEntries('read-only-server');
  const second = recorded.findLastIndex((entry) => 'variant' in entry);

  it.for([
    ['without', false, recorded.slice(1, second)],
    ['with', true, recorded.slice(second + 1)],
  ] as const)('answers as ZooKeeper does %s local sessions', async ([, isLocal, entries]) => {
    const { dial } = await readOnlyServer({ localSessionsEnabled: isLocal });
    const links = new Map<string, ReturnType<typeof dial>>();
    for (const { session, dir, hex = '', label, decoded, closedByServer } of entries) {
      const link = links.get(session) ?? dial();
      links.set(session, link);
      if (dir === '>') link.send(bytesOf(hex));
      else if (closedByServer === true) {
        // An entry without a direction records that no reply came.
        expect([link.frames.next(), link.isClosed], label).toEqual([null, dir === '<']);
      } else {
        const [theirs, ours] = [bytesOf(hex).subarray(4), link.frames.next()].map((frame) =>
          decodeFrame(frame ?? new Uint8Array(), decoded?.kind ?? '', decoded?.op ?? ''),
        );
        expect(difference(theirs, ours, new Correspondence()), label).toBeNull();
      }
    }
    expect(links.size).toBe(4);
  });

  it.for(['srvr', 'stat'])('answers %s in ZooKeeper’s format', async (word) => {
    const { ask } = await readOnlyServer();
    const shape = (text: string): string =>
      text.replace(/^Zookeeper version.*|^ \/.*/gm, '').replace(/0x\w+|\d+/g, 'N');
    const golden = readFileSync(`test/golden/fourlw/read-only/${word}.txt`, 'utf8');
    expect(shape(await ask(word))).toBe(shape(golden));
  });

  it('resumes a local session until it expires, and writes nothing for it', async () => {
    const { ensemble, time, ask, connect } = await readOnlyServer();
    const before = ensemble.status(1);
    const { response } = connect();
    const resume = () => connect(response?.sessionId, response?.passwd).response;
    expect(resume()).toEqual(response);
    expect(await ask('mntr')).toMatch(/zk_server_state\tread-only\n[^]*zk_local_sessions\t1\n/);
    expect(await ask('dump')).toMatch(/Local Session Sets[^]*Global Sessions\(1\)/);
    time.runFor(2_000);
    expect(resume()?.timeOut).toBe(0);
    expect(await ask('mntr')).toContain('zk_local_sessions\t0\n');
    expect(ensemble.status(1)).toEqual(before);
  });

  it('neither resumes nor expires a global session', async () => {
    const { ensemble, time, owner, connect } = await readOnlyServer();
    const { link, response } = connect(owner.sessionId, owner.password);
    expect([response, link.isClosed]).toEqual([null, true]);
    expect(ensemble.loadedPeer(1)?.expireSession(owner.sessionId)).toBe(false);
    time.runFor(30_000);
    ensemble.start(2);
    await ensemble.untilServing();
    await ensemble.simulation.settle(owner.connect(ensemble.clientAddress(1)));
    expect(owner.connected).toBe(true);
  });

  it('closes its connections and forgets its sessions when a quorum returns', async () => {
    const { ensemble, connect } = await readOnlyServer({ minSessionTimeoutMs: 10_000 });
    const { link, response } = connect();
    ensemble.start(2);
    await ensemble.untilServing();
    expect(link.isClosed).toBe(true);
    expect(ensemble.status(1)?.readOnly).toBeUndefined();
    expect(connect(response?.sessionId, response?.passwd).response?.timeOut).toBe(0);
  });
});
