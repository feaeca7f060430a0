/** SASL between simulated servers: rolling upgrades, wrong passwords, faults and bad input. */

import { expect, test } from 'vitest';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import type { Port } from '../../../../src/core/ports/network.ts';
import type { ProbeRecord } from '../../../../src/core/ports/probe.ts';
import {
  encodePreamble,
  PREAMBLE_VERSION_ONE_ADDRESS,
} from '../../../../src/core/wire/electionMessages.ts';
import { sid } from '../../../../src/core/wire/ids.ts';
import {
  encodeAuthPacket,
  SaslStep,
  saslStepName,
} from '../../../../src/core/wire/quorumAuthPackets.ts';
import { encodeUtf8 } from '../../../../src/core/wire/utf8.ts';
import { classifyMessageEvent } from '../../../../src/events/model/timeline/messages.ts';
import type { SimEnsembleOptions } from '../../../../src/platform/sim/ensemble.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';

const PASSWORD = 'correct-horse';
const jaas = (password: string) => ({
  QuorumServer: { user_zk: password },
  QuorumLearner: { username: 'zk', password },
});

/** The stages of a rolling upgrade: off, enabled, required of learners, required by servers. */
const stage = (level: number, password = PASSWORD): Partial<PeerConfig> => ({
  jaas: jaas(password),
  quorumEnableSasl: level >= 1,
  quorumLearnerRequireSasl: level >= 2,
  quorumServerRequireSasl: level >= 3,
});

function ensembleOf(config: Partial<PeerConfig>, options: Partial<SimEnsembleOptions> = {}) {
  const ensemble = new ScriptedEnsemble({ seed: 1, participantCount: 3, config, ...options });
  const records: ProbeRecord[] = [];
  ensemble.simulation.subscribe(['peer', 'election', 'connection', 'packet', 'zab'], (record) => {
    records.push(record);
  });
  return { ensemble, records };
}

const stepOf = ({ event }: ProbeRecord): string | null =>
  event.topic === 'packet' ? saslStepName(event.packetType) : null;
