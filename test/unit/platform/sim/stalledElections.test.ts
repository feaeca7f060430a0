/** Elections that once stalled: slow links, and candidates or supporters that fail before the epoch is established. */

import { describe, expect, it } from 'vitest';
import type { PeerConfig } from '../../../../src/core/config/peerConfig.ts';
import { RECOVERY_SETTINGS } from '../../../sim/recovery/recoverySettings.ts';
import { ScriptedEnsemble } from '../../../sim/scriptedEnsemble.ts';
import { once } from './traps/scene.ts';

const TEST_ENSEMBLE = RECOVERY_SETTINGS['test ensemble'];

const create = (config: Partial<PeerConfig>, participantCount = 3, seed = 1): ScriptedEnsemble =>
  new ScriptedEnsemble({ seed, participantCount, config });

function slow(ensemble: ScriptedEnsemble, from: number, to: number, delayMs: number): void {
  ensemble.simulation.network.setLatency(`server-${from}`, `server-${to}`, [delayMs, delayMs]);
}

async function measureMs(ensemble: ScriptedEnsemble, done: () => boolean): Promise<number> {
  const startMs = ensemble.simulation.time.nowMs;
  await ensemble.until(done, 'the measured step is done');
  return ensemble.simulation.time.nowMs - startMs;
}

describe.each(Object.entries(RECOVERY_SETTINGS))('two of three servers of a %s', (_, settings) => {
  it.each([
    [300, 0],
    [0, 300],
    [2_000, 0],
    [0, 2_000],
    [2_000, 838],
    [2_000, 2_000],
  ])('agree in one round with delays of %i and %i ms', async (thereMs, backMs) => {
    const ensemble = create(settings);
    slow(ensemble, 1, 2, thereMs);
    slow(ensemble, 2, 1, backMs);
    ensemble.start(1);
    await ensemble.simulation.sleep(1_000);
    ensemble.start(2);
    await ensemble.untilServing();
    expect(ensemble.loadedPeer(2)?.tally.logicalClock).toBe(1n);
  });
});

describe('a follower that dials its candidate', () => {
  /** Server 1 follows server 2, which gets that vote only after 2 s. */
  async function dialling(): Promise<{ ensemble: ScriptedEnsemble; reasons: string[] }> {
    const ensemble = create(TEST_ENSEMBLE);
    const reasons: string[] = [];
    ensemble.simulation.subscribe(['peer'], ({ sid, event }) => {
      if (sid === 1n && event.type === 'state' && event.cause.kind === 'leaderLost')
        reasons.push(event.cause.reason);
      // The refusals of the quorum port come back at once.
      if (sid === 1n && event.type === 'state' && event.state === 'FOLLOWING')
        slow(ensemble, 1, 2, 0.1);
    });
    ensemble.simulation.subscribe(['election'], ({ sid, event }) => {
      if (sid === 1n && event.type === 'voteChanged' && reasons.length === 0)
        slow(ensemble, 1, 2, 2_000);
    });
    ensemble.start(1, 2);
    await ensemble.until(() => ensemble.status(1)?.state === 'FOLLOWING', 'server 1 follows');
    await ensemble.simulation.sleep(700);
    expect([1, 2].map((sid) => ensemble.status(sid)?.state)).toEqual(['FOLLOWING', 'LOOKING']);
    return { ensemble, reasons };
  }

  it.each<[string, (ensemble: ScriptedEnsemble) => void, RegExp, number]>([
    ['crashes', (ensemble) => ensemble.crash(2), /closed the connection/, 30],
    ['freezes', (ensemble) => ensemble.machine(2).freeze(), /did not answer/, 2_600],
    ['votes for another', (ensemble) => ensemble.start(3), /now votes for server 3/, 30],
  ])('gives up if that server %s', async (_, strike, reason, withinMs) => {
    const { ensemble, reasons } = await dialling();
    strike(ensemble);
    expect(await measureMs(ensemble, () => reasons.length > 0)).toBeLessThan(withinMs);
    expect(reasons[0]).toMatch(reason);
  });

  it('serves soon if that server restarts', async () => {
    const { ensemble } = await dialling();
    ensemble.crash(2);
    ensemble.start(2);
    expect(await measureMs(ensemble, () => ensemble.serving(1))).toBeLessThan(500);
  });

  it('gives up if that server steps down', async () => {
    const { ensemble, reasons } = await dialling();
    // Its dials are refused, so that it is still dialling when its leader has had enough.
    ensemble.simulation.network.refuse('server-1', 'server-2');
    await ensemble.until(() => ensemble.status(2)?.state === 'LEADING', 'server 2 leads');
    ensemble.loadedPeer(2)?.disconnectedPeer(ensemble.machine(1).sid);
    expect(await measureMs(ensemble, () => reasons.length > 0)).toBeLessThan(30);
    expect(reasons).toEqual(['server 2 has started another election']);
  });

  it('gives up if that server follows another', async () => {
    const { ensemble, reasons } = await dialling();
    ensemble.loadedPeer(1)?.followingPeer(ensemble.machine(2).sid, ensemble.machine(3).sid);
    expect(await measureMs(ensemble, () => reasons.length > 0)).toBeLessThan(30);
    expect(reasons).toEqual(['server 2 now follows server 3']);
  });
});

describe('a new leader whose only follower crashes before ACKEPOCH', () => {
  it.each([
    ['test ensemble', 0, 500],
    ['room', 19_000, 21_000],
    ['tabkeeper server', 19_000, 21_000],
  ] as const)('in a %s, serves again after %i to %i ms', async (name, minMs, maxMs) => {
    const ensemble = create(RECOVERY_SETTINGS[name]);
    ensemble.startAll();
    await ensemble.untilServing();
    const crash = (): void => ensemble.crash(1);
    const hasCrashed = once(ensemble, 1, ({ type }) => type === 'epochAccepted', crash);
    ensemble.crash(3);
    await ensemble.until(hasCrashed, 'the follower crashes');
    await ensemble.simulation.sleep(50);
    ensemble.start(1);
    const tookMs = await measureMs(ensemble, () => ensemble.leader() !== null);
    expect(tookMs).toBeGreaterThan(minMs);
    expect(tookMs).toBeLessThan(maxMs);
  });
});
