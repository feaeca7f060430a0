/** Builds the picture of an ensemble from its servers' events. */

import { beforeAll, describe, expect, it } from 'vitest';
import { EnsemblePicture } from '../../../src/events/model/servers/ensemblePicture.ts';
import { tally } from '../../../src/events/model/servers/serverPicture.ts';
import type { ProbeRecord } from '../../../src/core/ports/probe.ts';
import { sid } from '../../../src/core/wire/ids.ts';
import { SimEnsemble } from '../../../src/platform/sim/ensemble.ts';
import { recorded, recordFailover } from './simulatedEvents.ts';

let eventLog: readonly ProbeRecord[] = [];
beforeAll(async () => {
  eventLog = await recordFailover();
});

describe('the picture of an ensemble', () => {
  it('shows the state that each server reports', () => {
    const picture = new EnsemblePicture(1);
    for (const record of eventLog) picture.read(record);
    expect(picture.servers.get(1)).toMatchObject({ serving: true, epoch: 2n, vote: null });
    expect(picture.servers.get(2)).toMatchObject({ serving: true, epoch: 2n });
    expect([1, 2].map((each) => picture.servers.get(each)?.state).sort()).toEqual([
      'FOLLOWING',
      'LEADING',
    ]);
    expect(picture.servers.get(1)?.zxid).toBe(picture.servers.get(2)?.zxid);
  });

  it('does not count observers that repeat a voter’s vote', async () => {
    const ensemble = new SimEnsemble({ seed: 5, participantCount: 3, observerCount: 2 });
    const records = recorded(ensemble);
    for (const server of [1, 4, 5]) ensemble.start(server);
    await ensemble.simulation.sleep(5_000);
    const picture = new EnsemblePicture(1);
    for (const record of records) picture.read(record);
    const server = picture.servers.get(1);
    if (server === undefined) throw new Error('server 1 reported nothing');
    expect(
      records.some(
        ({ event }) =>
          event.type === 'notificationReceived' && event.peer === 4n && event.vote.leader === 1n,
      ),
    ).toBe(true);
    expect([...server.box.ballots]).toEqual([[1, 1]]);
    expect(tally(server, [1, 2, 3])).toBe(1);
  });

  it('counts the votes towards a quorum, and shows the wait for a better vote', () => {
    const picture = new EnsemblePicture(1);
    let waited = 0;
    for (const record of eventLog) {
      picture.read(record);
      const { event } = record;
      if (event.topic !== 'election' || event.type !== 'quorumOfVotes') continue;
      const server = picture.servers.get(Number(record.sid));
      if (server === undefined) throw new Error('nobody there');
      expect(tally(server, [1, 2, 3])).toBeGreaterThanOrEqual(2);
      expect(server.finalizeWait).toEqual({ sinceMs: record.timeMs, waitMs: event.finalizeWaitMs });
      waited++;
    }
    expect(waited).toBeGreaterThanOrEqual(3);
  });

  it('drops a server whose process ended silently, even if its tab is still open', () => {
    const picture = new EnsemblePicture(1);
    for (const record of eventLog) picture.read(record);
    const reported = (state: 'FOLLOWING' | null): ProbeRecord => {
      const seat = {
        kind: 'participant',
        disk: 'here',
        presence: 'here',
        state,
        serving: state !== null,
        zxid: null,
        loggedZxid: null,
        epoch: null,
      } as const;
      const event = { topic: 'room', type: 'seat', peer: sid(2), seat } as const;
      return { sid: sid(1), timeMs: 0, wallTimeMs: 0, sequence: 0, event };
    };
    picture.read(reported('FOLLOWING'));
    expect(picture.servers.has(2)).toBe(true);
    picture.read(reported(null));
    expect(picture.servers.has(2)).toBe(false);
  });

  it('drops a server when this page sees it leave, not when another page reports it late', () => {
    const picture = new EnsemblePicture(1);
    for (const record of eventLog) picture.read(record);
    const gone = (by: number): ProbeRecord => {
      const event = { topic: 'room', type: 'presence', peer: sid(2), state: 'closed' } as const;
      return { sid: sid(by), timeMs: 0, wallTimeMs: 0, sequence: 1, event };
    };
    picture.read(gone(3));
    expect(picture.servers.get(2)).toMatchObject({ serving: true, epoch: 2n });
    picture.read(gone(1));
    expect(picture.servers.has(2)).toBe(false);
    expect(picture.gone.get(2)).toBe('closed');
  });

  it('shows no state for a server after some of its events were lost', () => {
    const picture = new EnsemblePicture(1);
    for (const record of eventLog) picture.read(record);
    picture.missed(2);
    expect(picture.servers.get(2)).toMatchObject({ state: null, vote: null, epoch: 2n });
  });

  it('shows a server without links as unreachable until it reports something again', () => {
    const picture = new EnsemblePicture(1);
    for (const record of eventLog) picture.read(record);
    const link = (by: number, peer: number, state: 'up' | 'down'): ProbeRecord => {
      const event = { topic: 'room', type: 'link', peer: sid(peer), state, via: null, reason: '' };
      return { sid: sid(by), timeMs: 0, wallTimeMs: 0, sequence: 1, event } as ProbeRecord;
    };
    const isOutOfReach = (): boolean | undefined => picture.servers.get(2)?.isOutOfReach;
    picture.read(link(1, 2, 'up'));
    picture.read(link(3, 2, 'up'));
    picture.read(link(1, 2, 'down'));
    expect(isOutOfReach()).toBe(false);
    picture.read(link(3, 2, 'down'));
    expect(isOutOfReach()).toBe(true);
    const last = eventLog.findLast((record) => record.sid === sid(2));
    if (last !== undefined) picture.read(last);
    expect(isOutOfReach()).toBe(false);
  });
});