const textOf = (records: readonly ProbeRecord[]): string =>
  JSON.stringify(records, (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  );

async function writeThrough(
  ensemble: ScriptedEnsemble,
  server: number,
  path: string,
): Promise<void> {
  const client = await ensemble.connect(server);
  await ensemble.simulation.settle(client.create(path, encodeUtf8('x')));
  await ensemble.simulation.settle(client.close());
}

test.each([
  [1, 2, 3, 4],
  [4, 3, 2, 1],
])(
  'a rolling upgrade and downgrade keeps every server serving (order %i %i %i %i)',
  async (...order) => {
    const { ensemble } = ensembleOf(stage(0), { observerCount: 1 });
    ensemble.startAll();
    await ensemble.untilServing();
    for (const [round, level] of [1, 2, 3, 2, 1, 0].entries()) {
      for (const server of order) {
        await ensemble.stop(server);
        ensemble.configure(server, stage(level));
        ensemble.start(server);
        await ensemble.untilServing();
        await writeThrough(ensemble, server, `/${round}-${server}`);
      }
    }
    await ensemble.checkTreesEqual();
  },
);

test.each([80, 150])(
  'restarts on links of %i ms cut off no handshake on the election port',
  async (latencyMs) => {
    const { ensemble, records } = ensembleOf({
      ...stage(3),
      finalizeEarly: true,
      tickTimeMs: 2_000,
    });
    ensemble.simulation.network.configure({ latencyMs: [latencyMs, 2 * latencyMs] });
    ensemble.startAll();
    await ensemble.untilServing();
    for (const server of [1, 2, 3, 1, 2, 3]) {
      await ensemble.simulation.sleep(10_000);
      await ensemble.stop(server);
      await ensemble.simulation.sleep(10_000);
      records.length = 0;
      ensemble.start(server);
      await ensemble.untilServing();
      await ensemble.simulation.sleep(10_000);
      const received = (step: string): number =>
        records
          .filter(({ event }) => event.type === 'received' && 'onElectionPort' in event)
          .filter((each) => stepOf(each) === step).length;
      expect(received('SASL success')).toBe(received('SASL start'));
    }
  },
);

const OUTSIDERS = [
  ['a wrong password', stage(3, 'wrong'), 'wrong password for user zk'],
  ['no SASL', stage(0), /did not authenticate|set quorum.auth.enableSasl=true/],
  ['optional SASL and a wrong password', stage(1, 'wrong'), 'SASL authentication failed'],
] as const;

for (const [what, config, reason] of OUTSIDERS) {
  test.each([1, 3])(
    `server %i with ${what} never joins and never has its vote counted`,
    async (outsider) => {
      // The invariants treat any refused message between servers as a bug.
      const { ensemble, records } = ensembleOf(stage(3), { checked: false });
      ensemble.configure(outsider, config);
      ensemble.startAll();
      await ensemble.untilServing(...[1, 2, 3].filter((server) => server !== outsider));
      await ensemble.stop(2);
      await ensemble.simulation.sleep(30_000);
      expect(ensemble.leader()).toBeNull();
      const heard = records
        .map(classifyMessageEvent)
        .filter((end) => end?.kind === 'vote' && end.end === 'received');
      expect(heard.filter((end) => end?.from === outsider || end?.to === outsider)).toEqual([]);
      const faults = records.filter(
        ({ event }) => event.type === 'closed' && 'by' in event && event.by === 'fault',
      );
      expect(textOf(faults)).toMatch(reason);
    },
  );
}

test('an observer authenticates to its observer master', async () => {
  const { ensemble, records } = ensembleOf(
    { ...stage(3), observerMasterPort: 2191 },
    { observerCount: 1 },
  );
  ensemble.startAll();
  await ensemble.untilServing();
  const accepted = records.filter(
    (record) =>
      stepOf(record) === 'SASL success' &&
      record.event.topic === 'packet' &&
      record.event.type === 'sent' &&
      record.event.peer === 4n &&
      !record.event.onElectionPort,
  );
  expect(accepted.length).toBeGreaterThan(0);
  expect(accepted.map((record) => record.sid)).not.toContain(ensemble.leader());
});

test('events show both ends of each step, but no token and no password', async () => {
  const { ensemble, records } = ensembleOf(stage(3));
  ensemble.startAll();
  await ensemble.untilServing();
  const steps = records.filter((record) => stepOf(record) !== null);
  const keys = (end: string) =>
    steps.map(classifyMessageEvent).flatMap((each) => (each?.end === end ? [each.key] : []));
  expect(new Set(keys('received'))).toEqual(new Set(keys('sent')));
  expect(new Set(steps.map(stepOf))).toEqual(
    new Set(['SASL start', 'SASL challenge', 'SASL response', 'SASL success']),
  );
  expect(steps.filter(({ event }) => event.topic !== 'packet' || event.data !== null)).toEqual([]);
  expect(textOf(records)).not.toMatch(/correct-horse|response=|rspauth/);
});

test('a seed replays the same handshakes', async () => {
  const run = async (): Promise<string> => {
    const { ensemble, records } = ensembleOf(stage(3), { seed: 5 });
    ensemble.startAll();
    await ensemble.untilServing();
    return textOf(records);
  };
  expect(await run()).toBe(await run());
});

const FAULTS: Readonly<Record<string, (ensemble: ScriptedEnsemble, server: number) => void>> = {
  crash: (ensemble, server) => ensemble.crash(server),
  'power cut': (ensemble, server) => ensemble.crash(server, 'silent'),
  partition: (ensemble, server) =>
    ensemble.partition(
      [server],
      [1, 2, 3].filter((other) => other !== server),
    ),
};

for (const [name, inject] of Object.entries(FAULTS)) {
  test(`the ensemble recovers from a ${name} at any step of a handshake on either port`, async () => {
    let seed = 0;
    for (const onElectionPort of [true, undefined]) {
      for (const step of [
        SaslStep.START,
        SaslStep.CHALLENGE,
        SaslStep.RESPONSE,
        SaslStep.SUCCESS,
      ]) {
        const { ensemble, records } = ensembleOf(stage(3), { seed: (seed += 1) });
        const sender = () =>
          records.find(
            ({ event }) =>
              event.topic === 'packet' &&
              event.packetType === step &&
              event.onElectionPort === onElectionPort,
          );
        ensemble.startAll();
        await ensemble.until(() => sender() !== undefined, 'the step is sent');
        const victim = Number(sender()?.sid);
        inject(ensemble, victim);
        await ensemble.simulation.sleep(3_000);
        ensemble.heal();
        if (!ensemble.running.includes(sid(victim))) ensemble.start(victim);
        await ensemble.untilServing();
        await writeThrough(ensemble, victim, '/after');
        expect((await ensemble.checkTreesEqual()).has('/after')).toBe(true);
      }
    }
  });
}

const auth = (token: Uint8Array): Uint8Array => encodeAuthPacket({ status: 0, token });
const START = auth(new Uint8Array(0));
const BAD_INPUT: Readonly<Record<string, readonly Uint8Array[]>> = {
  silence: [],
  'a stalled handshake': [START],
  'an oversized token': [START, auth(new Uint8Array(5_000)).subarray(0, 16)],
  'another mechanism': [auth(encodeUtf8('\0zk\0correct-horse'))],
  'a malformed response': [START, auth(encodeUtf8('"'))],
};

for (const port of ['election', 'quorum'] satisfies Port[]) {
  test.each(Object.entries(BAD_INPUT))(
    `%s closes only its own connection on the ${port} port`,
    async (_, chunks) => {
      const { ensemble, records } = ensembleOf(stage(3));
      ensemble.startAll();
      await ensemble.untilServing();
      const leader = ensemble.verifier.allMembers.get(await ensemble.untilQuorum());
      const address = (port === 'election' ? leader?.electionAddress : leader?.quorumAddress) ?? '';
      const before = records.length;
      let isClosed = false;
      let receivedBytes = 0;
      const connection = ensemble
        .clientMachine()
        .boot()
        .network.connect(address, port, {
          opened: () => {},
          received: (bytes) => void (receivedBytes += bytes.length),
          drained: () => {},
          closed: () => void (isClosed = true),
        });
      // Claims to be server 1, whose own connection must survive.
      const preamble = encodePreamble(
        { sid: sid(1), addresses: ['server1:3888'] },
        PREAMBLE_VERSION_ONE_ADDRESS,
      );
      for (const chunk of port === 'election' ? [preamble, ...chunks] : chunks)
        connection.write(chunk);
      await ensemble.until(() => isClosed, 'the connection is closed', 10_000);
      const later = records.slice(before).map(({ event }) => event);
      expect(later.filter(({ type }) => type === 'closed')).toHaveLength(1);
      expect(later.filter(({ topic }) => topic === 'peer')).toEqual([]);
      expect(receivedBytes).toBeLessThan(200);
    },
  );
}
